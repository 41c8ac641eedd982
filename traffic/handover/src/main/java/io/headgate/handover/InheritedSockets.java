package io.headgate.handover;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The listening sockets inherited from the process that bound them, held until a listener for their address {@linkplain
 * #take takes} them. Their type and address are read from the kernel. Thread-safe.
 */
public final class InheritedSockets implements AutoCloseable {
    /** None: whoever needs an address binds it. */
    public static final InheritedSockets NONE = new InheritedSockets(List.of());

    private static final int TYPE = 3; // SO_TYPE
    private static final int LISTENS = 30; // SO_ACCEPTCONN
    private static final int FAMILY = 39; // SO_DOMAIN
    private static final int STREAM = 1; // SOCK_STREAM
    private static final int DATAGRAMS = 2; // SOCK_DGRAM
    private static final int CLOSE_ON_EXEC = 0x80000; // O_CLOEXEC

    private static final int IPPROTO_TCP = 6;
    private static final int TCP_USER_TIMEOUT = 18;
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    /** How clients reach a socket. */
    public enum Kind {
        /** It listens for connections. */
        TCP,
        /** It receives datagrams of anybody. */
        UDP,
        /** It listens for connections at a path. */
        UNIX
    }

    private record Bound(int descriptor, Kind kind, SocketAddress address) {
        /**
         * Whether a listener that is configured to this address has this socket: one on the wildcard has its port
         * everywhere.
         */
        boolean serves(Kind wanted, InetSocketAddress configured) {
            return kind == wanted
                    && address instanceof InetSocketAddress inet
                    && inet.getPort() == configured.getPort()
                    && (configured.getAddress().isAnyLocalAddress()
                            || inet.getAddress().equals(configured.getAddress()));
        }

        boolean suits(boolean acceptsIpv6) {
            InetAddress bound = ((InetSocketAddress) address).getAddress();
            return bound.isAnyLocalAddress() && bound instanceof Inet6Address == acceptsIpv6;
        }
    }

    /** What nobody has taken, in immutable lists. Without a lock: whoever takes a socket holds one of its own. */
    private final AtomicReference<List<Bound>> free;

    private InheritedSockets(List<Bound> free) {
        this.free = new AtomicReference<>(List.copyOf(free));
    }

    /** Owns these from now on; closes at once what clients do not come to. */
    public static InheritedSockets of(List<Integer> descriptors) {
        List<Bound> bound = new ArrayList<>();
        for (int descriptor : descriptors) {
            Bound socket = look(descriptor);
            if (socket == null) {
                Linux.close(descriptor);
            } else {
                bound.add(socket);
            }
        }
        bound.sort(Comparator.comparing((Bound socket) -> socket.address.toString())
                .thenComparingInt(Bound::descriptor));
        return new InheritedSockets(bound);
    }

    /** The descriptors of all sockets of this process that clients come to. They stay those of whoever bound them. */
    public static List<Integer> ofThisProcess() throws IOException {
        return allOfThisProcess().stream().map(Bound::descriptor).toList();
    }

    private static List<Bound> allOfThisProcess() throws IOException {
        List<Bound> bound = new ArrayList<>();
        try (DirectoryStream<Path> open = Files.newDirectoryStream(DESCRIPTORS)) {
            for (Path descriptor : open) {
                Bound socket = look(Integer.parseInt(descriptor.getFileName().toString()));
                if (socket != null) {
                    bound.add(socket);
                }
            }
        }
        return bound;
    }

    /** What the kernel says; null if it is nothing that clients come to. */
    private static @Nullable Bound look(int descriptor) {
        try {
            int family = Linux.option(descriptor, FAMILY);
            int type = Linux.option(descriptor, TYPE);
            boolean listens = type == STREAM && Linux.option(descriptor, LISTENS) != 0;
            if (family == Linux.UNIX) {
                Path path = listens ? UnixSocket.boundPath(descriptor) : null;
                return path == null ? null : new Bound(descriptor, Kind.UNIX, UnixDomainSocketAddress.of(path));
            }
            boolean isUdp = type == DATAGRAMS && !isConnected(descriptor);
            if ((family != Linux.INET && family != Linux.INET6) || (!listens && !isUdp)) {
                return null;
            }
            InetSocketAddress address = Linux.address(Linux.LOCAL_ADDRESS, descriptor);
            return address.getPort() == 0 ? null : new Bound(descriptor, listens ? Kind.TCP : Kind.UDP, address);
        } catch (IOException _) {
            return null; // no socket, or gone
        }
    }

    private static boolean isConnected(int descriptor) {
        try {
            Linux.address(Linux.REMOTE_ADDRESS, descriptor);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Whether there are any for a listener that is configured to this address. */
    public boolean has(Kind kind, InetSocketAddress configured) {
        return free.get().stream().anyMatch(socket -> socket.serves(kind, configured));
    }

    /** Returns the addresses of the sockets on a port that have not been taken. A dual-stack socket has {@code ::}. */
    public List<InetAddress> addresses(Kind kind, int port) {
        var wildcard = new InetSocketAddress(port);
        return free.get().stream()
                .filter(socket -> socket.serves(kind, wildcard))
                .map(socket -> ((InetSocketAddress) socket.address).getAddress())
                .toList();
    }

    /** Gives away those of a listener that is configured to this address; the caller owns their descriptors. */
    public List<Integer> take(Kind kind, InetSocketAddress configured) {
        return take(socket -> socket.serves(kind, configured));
    }

    /**
     * Like {@link #take(Kind, InetSocketAddress)}. For a wildcard address, it leaves the sockets of single addresses,
     * and those that would make the listener accept IPv6 clients against its configuration, or miss them.
     */
    public List<Integer> take(Kind kind, InetSocketAddress configured, boolean acceptsIpv6) {
        return take(socket -> socket.serves(kind, configured)
                && (!configured.getAddress().isAnyLocalAddress() || socket.suits(acceptsIpv6)));
    }

    /** Gives away the descriptors of the Unix socket at this path. */
    List<Integer> take(Path path) {
        return take(socket -> socket.address.equals(UnixDomainSocketAddress.of(path)));
    }

    private List<Integer> take(Predicate<Bound> wanted) {
        List<Bound> before =
                free.getAndUpdate(all -> all.stream().filter(wanted.negate()).toList());
        return before.stream().filter(wanted).map(Bound::descriptor).toList();
    }

    /** How many nobody has taken. */
    public int size() {
        return free.get().size();
    }

    /**
     * Divides sockets among workers: each has one more than another at most, so that some have several where there are
     * fewer workers than before, and some have none where there are more.
     *
     * @return as many lists as workers
     */
    public static List<List<Integer>> share(List<Integer> sockets, int workers) {
        List<List<Integer>> shares = new ArrayList<>();
        for (int worker = 0; worker < workers; worker++) {
            List<Integer> its = new ArrayList<>();
            for (int i = worker; i < sockets.size(); i += workers) {
                its.add(sockets.get(i));
            }
            shares.add(List.copyOf(its));
        }
        return List.copyOf(shares);
    }

    /**
     * A channel of the JDK, which makes none from a descriptor, for a listening socket.
     *
     * @param descriptor owned from now on
     */
    public static ServerSocketChannel channel(int descriptor) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open();
        try {
            channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            replace((InetSocketAddress) channel.getLocalAddress(), descriptor);
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Puts a listening socket into the place of another one that this process has: whoever holds that goes on with
     * this.
     *
     * @param replaced where the other one listens, which has to be the only one there and to have had no client
     * @param by owned from now on
     */
    public static void replace(InetSocketAddress replaced, int by) throws IOException {
        try {
            for (Bound own : allOfThisProcess()) {
                if (own.serves(Kind.TCP, replaced)) {
                    Linux.DUPLICATE.call(by, own.descriptor, CLOSE_ON_EXEC);
                    return;
                }
            }
            throw new IOException(replaced + ": not found among the sockets of this process");
        } finally {
            Linux.close(by);
        }
    }

    /**
     * Sets {@code TCP_USER_TIMEOUT}, which the JDK lacks, for the connections that a listening socket of this process
     * accepts from now on. Has no effect without {@code /proc}.
     */
    public static void setUserTimeout(InetSocketAddress listening, Duration timeout) throws IOException {
        if (!Files.isDirectory(DESCRIPTORS)) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment millis = arena.allocateFrom(ValueLayout.JAVA_INT, Math.toIntExact(timeout.toMillis()));
            for (Bound own : allOfThisProcess()) {
                if (own.serves(Kind.TCP, listening)) {
                    Linux.SET_OPTION.call(own.descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT, millis, Integer.BYTES);
                }
            }
        }
    }

    /**
     * What a socket is called in every process that has it.
     *
     * @param descriptor of this process
     */
    public static String name(int descriptor) throws IOException {
        return Files.readSymbolicLink(DESCRIPTORS.resolve(Integer.toString(descriptor)))
                .toString();
    }

    /** Closes those that nobody has taken: what waits there would wait for ever. */
    @Override
    public void close() {
        free.getAndSet(List.of()).forEach(socket -> Linux.close(socket.descriptor));
    }
}
