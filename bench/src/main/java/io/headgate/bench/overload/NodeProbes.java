package io.headgate.bench.overload;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Queries Headgate's name server, {@code /ready} and {@code /metrics} once per second each, on threads of their own.
 * Thread-safe.
 */
final class NodeProbes implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 1000 * SteadyClient.TIMEOUT_SECONDS;

    /** A query for the A record of {@code www.example.com}. */
    private static final byte[] DNS_QUERY =
            HexFormat.of().parseHex("12340000000100000000000003777777076578616d706c6503636f6d0000010001");

    private final OverloadSite site;
    private final long startNanos = System.nanoTime();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService requests = Executors.newCachedThreadPool();
    private final AtomicReference<RequestTally> dns = new AtomicReference<>(RequestTally.NONE);
    private final AtomicReference<RequestTally> ready = new AtomicReference<>(RequestTally.NONE);

    /** Written by the thread of the last scrape that ended. */
    private volatile MemoryMetrics metrics = MemoryMetrics.NONE;

    @FunctionalInterface
    private interface Probe {
        void run() throws IOException;
    }

    NodeProbes(OverloadSite site) {
        this.site = site;
    }

    void start() {
        timer.scheduleAtFixedRate(
                () -> {
                    requests.execute(() -> count(dns, this::queryDns));
                    requests.execute(() -> count(ready, () -> get(site, "/ready")));
                    requests.execute(() -> metrics = scrape(site));
                },
                0,
                1,
                TimeUnit.SECONDS);
    }

    private void count(AtomicReference<RequestTally> tally, Probe probe) {
        int second = (int) TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        try {
            probe.run();
            tally.updateAndGet(RequestTally::withSuccess);
        } catch (IOException e) {
            String cause =
                    Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName());
            tally.updateAndGet(before -> before.withFailure(cause, second));
        }
    }

    private void queryDns() throws IOException {
        try (var socket = new DatagramSocket(0, OverloadSite.LOOPBACK)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(OverloadSite.LOOPBACK, site.dnsPort());
            socket.send(new DatagramPacket(DNS_QUERY, DNS_QUERY.length));
            var response = new byte[512];
            socket.receive(new DatagramPacket(response, response.length));
            int code = response[3] & 0xf;
            int answers = response[7];
            if (code != 0 || answers != 1) {
                throw new IOException("response code " + code + " with " + answers + " answers");
            }
        }
    }

    static MemoryMetrics scrape(OverloadSite site) {
        try {
            return MemoryMetrics.parse(get(site, "/metrics"));
        } catch (IOException _) {
            return MemoryMetrics.NONE;
        }
    }

    /** Uses a new connection, so that none remains among the subject's descriptors. */
    private static String get(OverloadSite site, String path) throws IOException {
        var connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + site.adminPort() + path)
                .toURL()
                .openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setRequestProperty("Connection", "close");
        try {
            if (connection.getResponseCode() != 200) {
                throw new IOException("status " + connection.getResponseCode());
            }
            return new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            connection.disconnect();
        }
    }

    RequestTally dns() {
        return Objects.requireNonNull(dns.get());
    }

    RequestTally ready() {
        return Objects.requireNonNull(ready.get());
    }

    MemoryMetrics metrics() {
        return metrics;
    }

    /** Waits for the probes in flight. */
    void stop() {
        timer.close();
        requests.close();
    }

    @Override
    public void close() {
        stop();
    }
}
