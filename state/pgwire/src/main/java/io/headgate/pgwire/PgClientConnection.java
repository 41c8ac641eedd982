package io.headgate.pgwire;

import io.headgate.pgwire.PgClientMessage.StartUp;
import io.headgate.pgwire.PgMessageWriter.Severity;
import io.headgate.pgwire.PgStartupHandshake.Step;
import io.headgate.sql.SqlRefused;
import io.headgate.sql.SqlSession;
import io.headgate.sql.SqlState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one PostgreSQL client connection: reads messages, steps the protocol and performs the I/O. Confined to its own
 * thread, except for {@link #cancel}, {@link #look} and {@link #end}.
 */
final class PgClientConnection implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(PgClientConnection.class);

    /** Drivers know the password before they connect: nobody types it meanwhile. */
    static final Duration UNKNOWN_FOR = Duration.ofSeconds(10);

    /** Its query holds memory meanwhile. */
    static final Duration UNREAD_FOR = Duration.ofMinutes(1);

    private static final int PIECE_BYTES = 8 << 10;

    /** With which TLS begins, where a client does not ask for it first. */
    private static final int TLS_HANDSHAKE = 0x16;

    private static final String PROTOCOL_NAME = "postgresql";

    private final PgWireServer server;
    private final Socket socket;
    private final CancelKey key;
    private final PgMessageReader reader = new PgMessageReader();
    private final byte[] piece = new byte[PIECE_BYTES];

    private InputStream in;
    private PgMessageWriter out;

    /** By when something has to have happened; null: there is time. Written by the connection's thread, read by any. */
    private volatile @Nullable Deadline deadline;

    /** Null until the client is known. Likewise. */
    private volatile @Nullable SqlSession session;

    private volatile boolean isEnding;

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
        deadline = Deadline.in(UNKNOWN_FOR);
    }

    CancelKey key() {
        return key;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Other threads.

    /** Ends the statement that runs. */
    void cancel() {
        SqlSession its = session;
        if (its != null) {
            its.cancel();
        }
    }

    /** Ends the connection if the client has been waited for long enough. */
    void look(long nowNanos) {
        Deadline its = deadline;
        if (its != null && its.atNanos - nowNanos <= 0) {
            close();
        }
    }

    /** Has the client told that the server ends, when its statement has ended: that is canceled. */
    void end() {
        isEnding = true;
        cancel();
        try {
            socket.shutdownInput();
        } catch (IOException _) {
            // It has gone.
        }
    }

    /** Ends it at once. */
    void close() {
        cancel();
        try {
            socket.close();
        } catch (IOException _) {
            // It is closed all the same.
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The connection's thread.

    @Override
    public void run() {
        try (socket) {
            serve();
        } catch (IOException _) {
            // The client has gone, or was sent away.
        } finally {
            server.left(this);
        }
    }

    private void serve() throws IOException {
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        try {
            if (receive() instanceof Step.Welcome welcome) {
                converse(welcome);
            }
        } catch (PgProtocolViolation violation) {
            sayLast(new SqlRefused(SqlState.PROTOCOL_VIOLATION, String.valueOf(violation.getMessage())));
        } catch (RuntimeException e) {
            LOG.warn("a connection failed", e);
            sayLast(new SqlRefused(SqlState.INTERNAL, "internal error, see the server's log: " + e));
        }
    }

    /** Null if the client has gone. */
    private @Nullable PgClientMessage next() throws IOException {
        while (true) {
            PgClientMessage message = reader.next();
            if (message != null) {
                return message;
            }
            int length = in.read(piece);
            if (length < 0) {
                return null;
            }
            reader.feed(piece, 0, length);
        }
    }

    /** Gives the last step. */
    private @Nullable Step receive() throws IOException {
        PgWireServer.Settings settings = server.settings();
        SSLContext tls = settings.tls();
        var reception = new PgStartupHandshake(server.gatekeeper(), socket.getInetAddress(), tls != null);
        int length = in.read(piece);
        if (length > 0 && piece[0] == TLS_HANDSHAKE && tls != null) {
            speakTls(tls, settings.knowsCertificates(), new ByteArrayInputStream(piece, 0, length), reception);
        } else if (length > 0) {
            reader.feed(piece, 0, length);
        }
        while (true) {
            PgClientMessage message = next();
            if (message == null) {
                return null;
            }
            Step step = reception.step(message);
            if (message instanceof StartUp startUp) {
                negotiateVersion(startUp);
            }
            switch (step) {
                case Step.SpeakTls _ -> {
                    // What is there already was sent in plain text by somebody who would have it pass for encrypted.
                    if (!reader.isEmpty() || tls == null) {
                        throw new PgProtocolViolation("received unencrypted data after SSL request");
                    }
                    answer('S');
                    speakTls(tls, settings.knowsCertificates(), null, reception);
                }
                case Step.Decline _ -> answer('N');
                case Step.AskPassword _ -> {
                    out.passwordWanted();
                    out.flush();
                }
                case Step.Cancel(var its) -> {
                    server.cancel(its);
                    return step;
                }
                case Step.Refuse(var why) -> {
                    sayLast(why);
                    return step;
                }
                case Step.Welcome _ -> {
                    return step;
                }
            }
        }
    }

    private void answer(char octet) throws IOException {
        socket.getOutputStream().write(octet);
    }

    /**
     * Goes on with TLS.
     *
     * @param knowsCertificates whether clients may show one, which {@code tls} checks
     * @param begun what was read of it already
     */
    private void speakTls(
            SSLContext tls, boolean knowsCertificates, @Nullable InputStream begun, PgStartupHandshake reception)
            throws IOException {
        SSLSocket secure = (SSLSocket) tls.getSocketFactory().createSocket(socket, begun, /* autoClose= */ true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setWantClientAuth(knowsCertificates);
        parameters.setApplicationProtocols(new String[] {PROTOCOL_NAME});
        secure.setUseClientMode(false);
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        if (begun != null && !PROTOCOL_NAME.equals(secure.getApplicationProtocol())) {
            throw new IOException("the TLS client negotiated another application protocol");
        }
        in = secure.getInputStream();
        out = new PgMessageWriter(secure.getOutputStream());
        reception.encrypted(certificate(secure));
    }

    private static @Nullable X509Certificate certificate(SSLSocket secure) {
        try {
            return secure.getSession().getPeerCertificates()[0] instanceof X509Certificate its ? its : null;
        } catch (SSLPeerUnverifiedException _) {
            return null;
        }
    }

    private void converse(Step.Welcome welcome) throws IOException {
        if (!server.seat(this)) {
            sayLast(new SqlRefused(
                    SqlState.TOO_MANY_CONNECTIONS,
                    "sorry, too many clients already",
                    0,
                    "The limit is " + server.settings().seats() + " connections."));
            return;
        }
        deadline = null;
        reader.trust();
        SqlSession its;
        try {
            its = welcome.opening().open();
        } catch (SqlRefused refused) {
            sayLast(refused);
            return;
        }
        session = its;
        out = new PgMessageWriter(new Watched(out.stream()));
        try (var conversation = new PgQueryProtocol(its, welcome.user(), out, server.traffic())) {
            out.authenticated();
            conversation.begin(welcome.startUp().settings(), key);
            PgClientMessage message = next();
            while (message != null && conversation.take(message)) {
                message = isEnding ? null : next();
            }
            if (isEnding) {
                sayLast(new SqlRefused(SqlState.CANNOT_CONNECT_NOW, "the node is shutting down"));
            }
        } finally {
            session = null;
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

    private void sayLast(SqlRefused why) {
        try {
            out.say(Severity.FATAL, why.state(), String.valueOf(why.getMessage()), 0, why.hint());
            out.flush();
        } catch (IOException _) {
            // Nobody is there to hear it.
        }
    }

    /** Gives up on a client that does not read what it has asked for. */
    private final class Watched extends OutputStream {
        private final OutputStream to;

        Watched(OutputStream to) {
            this.to = to;
        }

        @Override
        public void write(int octet) throws IOException {
            write(new byte[] {(byte) octet});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            deadline = Deadline.in(UNREAD_FOR);
            to.write(bytes, offset, length);
            deadline = null;
        }

        @Override
        public void flush() throws IOException {
            to.flush();
        }
    }
}
