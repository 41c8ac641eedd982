package io.headgate.pgwire;

import io.headgate.base.ErrorText;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the PostgreSQL wire protocol on a socket, with one thread per client. Thread-safe.
 *
 * <p>A client has {@link PgClientConnection#LOGIN_TIMEOUT} to authenticate. Only the newest unauthenticated
 * connections are kept, so silent ones cannot lock other clients out.
 */
public final class PgWireServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PgWireServer.class);

    /** Concurrent connections that have not authenticated. */
    static final int MAX_UNAUTHENTICATED = 100;

    /**
     * The time after which a client whose host does not respond is disconnected. Keepalive probes cover idle
     * connections. For unacknowledged data, the listening socket needs this as its {@code TCP_USER_TIMEOUT}.
     */
    public static final Duration SILENCE_TIMEOUT = Duration.ofMinutes(1);

    /** The longest wait for sessions to release their locks, which needs the store. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    /** How often timeouts are checked. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final ServerSocket socket;
    private final PgAuthenticator authenticator;
    private final int node;
    private final Consumer<CancelKey> forwardCancel;
    private final SecureRandom random = new SecureRandom();
    private final PgServerCounters counters = new PgServerCounters();

    /** All connections, by their keys' {@code process}; the oldest first. */
    private final ConcurrentSkipListMap<Integer, PgClientConnection> connections = new ConcurrentSkipListMap<>();

    /** The authenticated connections. Changes hold its monitor. */
    private final Set<PgClientConnection> admitted = ConcurrentHashMap.newKeySet();

    private volatile Settings settings;
    private volatile boolean isClosed;
    private volatile boolean isDraining;
    private int acceptedCount;

    /**
     * The settings that can change at run time. They apply to new connections.
     *
     * @param maxClients concurrent authenticated clients
     * @param tls null for no encryption, in which case only local clients are served
     * @param acceptsCertificates whether clients may present a certificate, which {@code tls} verifies
     */
    public record Settings(int maxClients, @Nullable SSLContext tls, boolean acceptsCertificates) {
        public Settings {
            if (maxClients < 1) {
                throw new IllegalArgumentException("maxClients: " + maxClients + " (expected: at least 1)");
            }
        }
    }

    /** The number of clients, and the counts since the server started. */
    public record Stats(int clients, long statements, long refused, long rows) {}

    /**
     * Starts serving on a bound socket.
     *
     * @param node identifies this server in cancel keys; see {@link CancelKey#node(String)}
     * @param forwardCancel receives the cancel keys of other nodes' connections
     */
    public PgWireServer(
            ServerSocket socket,
            Settings settings,
            PgAuthenticator authenticator,
            int node,
            Consumer<CancelKey> forwardCancel) {
        this.socket = socket;
        this.settings = settings;
        this.authenticator = authenticator;
        this.node = node;
        this.forwardCancel = forwardCancel;
        Thread.ofVirtual().name("headgate-sql-accept").start(this::accept);
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    /** Changes the settings for new connections. */
    public void configure(Settings next) {
        settings = next;
    }

    public Stats stats() {
        return new Stats(admitted.size(), counters.statements.sum(), counters.failures.sum(), counters.rows.sum());
    }

    /** Cancels the statement of a connection on any node. A wrong key has no effect. */
    public void cancel(CancelKey key) {
        if (key.node() != node) {
            forwardCancel.accept(key);
            return;
        }
        PgClientConnection connection = connections.get(key.process());
        if (connection != null && connection.key().equals(key)) {
            connection.cancel();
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
                start(client);
            } catch (IOException e) {
                if (!isClosed) {
                    LOG.warn("could not accept a SQL connection: {}", ErrorText.of(e));
                    // The process may be out of file descriptors.
                    LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                }
            }
        }
    }

    private void start(Socket client) throws IOException {
        PgClientConnection connection;
        do {
            acceptedCount++;
            connection = new PgClientConnection(this, client, CancelKey.generate(node, acceptedCount, random));
        } while (connections.putIfAbsent(connection.key().process(), connection) != null);
        // A blocking read takes one system call. A virtual thread needs several, and a hand-off from the poller.
        Thread.ofPlatform()
                .daemon()
                .name("headgate-sql-" + connection.key().process())
                .start(connection);
        if (connections.size() - admitted.size() > MAX_UNAUTHENTICATED) {
            connections.values().stream()
                    .filter(each -> !admitted.contains(each))
                    .findFirst()
                    .ifPresent(PgClientConnection::close);
        }
    }

    private void watch() {
        try {
            while (!isClosed || !connections.isEmpty()) {
                Thread.sleep(POLL_INTERVAL);
                enforceTimeouts(System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes the connections whose timeouts have expired. */
    void enforceTimeouts(long nowNanos) {
        connections.values().forEach(connection -> connection.closeIfLate(nowNanos));
    }

    PgAuthenticator authenticator() {
        return authenticator;
    }

    /** Returns the current settings. Call it once per connection: a mix of two could trust the wrong CA. */
    Settings settings() {
        return settings;
    }

    PgServerCounters counters() {
        return counters;
    }

    /** Counts a connection as authenticated, and returns false if there are too many. */
    boolean admit(PgClientConnection connection) {
        synchronized (admitted) {
            return admitted.size() < settings.maxClients() && admitted.add(connection);
        }
    }

    void remove(PgClientConnection connection) {
        connections.remove(connection.key().process(), connection);
        synchronized (admitted) {
            admitted.remove(connection);
            admitted.notifyAll();
        }
    }

    /** Stops accepting connections, and keeps serving the open ones. */
    public void stopAccepting() {
        isClosed = true;
        try {
            socket.close();
        } catch (IOException _) {
            // The socket is closed anyway.
        }
    }

    /** Ends each connection as soon as it is between transactions, and returns whether all have ended in time. */
    public boolean drain(Duration timeout) throws InterruptedException {
        stopAccepting();
        isDraining = true;
        connections.values().forEach(connection -> connection.endIfIdle(shutdownError()));
        return awaitSessions(timeout);
    }

    boolean isDraining() {
        return isDraining;
    }

    static SqlException shutdownError() {
        return new SqlException(SqlState.CANNOT_CONNECT_NOW, "the node is shutting down");
    }

    /** Ends all connections with a shutdown error, and waits a short time for their sessions to close. */
    @Override
    public void close() {
        stopAccepting();
        connections.values().forEach(connection -> connection.end(shutdownError()));
        try {
            awaitSessions(CLOSE_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean awaitSessions(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        synchronized (admitted) {
            while (!admitted.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(admitted, deadlineNanos - System.nanoTime());
            }
            return admitted.isEmpty();
        }
    }
}
