package io.headgate.rollout.impact;

import io.headgate.configuration.file.ExposureGuard;
import io.headgate.configuration.file.ExposurePolicy;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.read.AddressReader;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.resolve.LookupResult;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Opens a connection to each of some endpoints, and closes it without sending or reading a byte. Thread-safe. */
final class EndpointProber {
    /** Outlasts the first retransmission of a SYN, which comes after a second. */
    private static final int CONNECT_MILLIS = 1_200;

    private static final Duration TIMEOUT = Duration.ofMillis(1_600);
    private static final int MAX_CONCURRENT = 64;

    private final ExecutorService executor;

    EndpointProber(ExecutorService executor) {
        this.executor = executor;
    }

    /**
     * Returns the results that are known after {@link #TIMEOUT}, by address.
     *
     * @param policy restricts Unix sockets, as it does those of the node's configuration
     */
    Map<String, Reachability> probe(List<String> addresses, ExposurePolicy policy) throws InterruptedException {
        Map<String, Reachability> results = new ConcurrentHashMap<>();
        Queue<String> waiting = new ConcurrentLinkedQueue<>(addresses);
        List<Callable<Boolean>> workers = new ArrayList<>();
        while (workers.size() < Math.min(MAX_CONCURRENT, addresses.size())) {
            workers.add(() -> {
                String address;
                while (!Thread.currentThread().isInterrupted() && (address = waiting.poll()) != null) {
                    Reachability result = probe(address, policy);
                    if (result != null && !Thread.currentThread().isInterrupted()) {
                        results.put(address, result);
                    }
                }
                return true;
            });
        }
        var _ = executor.invokeAll(workers, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        return Map.copyOf(results);
    }

    /** Returns null if the result says nothing about the endpoint. */
    private static @Nullable Reachability probe(String written, ExposurePolicy policy) {
        var scalar = new YamlNode.Scalar(
                SourcePosition.wholeFile("a survey"), YamlNode.ScalarKind.TEXT, written, /* contentColumns= */ 0);
        var value = new YamlValue(scalar, "address", new ProblemCollector());
        EndpointAddress address = AddressReader.endpoint(value);
        if (address == null) {
            return Reachability.NOT_ALLOWED;
        }
        Path socket = address.socket();
        if (socket == null) {
            return connect(address.host(), address.port());
        }
        return socket.isAbsolute()
                        && socket.equals(socket.normalize())
                        && new ExposureGuard(policy).allowsSocket(socket, value)
                ? connect(socket)
                : Reachability.NOT_ALLOWED;
    }

    private static Reachability connect(Path socket) {
        try (var _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return Reachability.REACHABLE;
        } catch (IOException e) {
            return failure(e);
        }
    }

    private static @Nullable Reachability connect(String host, int port) {
        try {
            return connect(InetAddress.ofLiteral(host), port);
        } catch (IllegalArgumentException _) {
            LookupResult found = HostNameResolver.ofMachine().find(host);
            Reachability result = found.ipv4() == null || found.ipv6() == null ? null : Reachability.UNKNOWN_NAME;
            for (InetAddress address : found.addresses()) {
                result = connect(address, port);
                if (result == Reachability.REACHABLE || Thread.currentThread().isInterrupted()) {
                    break;
                }
            }
            return result;
        }
    }

    private static Reachability connect(InetAddress address, int port) {
        try (SocketChannel channel = SocketChannel.open()) {
            channel.socket().connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
            return Reachability.REACHABLE;
        } catch (IOException e) {
            return failure(e);
        }
    }

    private static Reachability failure(IOException cause) {
        return switch (cause) {
            case ConnectException _ -> Reachability.REFUSED;
            case SocketTimeoutException _ -> Reachability.TIMED_OUT;
            case NoRouteToHostException _ -> Reachability.NO_ROUTE;
            default -> Reachability.FAILED;
        };
    }
}
