package io.headgate.demo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.base.ErrorText;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The demo's load generator: a bounded number of keep-alive connections that together send a fixed number of requests
 * per second. A quarter use a sticky session and a quarter go through layer 4; half go to each site. Failed requests
 * are counted, not retried. The exception is layer 4, where a connection ends with its endpoint, so those clients
 * reconnect and retry once.
 */
final class DemoLoad implements DemoClients {
    static final int CONNECTIONS = 16;

    /** Of so many clients one has a session, and another one goes through layer 4. */
    private static final int GROUP = 4;

    private static final int ANSWER_TIMEOUT_MILLIS = 60_000;
    private static final int MAX_LINE_BYTES = 8 << 10;
    private static final int MAX_HEAD_LINES = 100;
    private static final int MAX_BODY_BYTES = 1 << 20;
    /** A client that is further behind than this does not catch up. */
    private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DemoCluster cluster;
    private final long periodNanos;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> clients = new ArrayList<>();

    private final ReentrantLock lock = new ReentrantLock();
    /** Guarded by {@link #lock}. */
    private DemoTally tally = new DemoTally();

    /**
     * Starts to send.
     *
     * @param resolvers of the clients. If there are more than connections, each connection uses several in turn.
     * @param requestsPerSecond of all clients together, {@code 1..}
     */
    DemoLoad(List<StubResolver> resolvers, DemoCluster cluster, int requestsPerSecond) {
        this.cluster = cluster;
        periodNanos = TimeUnit.SECONDS.toNanos(1) * CONNECTIONS / requestsPerSecond;
        for (int i = 0; i < CONNECTIONS; i++) {
            boolean isPassedOn = i % GROUP == 1 && cluster.east().hasLayer4();
            var client =
                    new Client(resolversOf(i, resolvers), isPassedOn, i % GROUP == 0, periodNanos * i / CONNECTIONS);
            clients.add(Thread.ofVirtual().name("demo-client-" + i).start(client));
        }
    }

    private static List<StubResolver> resolversOf(int connection, List<StubResolver> all) {
        return all.size() < CONNECTIONS
                ? List.of(all.get(connection / GROUP % all.size()))
                : all.subList(all.size() * connection / CONNECTIONS, all.size() * (connection + 1) / CONNECTIONS);
    }

