package io.headgate.systables;

import io.headgate.base.ErrorText;
import io.headgate.fleet.secrets.FleetCipher;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Sends one system table query to another node, on a virtual thread. The caller that started it waits for the result.
 */
final class PeerQueryCall {
    private final String node;
    private final InetSocketAddress address;
    private final PeerQuery question;
    private final FleetCipher seal;
    /** Null: plain text. */
    private final @Nullable SSLContext tls;

    /** A node of which nothing is heard for so long does not answer. */
    private final Duration patience;

    /** Characters that all nodes together may still send; below 0: they had more to say. */
    private final AtomicLong room;

    private final CountDownLatch greeted = new CountDownLatch(1);
    private final Thread thread;

    /** Written before the thread ends, read after that. */
    private volatile @Nullable PeerQueryResult reply;

    private PeerQueryCall(
            String node,
            InetSocketAddress address,
            PeerQuery question,
            FleetCipher seal,
            @Nullable SSLContext tls,
            Duration patience,
            AtomicLong room) {
        this.node = node;
        this.address = address;
        this.question = question;
        this.seal = seal;
        this.tls = tls;
        this.patience = patience;
        this.room = room;
        thread = Thread.ofVirtual().name("headgate-tables-" + node).unstarted(this::run);
    }

    static PeerQueryCall begin(
            String node,
            InetSocketAddress address,
            PeerQuery question,
            FleetCipher seal,
            @Nullable SSLContext tls,
            Duration patience,
            AtomicLong room) {
        var asking = new PeerQueryCall(node, address, question, seal, tls, patience, room);
        asking.thread.start();
        return asking;
    }

    /**
     * Waits for what becomes of it.
     *
     * @param deadlineNanos by when the node has to have begun its answer
     */
    PeerQueryResult await(long deadlineNanos) throws InterruptedException {
        if (!greeted.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            // Ends whatever it waits for.
            thread.interrupt();
            return late();
        }
        thread.join();
        PeerQueryResult known = reply;
        return known == null ? new PeerQueryResult.Silent(node, "the query was abandoned") : known;
    }

    /** Like {@link #await}, but the response also has to end by the deadline. */
    PeerQueryResult awaitAll(long deadlineNanos) throws InterruptedException {
        return thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime())) ? await(deadlineNanos) : late();
    }

    private PeerQueryResult late() {
        return new PeerQueryResult.Silent(node, "no response within " + patience.toSeconds() + " s");
    }

    /** Interrupts the call, because its result is no longer needed. */
    void giveUp() {
        thread.interrupt();
    }

    private void run() {
        try {
            reply = new PeerQueryResult.Answered(node, ask());
        } catch (SocketTimeoutException _) {
            reply = late();
        } catch (IOException e) {
            reply = new PeerQueryResult.Silent(node, ErrorText.of(e));
        } catch (RuntimeException e) {
            reply = new PeerQueryResult.Silent(node, "invalid response: " + ErrorText.of(e));
        } finally {
            greeted.countDown();
        }
    }

    private Map<String, TableRowCodec.Sent> ask() throws IOException {
        int patienceMillis = (int) patience.toMillis();
        try (var socket = new Socket()) {
            socket.connect(address, patienceMillis);
            socket.setSoTimeout(patienceMillis);
            Socket spoken = tls == null ? socket : secured(tls, socket);
            spoken.getOutputStream().write((question.line(seal) + "\n").getBytes(StandardCharsets.US_ASCII));
            spoken.getOutputStream().flush();
            if (!question.isGreeting(PeerQueryServer.line(spoken.getInputStream()), seal)) {
                throw new IOException("the response belongs to another query");
            }
            greeted.countDown();
            return tables(new BufferedReader(
                    new InputStreamReader(spoken.getInputStream(), StandardCharsets.UTF_8), 1 << 16));
        }
    }

    /** Its certificate has to be the authority's; whether it is a node's tells the seal, not an address in it. */
    private Socket secured(SSLContext context, Socket socket) throws IOException {
        var secure = (SSLSocket) context.getSocketFactory()
                .createSocket(socket, address.getHostString(), address.getPort(), /* autoClose= */ true);
        secure.startHandshake();
        return secure;
    }

    private Map<String, TableRowCodec.Sent> tables(BufferedReader in) throws IOException {
        Map<String, TableRowCodec.Sent> tables = new HashMap<>();
        List<String> rows = new ArrayList<>();
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            if (room.addAndGet(-line.length()) < 0) {
                throw new IOException("the response is too large");
            }
            if (!TableRowCodec.Head.isHead(line)) {
                rows.add(line);
                continue;
            }
            String problem = TableRowCodec.problemIn(line);
            if (problem != null) {
                throw new IOException(problem);
            }
            if (line.equals(TableRowCodec.END)) {
                return tables;
            }
            TableRowCodec.Head head = TableRowCodec.Head.read(line);
            rows = new ArrayList<>();
            tables.put(head.table(), new TableRowCodec.Sent(head.columns(), rows));
        }
        throw new IOException("the response was truncated");
    }
}
