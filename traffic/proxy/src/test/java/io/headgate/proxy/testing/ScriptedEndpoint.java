package io.headgate.proxy.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ServerSocketFactory;

/**
 * An endpoint that writes scripted bytes to its sockets and records the requests that it receives. Each connection has
 * its own virtual thread, which runs the script once; the connection is closed when the script returns.
 */
public final class ScriptedEndpoint implements AutoCloseable {
    /** What the endpoint does with one connection. An {@link IOException} or interrupt ends it like a return. */
    @FunctionalInterface
    public interface Script {
        void serve(ScriptedEndpoint self, RawHttp1Connection wire) throws IOException, InterruptedException;
    }

    private final ServerSocket server;
    private final LoopbackAcceptor acceptor;
    private final Script script;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();
    private final List<RawHttp1Connection.Message> requests = Collections.synchronizedList(new ArrayList<>());
    private final BlockingQueue<RawHttp1Connection.Message> arrivals = new LinkedBlockingQueue<>();

    public ScriptedEndpoint(Script script) throws IOException {
        this(ServerSocketFactory.getDefault(), 0, script);
    }

    /**
     * @param sockets plain or TLS
     * @param port 0 for any
     */
    public ScriptedEndpoint(ServerSocketFactory sockets, int port, Script script) throws IOException {
        this.script = script;
        server = sockets.createServerSocket(port, 1024, InetAddress.getLoopbackAddress());
        acceptor = new LoopbackAcceptor(server, this::accept);
    }

    /** Answers every request on kept-alive connections with 200 and that text. */
    public static ScriptedEndpoint saying(String body) throws IOException {
        return answering(_ -> ok(body));
    }

    /** Answers every request on kept-alive connections. */
    public static ScriptedEndpoint answering(Function<RawHttp1Connection.Message, String> answer) throws IOException {
        return new ScriptedEndpoint(answers(answer));
    }

    /** Answers every request head with itself. */
    public static ScriptedEndpoint echoingHeads() throws IOException {
        return answering(request -> ok(request.head()));
    }

    public static Script answers(Function<RawHttp1Connection.Message, String> answer) {
        return (self, wire) -> {
            while (true) {
                wire.send(answer.apply(self.receive(wire)));
            }
        };
    }

    public static String ok(String body) {
        return "HTTP/1.1 200 OK\r\ncontent-length: " + body.length() + "\r\n\r\n" + body;
    }

    private void accept(Socket socket) {
        open.add(socket);
        accepted.incrementAndGet();
        Thread.ofVirtual().name("endpoint connection").start(() -> serve(socket));
    }

    private void serve(Socket socket) {
        try (socket) {
            script.serve(this, new RawHttp1Connection(socket));
        } catch (IOException | InterruptedException _) {
            // The proxy has ended the connection, or the script did.
        } finally {
            open.remove(socket);
        }
    }

    /** Reads one whole request and remembers it. */
    public RawHttp1Connection.Message receive(RawHttp1Connection wire) throws IOException {
        return remember(wire.read());
    }

    /** Reads the head of a request and remembers it. */
    public String receiveHead(RawHttp1Connection wire) throws IOException {
        return remember(new RawHttp1Connection.Message(wire.readHead(), "")).head();
    }

    /** Remembers something else that a script has seen, as a message without a head. */
    public void arrived(String what) {
        remember(new RawHttp1Connection.Message("", what));
    }

    private RawHttp1Connection.Message remember(RawHttp1Connection.Message request) {
        requests.add(request);
        arrivals.add(request);
        return request;
    }

    /** Every request so far, oldest first. */
    public List<RawHttp1Connection.Message> requests() {
        synchronized (requests) {
            return List.copyOf(requests);
        }
    }

    /** Waits for the next request that nobody has waited for. */
    public RawHttp1Connection.Message awaitRequest() throws InterruptedException {
        RawHttp1Connection.Message arrived = arrivals.poll(20, TimeUnit.SECONDS);
        if (arrived == null) {
            throw new AssertionError("no request within 20 s");
        }
        return arrived;
    }

    /** Connections accepted so far. */
    public int accepted() {
        return accepted.get();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    /** Stops listening and cuts every connection. */
    @Override
    public void close() {
        try {
            acceptor.close();
            for (Socket socket : open) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