    @Override
    public DemoTally take() {
        lock.lock();
        try {
            DemoTally taken = tally;
            tally = new DemoTally();
            return taken;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        stopped.countDown();
        boolean interrupted = false;
        for (Thread client : clients) {
            while (client.isAlive()) {
                try {
                    client.join();
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private record Answer(int status, String body, @Nullable String cookie) {}

    /** One connection. Confined to its thread. */
    private final class Client implements Runnable {
        private final List<StubResolver> resolvers;
        /** Whether the client uses the TCP listener, where the proxy cannot retry a request if its backend dies. */
        private final boolean isPassedOn;

        private final boolean session;
        private final long firstDelayNanos;
        private @Nullable InetSocketAddress connectedTo;
        private @Nullable Socket socket;
        private @Nullable InputStream in;
        private @Nullable String cookie;
        private String lastEndpoint = "";
        private int requests;

        /** The resolver of the current request. */
        private StubResolver resolver;

        Client(List<StubResolver> resolvers, boolean isPassedOn, boolean session, long firstDelayNanos) {
            this.resolvers = resolvers;
            resolver = resolvers.getFirst();
            this.isPassedOn = isPassedOn;
            this.session = session;
            this.firstDelayNanos = firstDelayNanos;
        }

        @Override
        public void run() {
            long dueNanos = System.nanoTime() + firstDelayNanos;
            try {
                while (!stopped.await(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    exchange();
                    dueNanos = Math.max(dueNanos + periodNanos, System.nanoTime() - MAX_LAG_NANOS);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                disconnect();
            }
        }

        private void exchange() {
            resolver = resolvers.get(Math.floorMod(requests++, resolvers.size()));
            long beginNanos = System.nanoTime();
            try {
                DemoCluster.Site site = cluster.siteOf(resolver.address())
                        .orElseThrow(() -> new IOException("DNS returned the address of no site"));
                Answer answer =
                        isPassedOn ? askAgainIfCutOff(site.socket(site.layer4())) : ask(site.socket(site.web()));
                if (answer.status() == 200) {
                    note(site, answer, System.nanoTime() - beginNanos);
                } else {
                    noteLoss("status " + answer.status() + " from " + site.name());
                }
            } catch (IOException e) {
                disconnect();
                noteLoss((isPassedOn ? "TCP" : "HTTP") + " listener: " + ErrorText.of(e));
            }
        }

        private Answer askAgainIfCutOff(InetSocketAddress door) throws IOException {
            boolean connected = socket != null;
            try {
                return ask(door);
            } catch (IOException e) {
                disconnect();
                if (!connected) {
                    throw e;
                }
                lock.lock();
                try {
                    tally.reconnected();
                } finally {
                    lock.unlock();
                }
                return ask(door);
            }
        }

        private Answer ask(InetSocketAddress door) throws IOException {
            if (!door.equals(connectedTo)) {
                disconnect();
            }
            Socket to = socket;
            InputStream from = in;
            if (to == null || from == null) {
                to = new Socket(door.getAddress(), door.getPort());
                socket = to;
                connectedTo = door;
                to.setTcpNoDelay(true);
                to.setSoTimeout(ANSWER_TIMEOUT_MILLIS);
                from = new BufferedInputStream(to.getInputStream());
                in = from;
            }
            String known = cookie;
            String request = "GET " + (session ? "/cart" : "/") + " HTTP/1.1\r\nHost: " + DemoSites.NAME + "\r\n"
                    + (known == null ? "" : "Cookie: " + known + "\r\n") + "\r\n";
            to.getOutputStream().write(request.getBytes(ISO_8859_1));
            return answer(from);
        }

        private Answer answer(InputStream from) throws IOException {
            String status = line(from);
            int length = 0;
            String newCookie = null;
            boolean last = false;
            for (int i = 0; i < MAX_HEAD_LINES; i++) {
                String field = line(from);
                if (field.isEmpty()) {
                    break;
                }
                int colon = Math.max(0, field.indexOf(':'));
                String value = field.substring(colon + 1).strip();
                if (field.regionMatches(true, 0, "content-length", 0, colon)) {
                    length = Integer.parseInt(value);
                } else if (field.regionMatches(true, 0, "set-cookie", 0, colon)) {
                    newCookie = value.split(";", 2)[0];
                } else if (field.regionMatches(true, 0, "connection", 0, colon)) {
                    last = value.equalsIgnoreCase("close");
                }
            }
            if (length > MAX_BODY_BYTES || !status.matches("HTTP/1\\.1 [0-9]{3}.*")) {
                throw new IOException(status + ", " + length + " bytes (expected: a small HTTP/1.1 response)");
            }
            byte[] body = from.readNBytes(length);
            if (last) {
                disconnect();
            }
            return new Answer(Integer.parseInt(status, 9, 12, 10), new String(body, ISO_8859_1), newCookie);
        }

        private static String line(InputStream from) throws IOException {
            var line = new StringBuilder();
            for (int next = from.read(); next != '\n'; next = from.read()) {
                if (next < 0 || line.length() > MAX_LINE_BYTES) {
                    throw new EOFException("after " + line.length() + " bytes (expected: the end of a line)");
                }
                line.append((char) next);
            }
            return line.toString().stripTrailing();
        }

        private void noteLoss(String cause) {
            lock.lock();
            try {
                tally.lost(resolver.network().site(), cause, System.nanoTime());
            } finally {
                lock.unlock();
            }
        }

        private void note(DemoCluster.Site site, Answer answer, long latencyNanos) {
            lock.lock();
            try {
                tally.routed(resolver.network().site(), site.name());
                String endpoint = answer.body().split(" ", 2)[0];
                tally.answered(endpoint, latencyNanos);
                if (session) {
                    if (!lastEndpoint.isEmpty() && !lastEndpoint.equals(endpoint)) {
                        tally.moved();
                    }
                    lastEndpoint = endpoint;
                    cookie = answer.cookie() == null ? cookie : answer.cookie();
                }
            } finally {
                lock.unlock();
            }
        }

        private void disconnect() {
            Socket open = socket;
            socket = null;
            in = null;
            if (open != null) {
                try {
                    open.close();
                } catch (IOException _) {
                    // It is gone either way.
                }
            }
        }
    }
}
