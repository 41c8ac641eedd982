package io.headgate.bench.store;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.store.EtcdWireMessages.KeyValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * A watch from an old revision, whose events must be exactly the acknowledged writes of a {@link LargeDataset}, in
 * order. Confined to one thread.
 */
final class WatchReplay implements GrpcClientCodec.Sink {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private final byte[] request;
    private final Iterator<KeyValue> expected;
    private long events;

    /** Watches the keys {@code from..to-1} from {@code firstRevision}, until the events of {@code lastRevision}. */
    WatchReplay(LargeDataset data, int from, int to, long firstRevision, long lastRevision) {
        var fromKey = ExpectedKeys.key(from);
        var toKey = ExpectedKeys.key(to);
        this.request = EtcdWireMessages.watch(fromKey, toKey, firstRevision);
        this.expected = data.history().subMap(firstRevision, true, lastRevision, true).entrySet().stream()
                .filter(write -> data.touches(write.getValue(), from, to))
                .flatMap(write -> data.entries(write.getValue(), write.getKey()).stream())
                .filter(entry ->
                        entry.key().compareTo(fromKey) >= 0 && entry.key().compareTo(toKey) < 0)
                .iterator();
    }

    /**
     * Runs the watches concurrently, on a connection each, and returns the number of verified events.
     *
     * @throws BenchFailure if an event is wrong or missing
     */
    static long run(int port, List<WatchReplay> watches) throws IOException {
        record Open(WatchReplay watch, GrpcConnection connection) {}
        try (var loop = new GrpcClientLoop()) {
            var open = new ArrayList<Open>();
            for (var watch : watches) {
                var connection = loop.connect(port, EtcdWireMessages.WATCH, watch);
                connection.send(watch.request, /* last= */ false);
                open.add(new Open(watch, connection));
            }
            long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
            while (!open.isEmpty()) {
                if (deadlineNanos - System.nanoTime() <= 0) {
                    throw new BenchFailure(
                            "watch: events are missing (expected: all within " + LIMIT.toSeconds() + " s)");
                }
                loop.turn(Duration.ofSeconds(1).toNanos());
                for (var each : List.copyOf(open)) {
                    if (each.watch().isComplete()) {
                        each.connection().close();
                        open.remove(each);
                    }
                }
            }
        }
        return watches.stream().mapToLong(watch -> watch.events).sum();
    }

    boolean isComplete() {
        return !expected.hasNext();
    }

    @Override
    public void message(int stream, byte[] message) {
        var response = EtcdWireMessages.parseWatch(message);
        if (response.canceled()) {
            ended(stream);
        }
        for (var event : response.events()) {
            if (isComplete()) {
                return;
            }
            var wanted = expected.next();
            if (!event.equals(wanted)) {
                throw new BenchFailure("watch: event for " + event.key() + " at revision " + event.modRevision()
                        + " (expected: " + wanted.key() + " at revision " + wanted.modRevision()
                        + ", with the value that was put)");
            }
            events++;
        }
    }

    @Override
    public void ended(int stream) {
        if (!isComplete()) {
            throw new BenchFailure("watch: ended by the server after " + events + " events (expected: more events)");
        }
    }
}
