package io.headgate.pgwire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the PostgreSQL wire protocol on a socket, with one virtual thread per client. Thread-safe.
 *
 * <p>Whoever has not said who they are yet has {@link PgClientConnection#UNKNOWN_FOR} for that, and only the newest of
 * them are waited for: somebody who connects and says nothing takes nobody's place.
 */
public final class PgWireServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PgWireServer.class);

    /** Clients that are not known yet, at a time. */
    static final int MOST_UNKNOWN = 100;

    /** How often somebody looks whether clients are late. */
    private static final Duration LOOKS = Duration.ofSeconds(1);

    private final ServerSocket socket;
    private final PgAuthenticator gatekeeper;
    private final int node;
    private final Consumer<CancelKey> elsewhere;
    private final SecureRandom random = new SecureRandom();
    private final PgServerCounters traffic = new PgServerCounters();

    /** All connections, by their keys' {@code process}; the oldest first. */
    private final ConcurrentSkipListMap<Integer, PgClientConnection> visits = new ConcurrentSkipListMap<>();

    /** Those of known clients. Who adds one holds its monitor. */
    private final Set<PgClientConnection> seated = ConcurrentHashMap.newKeySet();

    private volatile Settings settings;
    private volatile boolean isClosed;
    private int connections;

    /**
     * What may change while it runs; new connections go by it.
     *
     * @param seats clients at a time
     * @param tls null: nothing is encrypted, so that only this machine is answered
     * @param knowsCertificates whether clients are asked for one, which {@code tls} checks
     */
    public record Settings(int seats, @Nullable SSLContext tls, boolean knowsCertificates) {
        public Settings {
            if (seats < 1) {
                throw new IllegalArgumentException("seats: " + seats + " (expected: at least 1)");
            }
        }
    }

    /** What is going on, and what clients have asked since the beginning. */
    public record Stats(int clients, long statements, long refused, long rows) {}

    /**
     * Serves on a socket that is bound.
     *
     * @param node by which keys name this server among others, as {@link CancelKey#node(String)} has it
     * @param elsewhere is given the keys of other nodes' connections
     */
    public PgWireServer(
            ServerSocket socket,
            Settings settings,
            PgAuthenticator gatekeeper,
            int node,
            Consumer<CancelKey> elsewhere) {
        this.socket = socket;
        this.settings = settings;
        this.gatekeeper = gatekeeper;
        this.node = node;
        this.elsewhere = elsewhere;
        Thread.ofVirtual().name("headgate-sql-accept").start(this::accept);
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    /** Those that connect from now on find this. */
    public void configure(Settings next) {
        settings = next;
    }

    public Stats figures() {
        return new Stats(seated.size(), traffic.statements.sum(), traffic.refused.sum(), traffic.rows.sum());
    }

    /** Cancels what runs under this key, here or elsewhere. One that is wrong does nothing. */
    public void cancel(CancelKey key) {
        if (key.node() != node) {
            elsewhere.accept(key);
            return;
        }
        PgClientConnection visit = visits.get(key.process());
        if (visit != null && visit.key().equals(key)) {
            visit.cancel();
        }
    }

    private void accept() {
        Thread watch = Thread.ofVirtual().name("headgate-sql-watch").unstarted(this::watch);
        while (!isClosed) {
            try {
                Socket client = socket.accept();
                if (watch.getState() == Thread.State.NEW) {
                    watch.start();
                }
                welcome(client);
            } catch (IOException e) {
                if (!isClosed) {
                    LOG.warn("could not accept a SQL connection: {}", e.getMessage());
                    // There may be no descriptors left, which takes a while.
                    LockSupport.parkNanos(LOOKS.toNanos());
                }
            }
        }
    }

    private void welcome(Socket client) throws IOException {
        PgClientConnection visit;
        do {
            connections++;
            visit = new PgClientConnection(this, client, CancelKey.draw(node, connections, random));
        } while (visits.putIfAbsent(visit.key().process(), visit) != null);
        Thread.ofVirtual().name("headgate-sql-" + visit.key().process()).start(visit);
        if (visits.size() - seated.size() > MOST_UNKNOWN) {
            visits.values().stream()
                    .filter(each -> !seated.contains(each))
                    .findFirst()
                    .ifPresent(PgClientConnection::close);
        }
    }

    private void watch() {
        try {
            while (!isClosed || !visits.isEmpty()) {
                Thread.sleep(LOOKS);
                look(System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends connections whose clients are late. */
    void look(long nowNanos) {
        visits.values().forEach(visit -> visit.look(nowNanos));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // For visits.

    PgAuthenticator gatekeeper() {
        return gatekeeper;
    }

    /** Of this moment. Who asks for two of them asks once: by others in between, anybody's certificate might do. */
    Settings settings() {
        return settings;
    }

    PgServerCounters traffic() {
        return traffic;
    }

    /** Whether there is room for one more client. */
    boolean seat(PgClientConnection visit) {
        synchronized (seated) {
            return seated.size() < settings.seats() && seated.add(visit);
        }
    }

    void left(PgClientConnection visit) {
        visits.remove(visit.key().process(), visit);
        seated.remove(visit);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The end.

    /** Accepts nobody any more; who is there is answered. */
    public void leave() {
        isClosed = true;
        try {
            socket.close();
        } catch (IOException _) {
            // It is closed all the same.
        }
    }

    /** Ends what runs, and tells clients why. */
    @Override
    public void close() {
        leave();
        visits.values().forEach(PgClientConnection::end);
    }
}
