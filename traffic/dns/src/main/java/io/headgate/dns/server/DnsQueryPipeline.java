package io.headgate.dns.server;

import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.OutgoingQuery;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends many queries to a name server that is in production, without overloading it. Blocking; confined to one thread.
 *
 * <p>The queries are pipelined on one TCP connection (RFC 7766), to which response rate limiting does not apply. A
 * server can still limit them. If it closes the connection or stops responding, the pipeline reconnects and keeps fewer
 * queries in flight. If it responds with REFUSED or SERVFAIL and relents after a pause, the pipeline halves its rate.
 */
public final class DnsQueryPipeline implements AutoCloseable {
    private static final int MAX_IN_FLIGHT = 32;

    /** Pauses double after each failure without a response, so a block of about 60 pauses is outlasted. */
    private static final int MAX_FAILURES = 7;

    /** An error that remains after this many pauses is the server's answer. */
    private static final int FRUITLESS_RETRIES = 2;

    private static final int SERVFAIL = 2;
    private static final int REFUSED = 5;

    private final DnsClient client;
    private final InetSocketAddress server;
    private final long minIntervalNanos;
    private final Duration pause;

    private @Nullable DnsStream stream;
    private long intervalNanos;
    private long nextSendNanos = System.nanoTime();
    private int window = MAX_IN_FLIGHT;
    private int nextId = DnsClient.nextId();
    private boolean hasResponded;

    /** @param pause the shortest wait after a sign of rate limiting, such as a second */
    public DnsQueryPipeline(DnsClient client, InetSocketAddress server, int queriesPerSecond, Duration pause) {
        this.client = client;
        this.server = server;
        this.pause = pause;
        minIntervalNanos = 1_000_000_000L / queriesPerSecond;
        intervalNanos = minIntervalNanos;
    }

    /** Returns the response to each query, in the same order. */
    public List<DnsMessage> ask(List<OutgoingQuery> queries) throws IOException {
        List<DnsMessage> responses = exchange(queries);
        List<Integer> denied = denied(responses);
        if (denied.isEmpty() && queries.size() > MAX_IN_FLIGHT) {
            intervalNanos = Math.max(minIntervalNanos, intervalNanos - intervalNanos / 8);
            window = Math.min(MAX_IN_FLIGHT, window + 1);
        }
        int fruitless = 0;
        while (!denied.isEmpty() && fruitless < FRUITLESS_RETRIES) {
            sleep(pause);
            List<DnsMessage> retried =
                    exchange(denied.stream().map(queries::get).toList());
            for (int i = 0; i < retried.size(); i++) {
                responses.set(denied.get(i), retried.get(i));
            }
            List<Integer> left = denied(responses);
            if (left.size() < denied.size()) {
                fruitless = 0;
                intervalNanos = Math.max(minIntervalNanos, Math.min(2 * intervalNanos, pause.toNanos() / 10));
            } else {
                fruitless++;
            }
            denied = left;
        }
        return Collections.unmodifiableList(responses);
    }

    private static List<Integer> denied(List<DnsMessage> responses) {
        return IntStream.range(0, responses.size())
                .filter(i ->
                        responses.get(i).rcode() == REFUSED || responses.get(i).rcode() == SERVFAIL)
                .boxed()
                .toList();
    }

    /** A query that awaits its response, and its position among the caller's. */
    private record Sent(int index, DnsMessage request) {}

    private List<DnsMessage> exchange(List<OutgoingQuery> queries) throws IOException {
        var responses = new TreeMap<Integer, DnsMessage>();
        Deque<Integer> waiting = new ArrayDeque<>();
        IntStream.range(0, queries.size()).forEach(waiting::add);
        SequencedMap<Integer, Sent> inFlight = new LinkedHashMap<>();
        int failures = 0;
        while (responses.size() < queries.size()) {
            if (inFlight.isEmpty()) {
                sleep(Duration.ofNanos(nextSendNanos - System.nanoTime()));
            }
            try {
                boolean isDue = inFlight.isEmpty() || nextSendNanos - System.nanoTime() <= 0;
                if (isDue && !waiting.isEmpty() && inFlight.size() < window) {
                    int index = waiting.removeFirst();
                    nextId = (nextId + 1) & 0xFFFF;
                    byte[] request = queries.get(index).toWire(nextId);
                    inFlight.put(nextId, new Sent(index, DnsMessage.parse(request, request.length)));
                    send(request);
                    continue;
                }
                byte[] wire = connected().receive();
                DnsMessage response = DnsMessage.parse(wire, wire.length);
                Sent sent = inFlight.get(response.id());
                if (sent == null || !DnsClient.isResponseTo(sent.request, response)) {
                    throw new ProtocolException("the server sent a response to another query");
                }
                inFlight.remove(response.id());
                responses.put(sent.index, response);
                hasResponded = true;
                failures = 0;
            } catch (IOException e) {
                inFlight.sequencedValues().reversed().forEach(sent -> waiting.addFirst(sent.index));
                inFlight.clear();
                recover(e, ++failures);
            }
        }
        return new ArrayList<>(responses.values());
    }

    private void send(byte[] request) throws IOException {
        // A sleep takes longer than asked, so a few queries may catch up on it.
        long earliestNanos = System.nanoTime() - MAX_IN_FLIGHT * intervalNanos;
        nextSendNanos = (nextSendNanos - earliestNanos < 0 ? earliestNanos : nextSendNanos) + intervalNanos;
        connected().send(request);
    }

    private DnsStream connected() throws IOException {
        if (stream == null) {
            stream = client.connect(server);
        }
        return stream;
    }

    /** The first failure costs no pause, because servers close a connection after some time or number of queries. */
    private void recover(IOException failure, int failures) throws IOException {
        close();
        if (failures > (hasResponded ? MAX_FAILURES : 1)) {
            throw failure;
        }
        window = failures > 1 || !hasResponded ? 1 : Math.max(1, window / 2);
        if (failures > 1) {
            sleep(pause.multipliedBy(1L << (failures - 2)));
        }
    }

    private static void sleep(Duration duration) throws InterruptedIOException {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    public void close() throws IOException {
        DnsStream open = stream;
        stream = null;
        if (open != null) {
            open.close();
        }
    }
}
