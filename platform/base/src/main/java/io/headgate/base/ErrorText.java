package io.headgate.base;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.PortUnreachableException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.time.DateTimeException;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Describes any throwable in plain words, for a message that a user reads. Stateless.
 *
 * <p>An exception's own text is unfit for that: {@code toString} starts with a class name, and {@code getMessage} may
 * be null, only a path, or the {@code toString} of the cause. A message that Headgate wrote is kept. A library's
 * wrapper is skipped in favour of its cause: the connection that was refused, not the call that needed it. Only a bug,
 * such as a {@link NullPointerException}, is described by its class and stack frame, as an internal error.
 */
public final class ErrorText {
    /** Part of the description of every failure that a certificate's dates have caused. */
    public static final String OR_WRONG_CLOCK = "or a clock is wrong";

    private static final String OWN_PACKAGE = "io.headgate.";
    private static final String UNTRUSTED = "the certificate is not signed by a trusted CA";

    /** Bounds a library's message, which may quote what a peer has sent. */
    private static final int MAX_LIBRARY_LENGTH = 400;

    /** Bounds the walk along a chain of causes, which may have a cycle. */
    private static final int MAX_CAUSES = 32;

    private ErrorText() {}

    /** Returns the reason for a failure, without a class name unless it is a bug. The result is never empty. */
    public static String of(@Nullable Throwable failure) {
        if (failure == null) {
            return "unknown error";
        }
        Throwable reason = reason(failure);
        String words = words(reason);
        return words.length() <= MAX_LIBRARY_LENGTH || isOwn(failure) || isDefect(reason)
                ? words
                : words.substring(0, MAX_LIBRARY_LENGTH) + "...";
    }

    /** Returns the reason for a message that already names {@code file}. If another path failed, that is included. */
    public static String of(Path file, Throwable failure) {
        String description = of(failure);
        String prefix = file + ": ";
        return description.startsWith(prefix) ? description.substring(prefix.length()) : description;
    }

    /**
     * Returns whether a failure that no code has handled is a bug, which needs its stack trace. That includes an
     * illegal argument or state: where these report bad input, they are caught.
     */
    public static boolean isBug(Throwable failure) {
        Throwable reason = reason(failure);
        return isDefect(reason)
                || reason.getClass() == IllegalArgumentException.class
                || (reason instanceof IllegalStateException
                        && !(reason instanceof CancellationException)
                        && !reason.getClass().getName().startsWith(OWN_PACKAGE));
    }

    /** Returns the throwable in the chain of causes that explains the failure best. */
    private static Throwable reason(Throwable failure) {
        Throwable reason = failure;
        for (int i = 0; i < MAX_CAUSES; i++) {
            Throwable cause = reason.getCause();
            if (cause == null || !defersTo(reason, cause)) {
                break;
            }
            reason = cause;
        }
        return reason;
    }

    private static boolean defersTo(Throwable outer, Throwable cause) {
        String message = outer.getMessage();
        if (message == null || message.equals(cause.toString())) {
            // The JDK's HTTP client reports a refused connection as caused by a closed channel.
            return !(outer instanceof ConnectException && cause instanceof ClosedChannelException);
        }
        if (outer instanceof PortUnreachableException) {
            return false; // Netty adds the system's error, which speaks of a connection.
        }
        if (outer instanceof CertPathValidatorException invalid) {
            return !isUntrusted(invalid);
        }
        // A parser may catch its own overrun of malformed input. The cause of a failed exec lacks the program's name.
        return !isOwn(outer) && !isDefect(cause) && !message.startsWith("Cannot run program");
    }

    /** Returns whether Headgate wrote the message. A library's type, such as gRPC's, may compose its own. */
    private static boolean isOwn(Throwable thrown) {
        String type = thrown.getClass().getName();
        if (!type.startsWith("java")) {
            return type.startsWith(OWN_PACKAGE);
        }
        StackTraceElement[] trace = thrown.getStackTrace();
        return trace.length > 0 && trace[0].getClassName().startsWith(OWN_PACKAGE);
    }

