package io.headgate.pgwire;

import io.headgate.base.AddressText;
import io.headgate.pgwire.PgClientMessage.StartUp;
import io.headgate.pgwire.PgStartupHandshake.Step;
import io.headgate.sql.activity.PeerAddress;
import io.headgate.sql.activity.SessionActivity;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.SessionClient;
import io.headgate.sql.session.SqlSession;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one PostgreSQL client connection: reads messages, steps the protocol and performs the I/O. Confined to its own
 * thread, except for {@link #cancel}, {@link #closeIfLate}, {@link #end} and {@link #endIfIdle}.
 */
final class PgClientConnection implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(PgClientConnection.class);

    /** Short, because drivers know the password before they connect. */
    static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);

    /** The time for a client to read a response, whose query holds memory meanwhile. */
    static final Duration WRITE_TIMEOUT = Duration.ofMinutes(1);

    /** The probes end a silent connection after {@link PgWireServer#SILENCE_TIMEOUT}; Linux's default is two hours. */
    private static final Map<SocketOption<Integer>, Integer> KEEPALIVE = Map.of(
            ExtendedSocketOptions.TCP_KEEPIDLE,
            30,
            ExtendedSocketOptions.TCP_KEEPINTERVAL,
            10,
            ExtendedSocketOptions.TCP_KEEPCOUNT,
            3);

    /** Replaces {@link #WRITE_TIMEOUT} for a connection that is ending, whose session still holds its locks. */
    private static final Duration LAST_WRITE_TIMEOUT = Duration.ofSeconds(1);

    private static final int READ_BYTES = 8 << 10;

    /** The first byte of a client that starts TLS without an SSLRequest. */
    private static final int TLS_HANDSHAKE = 0x16;

    private static final String PROTOCOL_NAME = "postgresql";

    private final PgWireServer server;
    private final Socket socket;
    private final CancelKey key;
    private final PgMessageReader reader = new PgMessageReader();
    private final byte[] buffer = new byte[READ_BYTES];

    private InputStream in;
    private PgMessageWriter out;

    /** The end of the running timeout; null for none. Written by the connection's thread, read by any. */
    private volatile @Nullable Deadline deadline;

    /** Null until the client is authenticated. Written by the connection's thread, read by any. */
    private volatile @Nullable SqlSession session;

    /** The error that ends the connection; null while it may continue. Written by any thread. */
    private volatile @Nullable SqlException ending;

    private volatile boolean isIdle;

    private record Deadline(long atNanos) {
        static Deadline in(Duration time) {
            return new Deadline(System.nanoTime() + time.toNanos());
        }
    }

    PgClientConnection(PgWireServer server, Socket socket, CancelKey key) throws IOException {
        this.server = server;
        this.socket = socket;
        this.key = key;
        in = socket.getInputStream();
        out = new PgMessageWriter(socket.getOutputStream());
        deadline = Deadline.in(LOGIN_TIMEOUT);
    }

    CancelKey key() {
        return key;
    }

    /** Cancels the running statement. */
    void cancel() {
        SqlSession current = session;
        if (current != null) {
            current.cancel();
        }
    }

    /** Closes the connection if a timeout has expired. */
    void closeIfLate(long nowNanos) {
        Deadline current = deadline;
        boolean isEnding = ending != null;
        long earlyNanos = isEnding ? WRITE_TIMEOUT.minus(LAST_WRITE_TIMEOUT).toNanos() : 0;
        if (current != null && current.atNanos - nowNanos <= earlyNanos) {
            close();
        } else if (isEnding) {
            // A statement that was about to start has discarded the first cancellation.
            cancel();
        }
    }

    /** Cancels the running statement, and ends the connection with an error. */
    void end(SqlException error) {
        ending = error;
        cancel();
        try {
            socket.shutdownInput();
        } catch (IOException _) {
            // The client has disconnected.
        }
    }

    /** Ends the connection if it is waiting for its client outside a transaction. */
    void endIfIdle(SqlException error) {
        if (isIdle) {
            end(error);
        }
    }

    /** Closes the connection at once. */
    void close() {
        cancel();
        try {
            socket.close();
        } catch (IOException _) {
            // The socket is closed anyway.
        }
    }

    @Override
    public void run() {
        try (socket) {
            serve();
        } catch (IOException _) {
            // The client has disconnected, or the server has closed the socket.
        } finally {
            server.remove(this);
        }
    }

    private void serve() throws IOException {
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        for (Map.Entry<SocketOption<Integer>, Integer> option : KEEPALIVE.entrySet()) {
            if (socket.supportedOptions().contains(option.getKey())) {
                socket.setOption(option.getKey(), option.getValue());
            }
        }
        try {
            if (handshake() instanceof Step.Admit admit) {
                serveQueries(admit);
            }
        } catch (PgProtocolViolation violation) {
            sendFatal(new SqlException(SqlState.PROTOCOL_VIOLATION, String.valueOf(violation.getMessage())));
        } catch (SqlException error) {
            sendFatal(error);
        } catch (RuntimeException e) {
            LOG.warn("a connection failed", e);
            sendFatal(new SqlException(SqlState.INTERNAL_ERROR, "internal error, see the server's log: " + e));
        }
    }

    /** Like {@link #next()}, with one of the session's idle timeouts; 0 for none. */
    private @Nullable PgClientMessage next(long timeoutMillis) throws IOException {
        if (timeoutMillis == 0) {
            return next();
        }
        socket.setSoTimeout((int) timeoutMillis);
        try {
            return next();
        } catch (SocketTimeoutException _) {
            throw idleTimeout(Objects.requireNonNull(session).status() != SqlSession.Status.IDLE);
        } finally {
            socket.setSoTimeout(0);
        }
    }

    /** Returns null if the client has disconnected. */
    private @Nullable PgClientMessage next() throws IOException {
        while (true) {
            PgClientMessage message = reader.next();
            if (message != null) {
                return message;
            }
            int length = in.read(buffer);
            if (length < 0) {
                return null;
            }
            reader.feed(buffer, 0, length);
        }
    }

    /** Runs the handshake, and returns its last step. */
    private @Nullable Step handshake() throws IOException {
        PgWireServer.Settings settings = server.settings();
        SSLContext tls = settings.tls();
        var handshake = new PgStartupHandshake(server.authenticator(), socket.getInetAddress(), tls != null);
        int length = in.read(buffer);
        if (length > 0 && buffer[0] == TLS_HANDSHAKE && tls != null) {
            startTls(tls, settings.acceptsCertificates(), new ByteArrayInputStream(buffer, 0, length), handshake);
        } else if (length > 0) {
            reader.feed(buffer, 0, length);
        }
        while (true) {
            PgClientMessage message = next();
            if (message == null) {
                return null;
            }
            Step step = handshake.step(message);
            if (message instanceof StartUp startUp) {
                negotiateVersion(startUp);
            }
            switch (step) {
                case Step.StartTls _ -> {
                    // Buffered bytes were sent in plain text, and must not pass for encrypted ones.
                    if (!reader.isEmpty() || tls == null) {
                        throw new PgProtocolViolation("received unencrypted data after SSL request");
                    }
                    respond('S');
                    startTls(tls, settings.acceptsCertificates(), null, handshake);
                }
                case Step.Decline _ -> respond('N');
                case Step.AskPassword _ -> {
                    out.requestPassword();
                    out.flush();
                }
                case Step.Cancel(var target) -> {
                    server.cancel(target);
                    return step;
                }
                case Step.Reject(var error) -> {
                    sendFatal(error);
                    return step;
                }
                case Step.Admit _ -> {
                    return step;
                }
            }
        }
    }

    private void respond(char value) throws IOException {
        socket.getOutputStream().write(value);
    }

    /**
     * Starts TLS.
     *
     * @param acceptsCertificates whether clients may present a certificate, which {@code tls} verifies
     * @param begun the bytes of the TLS handshake that were already read
     */
    private void startTls(
            SSLContext tls, boolean acceptsCertificates, @Nullable InputStream begun, PgStartupHandshake handshake)
            throws IOException {
        SSLSocket secure = (SSLSocket) tls.getSocketFactory().createSocket(socket, begun, /* autoClose= */ true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setWantClientAuth(acceptsCertificates);
        parameters.setApplicationProtocols(new String[] {PROTOCOL_NAME});
        secure.setUseClientMode(false);
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        if (begun != null && !PROTOCOL_NAME.equals(secure.getApplicationProtocol())) {
            throw new IOException("the TLS client negotiated another application protocol");
        }
        in = secure.getInputStream();
        out = new PgMessageWriter(secure.getOutputStream());
        handshake.encrypted(certificate(secure));
    }

    private static @Nullable X509Certificate certificate(SSLSocket secure) {
        try {
            return secure.getSession().getPeerCertificates()[0] instanceof X509Certificate peer ? peer : null;
        } catch (SSLPeerUnverifiedException _) {
            return null;
        }
    }

    private void serveQueries(Step.Admit admit) throws IOException {
        if (!server.admit(this)) {
            throw new SqlException(SqlState.TOO_MANY_CONNECTIONS, "sorry, too many clients already")
                    .withHint("The limit is " + server.settings().maxClients() + " connections.");
        }
        deadline = null;
        reader.trust();
        out = new PgMessageWriter(new TimedOutput(out.stream()));
        SqlSession opened = admit.sessions()
                .open(new SessionClient(
                        key.process(),
                        new PeerAddress(AddressText.of(socket.getInetAddress()), socket.getPort()),
                        this::notice,
                        () -> end(SessionActivity.terminationError())));
        session = opened;
        try (var protocol = new PgQueryProtocol(opened, out, server.counters(), () -> ending)) {
            out.authenticated();
            protocol.begin(admit.startUp().settings(), key);
            PgClientMessage message = nextCommand(protocol, /* isBetweenTransactions= */ true);
            while (message != null && protocol.handle(message)) {
                message = nextCommand(protocol, protocol.isBetweenTransactions());
            }
            SqlException error = ending;
            if (error != null) {
                sendFatal(error);
            }
        } finally {
            session = null;
        }
    }

    /** Returns the client's next message, or null if the connection is to end. */
    private @Nullable PgClientMessage nextCommand(PgQueryProtocol protocol, boolean isBetweenTransactions)
            throws IOException {
        isIdle = isBetweenTransactions;
        if (isBetweenTransactions && server.isDraining()) {
            ending = PgWireServer.shutdownError();
        }
        PgClientMessage message = ending != null ? null : next(protocol.idleTimeoutMillis());
        isIdle = false;
        return message;
    }

    private static SqlException idleTimeout(boolean isInTransaction) {
        return isInTransaction
                ? new SqlException(
                        SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
                        "terminating connection due to idle-in-transaction timeout")
                : new SqlException(SqlState.IDLE_SESSION_TIMEOUT, "terminating connection due to idle-session timeout");
    }

    private void notice(SqlNotice notice) {
        try {
            out.notice(notice);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Downgrades a client that requests more than protocol 3.0. This must precede authentication. */
    private void negotiateVersion(StartUp startUp) throws IOException {
        List<String> unknown = startUp.settings().keySet().stream()
                .filter(name -> name.startsWith("_pq_."))
                .toList();
        if (startUp.major() == 3 && (startUp.minor() > 0 || !unknown.isEmpty())) {
            out.version(3, 0, unknown);
            out.flush();
        }
    }

    private void sendFatal(SqlException error) {
        try {
            out.fatal(error);
            out.flush();
        } catch (IOException _) {
            // The client has disconnected.
        }
    }

    /** Applies {@link #WRITE_TIMEOUT} to each write. */
    private final class TimedOutput extends OutputStream {
        private final OutputStream to;

        TimedOutput(OutputStream to) {
            this.to = to;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            deadline = Deadline.in(WRITE_TIMEOUT);
            to.write(bytes, offset, length);
            deadline = null;
        }

        @Override
        public void flush() throws IOException {
            to.flush();
        }
    }
}
