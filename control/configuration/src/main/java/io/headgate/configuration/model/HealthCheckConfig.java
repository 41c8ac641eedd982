package io.headgate.configuration.model;

import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.proxy.script.TcpScript;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The configuration of a pool's active health check: HTTP, TCP, gRPC, UDP, DNS or a command. */
public sealed interface HealthCheckConfig {

    Target target();

    Schedule schedule();

    /**
     * An HTTP request without a body.
     *
     * @param headers further request headers, by lower-case name
     * @param status ranges of which the answer's status must be in one
     * @param body text the answer's body must contain; null: any
     * @param host the Host header; null: the endpoint's address
     */
    record Http(
            String method,
            String path,
            Map<String, String> headers,
            List<StatusRange> status,
            @Nullable String body,
            @Nullable String host,
            Target target,
            Schedule schedule)
            implements HealthCheckConfig {
        public static final String DEFAULT_METHOD = "GET";

        public Http {
            headers = Map.copyOf(headers);
            status = List.copyOf(status);
            if (status.isEmpty()) {
                throw new IllegalArgumentException("status: none (expected: at least one range)");
            }
        }

        /** Returns whether this is a GET without further headers, and without TLS of its own. */
        public boolean isPlainGet() {
            return method.equals(DEFAULT_METHOD) && headers.isEmpty() && !(target.tls() instanceof TlsMode.Own);
        }
    }

    /**
     * A TCP connection.
     *
     * @param script null if it only has to be accepted
     */
    record Tcp(@Nullable TcpScript script, Target target, Schedule schedule) implements HealthCheckConfig {}

    /** {@code grpc.health.v1.Health/Check} answers SERVING; {@code service} may be empty: the whole server. */
    record Grpc(String service, Target target, Schedule schedule) implements HealthCheckConfig {}

    /**
     * A UDP datagram.
     *
     * @param sendHex its payload, at least one byte
     * @param expectHex bytes that a reply must contain; empty if any reply passes
     * @param needsReply false if silence passes too, and only an ICMP error fails
     */
    record Udp(String sendHex, String expectHex, boolean needsReply, Target target, Schedule schedule)
            implements HealthCheckConfig {}

    /** A DNS query over UDP for the A records of {@code name} returns NOERROR. */
    record Dns(String name, Target target, Schedule schedule) implements HealthCheckConfig {}

    /**
     * A program exits with code 0.
     *
     * @param words the program, then its arguments
     * @param directory the working directory
     */
    record Command(List<String> words, Path directory, Schedule schedule) implements HealthCheckConfig {
        public Command {
            words = List.copyOf(words);
        }

        @Override
        public Target target() {
            return new Target(/* port= */ null, /* proxyProtocol= */ false);
        }
    }

    /** Specifies whether the connections of a check use TLS. */
    sealed interface TlsMode {
        /** Like the pool's requests. */
        record Inherited() implements TlsMode {}

        record Off() implements TlsMode {}

        record Own(PoolConfig.Tls settings) implements TlsMode {}
    }

    /**
     * The port that a check connects to.
     *
     * @param port null for the endpoint's own
     * @param proxyProtocol whether the port expects the pool's PROXY header
     */
    record Target(@Nullable Integer port, boolean proxyProtocol, TlsMode tls) {
        public static final IntRange PORT = new IntRange(1, 65_535);

        public Target(@Nullable Integer port, boolean proxyProtocol) {
            this(port, proxyProtocol, new TlsMode.Inherited());
        }
    }

    /** Both ends included, each {@code 100..599}. */
    record StatusRange(int first, int last) {
        static final IntRange STATUS = new IntRange(100, 599);
        public static final List<StatusRange> DEFAULT = List.of(new StatusRange(200, 299));

        public StatusRange {
            STATUS.check("first", first);
            STATUS.check("last", last);
            if (last < first) {
                throw new IllegalArgumentException("last: " + last + " (expected: at least first, " + first + ")");
            }
        }
    }

    /**
     * When an endpoint is checked and believed.
     *
     * @param interval between the starts of two checks, {@code 100ms..1h}
     * @param timeout of one check, {@code 10ms..10m}, at most {@code interval}
     * @param unhealthy failures in a row that make a healthy endpoint unhealthy, {@code 1..100}
     * @param healthy successes in a row that make an unhealthy endpoint healthy, {@code 1..100}
     */
    record Schedule(Duration interval, Duration timeout, int unhealthy, int healthy) {
        public static final DurationBounds INTERVAL = new DurationBounds(Duration.ofMillis(100), Duration.ofHours(1));
        public static final DurationBounds TIMEOUT = new DurationBounds(Duration.ofMillis(10), Duration.ofMinutes(10));
        public static final IntRange COUNT = new IntRange(1, 100);
        public static final Schedule DEFAULT = new Schedule(Duration.ofSeconds(2), Duration.ofSeconds(1), 3, 2);

        public Schedule {
            INTERVAL.check("interval", interval);
            TIMEOUT.check("timeout", timeout);
            COUNT.check("unhealthy", unhealthy);
            COUNT.check("healthy", healthy);
            if (timeout.compareTo(interval) > 0) {
                throw new IllegalArgumentException(
                        "timeout: " + timeout + " (expected: at most the interval, " + interval + ")");
            }
        }
    }
}
