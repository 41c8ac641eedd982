package io.headgate.sandbox.egress;

import io.headgate.base.ProcNetAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A socket, as listed in {@code /proc/net/tcp} and similar files.
 *
 * @param remote as the socket's owner sees it: what was called, not where the kernel has sent it
 * @param inode by which a process has it; {@code "0"} if none has
 */
record ProcNetSocket(InetSocketAddress local, InetSocketAddress remote, String inode) {
    private static final int INODE_FIELD = 9;
    /** Behind the addresses: nobody is at the other end, and the socket listens. */
    private static final String LISTENING = ":0000 0A ";

    /** The socket that is bound there, or to that port at every address; null if there is none. */
    static @Nullable ProcNetSocket find(List<String> table, InetSocketAddress local) {
        String port = ":%04X ".formatted(local.getPort());
        for (String line : table) {
            if (line.contains(port)) {
                ProcNetSocket row = read(line);
                if (row != null
                        && row.local.getPort() == local.getPort()
                        && (row.local.getAddress().isAnyLocalAddress() || row.local.equals(local))) {
                    return row;
                }
            }
        }
        return null;
    }

    /** Whether a program waits for connections there, or at that port everywhere. */
    static boolean isListening(InetSocketAddress address) {
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            try {
                List<String> listening = Files.readAllLines(Path.of(table)).stream()
                        .filter(line -> line.contains(LISTENING))
                        .toList();
                if (find(listening, address) != null) {
                    return true;
                }
            } catch (IOException _) {
                // A kernel without IPv6 has no such table.
            }
        }
        return false;
    }

    private static @Nullable ProcNetSocket read(String line) {
        String[] fields = line.strip().split("\\s+", -1);
        return fields.length <= INODE_FIELD || !fields[0].endsWith(":")
                ? null
                : new ProcNetSocket(
                        ProcNetAddress.parse(fields[1]), ProcNetAddress.parse(fields[2]), fields[INODE_FIELD]);
    }
}
