package io.headgate.proxy;

import io.headgate.base.ProcNetAddress;
import io.headgate.handover.InheritedSockets.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads the listening sockets of all processes from Linux's {@code /proc/net}. Blocks. */
final class KernelSocketTable {
    private static final String LISTENING = "0A";
    private static final String UNCONNECTED = "07";

    private KernelSocketTable() {}

    /** Returns the addresses on which a socket accepts clients at {@code port}; none if the tables are unavailable. */
    static Set<InetAddress> addresses(Kind kind, int port) throws IOException {
        boolean isUdp = kind == Kind.UDP;
        Set<InetAddress> found = new HashSet<>();
        for (String name : isUdp ? List.of("udp", "udp6") : List.of("tcp", "tcp6")) {
            Path table = Path.of("/proc/net", name);
            if (!Files.isReadable(table)) {
                continue;
            }
            try (BufferedReader lines = Files.newBufferedReader(table)) {
                lines.readLine(); // the column titles
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    // slot, local address, remote address, state
                    String[] columns = line.strip().split(" +", 5);
                    if (columns[3].equals(isUdp ? UNCONNECTED : LISTENING)) {
                        InetSocketAddress local = ProcNetAddress.parse(columns[1]);
                        if (local.getPort() == port) {
                            found.add(local.getAddress());
                        }
                    } else if (!isUdp) {
                        break; // Listening sockets come first, and there may be millions of connections.
                    }
                }
            }
        }
        return found;
    }
}
