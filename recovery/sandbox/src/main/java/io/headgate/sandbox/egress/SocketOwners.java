package io.headgate.sandbox.egress;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds the application that opened a socket, and its original destination, in {@code /proc}. An application is
 * identified by an environment variable that all its child processes inherit.
 */
public final class SocketOwners {
    /** The variable that holds the application's name. */
    public static final String MARK = "HEADGATE_APPLICATION";

    private static final Path PROC = Path.of("/proc");

    private SocketOwners() {}

    /**
     * What is known of a socket.
     *
     * @param application as in {@link EgressCall}
     * @param meant port 0 if it is not known
     */
    record Caller(String application, InetSocketAddress meant) {}

    /**
     * Looks for the owner of a socket.
     *
     * @param protocol {@code tcp} or {@code udp}
     * @param client its address. In a bubble this is the address that was called, but for clients that chose another
     */
    static Caller of(String protocol, InetSocketAddress client) {
        for (String table : List.of(protocol, protocol + "6")) {
            try {
                ProcNetSocket row = ProcNetSocket.find(
                        Files.readAllLines(PROC.resolve("net").resolve(table)), client);
                if (row != null) {
                    boolean connected = row.remote().getPort() != 0;
                    return new Caller(owner(row.inode()), connected ? row.remote() : unknownPort(client));
                }
            } catch (IOException _) {
                // A kernel without IPv6 has no such table.
            }
        }
        return new Caller("", unknownPort(client));
    }

    private static InetSocketAddress unknownPort(InetSocketAddress client) {
        return new InetSocketAddress(client.getAddress(), 0);
    }

    private static String owner(String inode) throws IOException {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                if (has(process, "socket:[" + inode + "]")) {
                    return name(process);
                }
            }
        }
        return "";
    }

    private static boolean has(Path process, String socket) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path file : files) {
                if (isLinkTo(file, socket)) {
                    return true;
                }
            }
        } catch (IOException | DirectoryIteratorException _) {
            // The process has exited.
        }
        return false;
    }

    private static boolean isLinkTo(Path descriptor, String socket) {
        try {
            return Files.readSymbolicLink(descriptor).toString().equals(socket);
        } catch (IOException _) {
            return false; // The process closed this descriptor; a later one may still be the socket.
        }
    }

    private static String name(Path process) {
        try {
            for (String variable :
                    Files.readString(process.resolve("environ"), ISO_8859_1).split("\0", -1)) {
                if (variable.startsWith(MARK + "=")) {
                    return PayloadText.cut(variable.substring(MARK.length() + 1));
                }
            }
            return new String(Files.readAllBytes(process.resolve("comm")), UTF_8).strip();
        } catch (IOException _) {
            return ""; // it has ended meanwhile; whom it has called is known all the same
        }
    }
}
