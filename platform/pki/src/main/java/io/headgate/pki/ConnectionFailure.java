package io.headgate.pki;

import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.regex.Pattern;

/** Describes in a readable message why a connection failed or was closed. Stateless. */
public final class ConnectionFailure {
    /**
     * What libraries put around the words that matter: Netty the system call and the address, BoringSSL the number of
     * the error. {@code finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:9001}
     */
    private static final Pattern MESSAGE =
            Pattern.compile("(?s)^(?:\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: "
                    + "|error:\\w+:SSL routines:\\w+:)?(.*?)(?:: [^ :]*/[^ ]+:\\d+)?$");

    private ConnectionFailure() {}

    /** Says what was first in a chain of causes: the connection that was refused, not the call that wanted it. */
    public static String root(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return words(root);
    }

    /** Says what one exception says, and nothing of its causes. */
    public static String words(Throwable failure) {
        String message = failure.getMessage();
        return switch (failure) {
            case CertificateExpiredException _ -> "a certificate has expired, or a clock is wrong: " + message;
            case CertificateNotYetValidException _ -> "a certificate is not valid yet, or a clock is wrong: " + message;
            default ->
                message == null ? failure.toString() : MESSAGE.matcher(message).replaceFirst("$1");
        };
    }
}
