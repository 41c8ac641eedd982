package io.headgate.proxy;

import io.headgate.handover.InheritedSockets.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/** Reads the listening sockets of all processes from Linux's {@code /proc/net}. Blocks. */
final class KernelSocketTable {
    private static final String LISTENING = "0A";
    private static final String UNCONNECTED = "07";
    private static final int DIGITS_PER_WORD = 8;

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
                    // slot, local address, local port, remote address, remote port, state
                    String[] columns = line.strip().split("[: ]+", 7);
                    if (columns[5].equals(isUdp ? UNCONNECTED : LISTENING)) {
                        if (HexFormat.fromHexDigits(columns[2]) == port) {
                            found.add(address(columns[1]));
                        }
                    } else if (!isUdp) {
                        break; // Listening sockets come first, and there may be millions of connections.
                    }
                }
            }
        }
        return found;
    }

    /** Decodes an address that is printed as 32-bit words in the machine's byte order. */
    private static InetAddress address(String hex) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int i = 0; i < hex.length(); i += DIGITS_PER_WORD) {
            bytes.putInt(HexFormat.fromHexDigits(hex, i, i + DIGITS_PER_WORD));
        }
        return InetAddress.getByAddress(bytes.array());
    }
}
