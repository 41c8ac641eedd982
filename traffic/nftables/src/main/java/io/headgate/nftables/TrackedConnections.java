package io.headgate.nftables;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the TCP connections of Headgate's listeners in the kernel's connection tracking table. Not thread-safe. */
final class TrackedConnections {
    /** Of the thread's network, not of the process's: the same but where somebody has moved a thread. */
    private static final Path LIST = Path.of("/proc/thread-self/net/nf_conntrack");

    /** A connection that is not over: what port the client asked for, and who answers. */
    private static final Pattern LIVING = Pattern.compile(
            " tcp +\\d+ \\d+ (?:SYN_SENT|SYN_RECV|ESTABLISHED|FIN_WAIT|CLOSE_WAIT|LAST_ACK) src=\\S+ dst=\\S+ sport=\\d+"
                    + " dport=(\\d+) .*?src=(\\S+) dst=\\S+ sport=(\\d+) ");

    /**
     * A listener's port and an endpoint that it was translated to. Only grows: by what the configuration ever named.
     */
    private final Set<Translation> ours = new HashSet<>();

    private record Translation(int port, InetSocketAddress endpoint) {}

    /** From now on connections of {@code listener} are ours. */
    void add(KernelListener listener) {
        if (listener.forwarding() instanceof ForwardingMode.Translated) {
            for (InetSocketAddress endpoint : listener.endpoints()) {
                ours.add(new Translation(listener.bind().getPort(), endpoint));
            }
        }
    }

    /**
     * Whether one of ours is living. A pass over all connections of this machine; no where the kernel does not show
     * them.
     */
    boolean anyLiving() throws IOException {
        if (ours.isEmpty() || !Files.isReadable(LIST)) {
            return false;
        }
        try (Stream<String> lines = Files.lines(LIST)) {
            return lines.anyMatch(this::isOurs);
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    /** Whether a line of the list is a living connection of ours. */
    boolean isOurs(String line) {
        Matcher living = LIVING.matcher(line);
        return living.find()
                && ours.contains(new Translation(
                        Integer.parseInt(living.group(1)),
                        new InetSocketAddress(
                                InetAddress.ofLiteral(living.group(2)), Integer.parseInt(living.group(3)))));
    }
}