    /** Returns whether the type always means a wrong program, rather than wrong input or a failed environment. */
    private static boolean isDefect(Throwable thrown) {
        return switch (thrown) {
            case OutOfMemoryError _, UnsatisfiedLinkError _, UncheckedIOException _, DateTimeException _ -> false;
            case RejectedExecutionException _, IllegalArgumentException _, IllegalStateException _ -> false;
            case UnsupportedOperationException _ -> thrown.getMessage() == null;
            case RuntimeException _ -> thrown.getClass().getName().startsWith("java.");
            default -> thrown instanceof Error;
        };
    }

    private static boolean isUntrusted(CertPathValidatorException invalid) {
        return invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                || invalid.getReason() == CertPathValidatorException.BasicReason.INVALID_SIGNATURE;
    }

    private static String words(Throwable reason) {
        String message = Objects.requireNonNullElse(reason.getMessage(), "");
        return switch (reason) {
            case OutOfMemoryError _ -> "not enough memory" + (message.isEmpty() ? "" : ": " + message);
            case Throwable _ when isDefect(reason) -> "internal error: " + oneLine(reason.toString()) + frame(reason);
            case FileSystemException file
            when file.getReason() == null -> (message.isEmpty() ? "" : message + ": ") + implied(file);
            case FileSystemException _ -> message;
            case CertificateExpiredException _ -> "a certificate has expired, " + OR_WRONG_CLOCK + ": " + message;
            case CertificateNotYetValidException _ ->
                "a certificate is not valid yet, " + OR_WRONG_CLOCK + ": " + message;
            case CertPathBuilderException _ -> UNTRUSTED;
            case CertPathValidatorException invalid when isUntrusted(invalid) -> UNTRUSTED;
            case CharacterCodingException _ when !isOwn(reason) -> "the text is not valid UTF-8";
            case PatternSyntaxException syntax -> "invalid regular expression: " + syntax.getDescription();
            case PortUnreachableException _ -> "port unreachable";
            case Throwable _ when message.isBlank() -> implied(reason);
            case UnknownHostException _ when message.matches("\\S+(: .*)?") -> "cannot resolve " + message;
            case FileNotFoundException _ -> message.replaceFirst(" \\(([^()]+)\\)$", ": $1");
            // Netty appends the address, which the caller names in a better form.
            case SocketException _ -> LibraryWording.plain(message.replaceFirst(": [^ :]*/[^ ]+:\\d+$", ""));
            default -> LibraryWording.plain(isOwn(reason) ? message : oneLine(message));
        };
    }

    /** Returns the reason that the type implies, for an exception that has no other. */
    private static String implied(Throwable reason) {
        return switch (reason) {
            case AccessDeniedException _ -> "Permission denied";
            case NoSuchFileException _, FileNotFoundException _ -> "No such file or directory";
            case FileAlreadyExistsException _ -> "File exists";
            case NotDirectoryException _ -> "Not a directory";
            case UnresolvedAddressException _, UnknownHostException _ -> "the host name does not resolve";
            case ConnectException _ -> "the connection was refused, or there is no route";
            case ClosedChannelException _ -> "the connection was closed";
            case EOFException _ -> "the data ends unexpectedly";
            case TimeoutException _ -> "timed out";
            case IOException _ when reason.getClass() == IOException.class -> "I/O error";
            default -> {
                // DirectoryNotEmptyException becomes "directory not empty".
                String name = reason.getClass().getSimpleName().replaceFirst("(Exception|Error)$", "");
                yield name.isEmpty()
                        ? "unknown error"
                        : name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
            }
        };
    }

    /** Returns the topmost stack frame in Headgate's code, or else the topmost of all. */
    private static String frame(Throwable bug) {
        StackTraceElement[] trace = bug.getStackTrace();
        for (StackTraceElement frame : trace) {
            if (frame.getClassName().startsWith(OWN_PACKAGE)) {
                return " at " + frame;
            }
        }
        return trace.length == 0 ? "" : " at " + trace[0];
    }

    /** Joins the lines of a message. */
    public static String oneLine(String text) {
        return String.join(" ", text.lines().map(String::strip).toList());
    }
}
