package io.headgate.systables.tail;

import io.headgate.proxy.trace.RequestTrace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * The requests that one node keeps for one viewer between two polls. Thread-safe and lock-free once a kind of request
 * has been seen: when there is no room, an event loop only reads shared state and adds to a striped counter.
 */
final class TailCapture {
    /** An endpoint can return hundreds of statuses. Further kinds share one queue per status class. */
    private static final int MAX_KINDS = 100;

    /** A kind may keep this many requests even if the others have taken all the room. */
    private static final int RESERVED_PER_KIND = 4;

    private static final class Kind {
        final Queue<RequestTrace> requests = new ConcurrentLinkedQueue<>();
        final AtomicInteger size = new AtomicInteger();
    }

    /** @param matched the number of requests from which {@code requests} were chosen */
    record Drained(List<RequestTrace> requests, long matched) {}

    private final TailFilter filter;
    private final Map<Integer, Kind> kinds = new ConcurrentHashMap<>();
    private final AtomicInteger size = new AtomicInteger();
    private final LongAdder skipped = new LongAdder();

    TailCapture(TailFilter filter) {
        this.filter = filter;
    }

    TailFilter filter() {
        return filter;
    }

    /** Keeps or counts a request if it matches. Racing event loops may exceed a bound by one request each. */
    void offer(RequestTrace request) {
        if (!filter.matches(request)) {
            return;
        }
        Kind kind = kindOf(request);
        int ofKind = kind.size.get();
        if (ofKind < RESERVED_PER_KIND
                || (ofKind < TailLimits.POLL_REQUESTS && size.get() < 2 * TailLimits.POLL_REQUESTS)) {
            kind.requests.add(request);
            kind.size.incrementAndGet();
            size.incrementAndGet();
        } else {
            skipped.increment();
        }
    }

    private Kind kindOf(RequestTrace request) {
        int number = FairSample.kind(request.status(), request.durationNanos() / 1e6);
        Kind kind = kinds.get(number);
        if (kind == null && kinds.size() >= MAX_KINDS) {
            number = -1 - request.status() / 100;
            kind = kinds.get(number);
        }
        return kind == null ? kinds.computeIfAbsent(number, _ -> new Kind()) : kind;
    }

    /** Removes all requests, and returns a fair sample of them. */
    Drained drain(int limit) {
        List<List<RequestTrace>> groups = new ArrayList<>();
        long matched = skipped.sumThenReset();
        for (Kind kind : kinds.values()) {
            int count = kind.size.getAndSet(0);
            size.addAndGet(-count);
            matched += count;
            groups.add(Stream.generate(kind.requests::remove).limit(count).toList());
        }
        return new Drained(FairSample.inTurns(groups, limit), matched);
    }
}
