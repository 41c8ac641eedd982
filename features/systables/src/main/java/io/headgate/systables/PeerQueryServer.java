package io.headgate.systables;

import io.headgate.base.ErrorText;
import io.headgate.fleet.secrets.FleetCipher;
import io.headgate.sql.spi.SystemTable;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves other nodes' queries of this node's system tables. Each query has its own connection and virtual thread. TLS
 * classes are not loaded until the first query arrives.
 */
public final class PeerQueryServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerQueryServer.class);

    /** More than that many at a time wait in the kernel: other nodes give up on one that is so busy. */
    private static final int MOST_AT_ONCE = 16;

    private static final int BACKLOG = 64;

    /** The timeout for the request, which a node sends as soon as it connects. A slower client loses its slot. */
    private static final Duration HEAD = Duration.ofSeconds(2);

    /** The timeout for sending the response. A peer that has not read it by then is considered dead. */
    private static final Duration LONGEST = Duration.ofSeconds(30);

    /** There may be no descriptors left, which takes a while. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ServerSocket socket;
    private final PeerQueryTls tls;
    private final FleetCipher seal;
    private final Supplier<List<SystemTableDefinition>> tables;
    private final Consumer<StatementCancellation> canceled;
    private final Semaphore places = new Semaphore(MOST_AT_ONCE);
    private final Thread thread;

    private PeerQueryServer(
            ServerSocket socket,
            PeerQueryTls tls,
            FleetCipher seal,
            Supplier<List<SystemTableDefinition>> tables,
            Consumer<StatementCancellation> canceled) {
        this.socket = socket;
        this.tls = tls;
        this.seal = seal;
        this.tables = tables;
        this.canceled = canceled;
        thread = Thread.ofVirtual().name("headgate-tables").start(this::run);
    }

    /**
     * Takes the address and begins.
     *
     * @param tls may be none on loopback only
     * @param tables asked for with the first question
     * @param canceled told of statements that clients of this node want to end, on a thread that may wait
     * @throws IOException if the address cannot be had
     */
    public static PeerQueryServer open(
            InetSocketAddress bind,
            PeerQueryTls tls,
            FleetCipher seal,
            Supplier<List<SystemTableDefinition>> tables,
            Consumer<StatementCancellation> canceled)
            throws IOException {
        if (tls.equals(PeerQueryTls.NONE) && !bind.getAddress().isLoopbackAddress()) {
            throw new IllegalArgumentException(bind + " without TLS (expected: a loopback address)");
        }
        var socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(bind, BACKLOG);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        return new PeerQueryServer(socket, tls, seal, tables, canceled);
    }

    /** Where it answers. */
    public InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    private void run() {
        while (!socket.isClosed()) {
            places.acquireUninterruptibly();
            try {
                Socket asker = socket.accept();
                var isNode = new AtomicBoolean();
                Thread answering =
                        Thread.ofVirtual().name("headgate-tables-answer").start(() -> answer(asker, isNode));
                Thread.ofVirtual().name("headgate-tables-limit").start(() -> limit(answering, asker, isNode));
            } catch (IOException _) {
                places.release();
                if (!socket.isClosed()) {
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
        }
    }

    /** @param isNode whether the client has authenticated as a node */
    private static void limit(Thread answering, Socket asker, AtomicBoolean isNode) {
        try (asker) {
            boolean _ = answering.join(HEAD) || !isNode.get() || answering.join(LONGEST);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException _) {
            // It is gone as well.
        }
    }

    private void answer(Socket asker, AtomicBoolean isNode) {
        try (asker) {
            SSLContext context = tls.context();
            Socket spoken = context == null ? asker : secured(context, asker);
            PeerQuery question = PeerQuery.read(line(spoken.getInputStream()), seal);
            isNode.set(true);
            answer(question, spoken);
        } catch (IOException | RuntimeException _) {
            // An untrusted client, or a node that has disconnected. The requesting side reports the failure.
        } finally {
            places.release();
        }
    }

    private static SSLSocket secured(SSLContext context, Socket asker) throws IOException {
        var secure = (SSLSocket) context.getSocketFactory().createSocket(asker, /* consumed= */ null, true);
        secure.setUseClientMode(false);
        secure.setNeedClientAuth(true);
        secure.startHandshake();
        return secure;
    }

    private void answer(PeerQuery question, Socket to) throws IOException {
        Writer out = new BufferedWriter(new OutputStreamWriter(to.getOutputStream(), StandardCharsets.UTF_8), 1 << 16);
        out.write(question.greeting(seal) + "\n");
        out.flush();
        String end = TableRowCodec.END;
        try {
            if (question.cancellation() != null) {
                canceled.accept(question.cancellation());
            }
            SystemTable.Request request = question.asked();
            for (SystemTableDefinition table : tables.get()) {
                for (PeerQuery.Part part : question.parts()) {
                    if (part.table().equals(table.name())) {
                        TableRowCodec.write(table, table.rowsWithin(request, part.bounds(table)), out);
                    }
                }
            }
        } catch (RuntimeException e) {
            LOG.warn("Could not serve a query from {}", question.by(), e);
            end = TableRowCodec.problem(ErrorText.of(e));
        }
        out.write(end + "\n");
        out.flush();
    }

    /** Read octet by octet, as it is one line and no more. */
    static String line(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || line.length() == PeerQuery.MOST_CHARACTERS) {
                throw new IOException(
                        next < 0 ? "the peer closed the connection" : "the peer sent a line that is too long");
            }
            line.append((char) next);
        }
        return line.toString();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // It is gone, as it should be.
        }
        places.release();
        thread.interrupt();
    }
}
