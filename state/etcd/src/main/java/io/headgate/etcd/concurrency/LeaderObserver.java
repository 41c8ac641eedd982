package io.headgate.etcd.concurrency;

import io.headgate.store.Event;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Reply;
import io.headgate.store.Unavailable;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One Observe call: reports the head of a {@link KeyQueue} and each change of its value. A client that does not read
 * holds only a position in the history; if that is compacted, it continues with the current leader. Confined to the
 * call's event loop.
 */
public final class LeaderObserver {
    /** The client's stream. */
    public interface Sink {
        /** Returns whether the client can take a message. If not, {@link #poll} must be called once it can. */
        boolean isReady();

        void send(KeyValue leader, long revision);
    }

    private final CallStore store;
    private final KeyQueue queue;
    private final Sink sink;
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    /** On the leader's key, or on the whole queue while it is empty. Null during a read and after the end. */
    private @Nullable Watch watch;

    /** The modification revision of the last key that was sent. */
    private long sentRevision;

    public LeaderObserver(CallStore store, KeyQueue queue, Sink sink) {
        this.store = store;
        this.queue = queue;
        this.sink = sink;
    }

    /** Starts to report. The future completes with {@link #close}, or fails like those of {@link CallStore}. */
    public CompletableFuture<Void> start() {
        followHead(store.read(queue.head()));
        return end;
    }

    private void followHead(CompletableFuture<Reply> head) {
        var _ = head.whenComplete((reply, failure) -> {
            if (end.isDone()) {
                return;
            }
            if (failure != null) {
                end.completeExceptionally(failure);
            } else {
                follow(KeyQueue.first(reply.response()).orElse(null), reply.revision());
            }
        });
    }

    private void follow(@Nullable KeyValue leader, long revision) {
        if (leader != null && leader.modRevision() != sentRevision) {
            sentRevision = leader.modRevision();
            sink.send(leader, revision);
        }
        KeyRange keys = leader == null ? queue.range() : KeyRange.of(leader.key());
        watch = store.watch(WatchRequest.of(keys, revision + 1), this::poll);
        store.runSoon(this::poll);
    }

    /** Sends the next change, if there is one and the client can take it. */
    public void poll() {
        if (watch == null || !sink.isReady()) {
            return;
        }
        Watch.Polled polled;
        try {
            polled = store.poll(watch);
        } catch (Unavailable failure) {
            closeWatch();
            end.completeExceptionally(failure);
            return;
        }
        if (polled == null) {
            return;
        }
        if (polled instanceof Watch.Polled.Events none && none.events().isEmpty()) {
            if (none.more()) {
                store.runSoon(this::poll);
            }
            return;
        }
        closeWatch();
        if (polled instanceof Watch.Polled.Events some && some.events().getFirst() instanceof Event.Put put) {
            follow(put.current(), put.current().modRevision());
        } else {
            followHead(store.readLocally(queue.head()));
        }
    }

    public void close() {
        closeWatch();
        end.complete(null);
    }

    private void closeWatch() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }
}
