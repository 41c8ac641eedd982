package io.headgate.node.tables;

import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreMember;
import io.headgate.node.config.EmbeddedMember;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import io.headgate.store.WatchRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node's store client, which connects on first use so that the node can serve while the store is unavailable.
 *
 * <p>A node that is a member itself asks by a call, since what the member has is in this very heap. A query over many
 * rows would otherwise have each of them written down as a message and read again. While the member is not here,
 * because it has ended or another process of this node has it, it is asked over the network, too. A transaction stays
 * where it was begun. Any thread.
 */
final class LazyStore implements Store {
    private final @Nullable EmbeddedMember member;
    private final StoreConnectionSettings access;
    private final Duration patience;

    // Guarded by this.
    /** Null before the member was asked. */
    private @Nullable Near near;

    /** Null before it was needed. */
    private @Nullable Store far;

    /** A member, and the store that it is. */
    private record Near(StoreMember member, MemberStore store) {}

    /**
     * @param member null: the node keeps no store, or goes to another one
     * @param access where members serve clients
     */
    LazyStore(@Nullable EmbeddedMember member, StoreConnectionSettings access, Duration patience) {
        this.member = member;
        this.access = access;
        this.patience = patience;
    }

    private synchronized Store now() {
        StoreMember running = member == null ? null : member.running();
        if (running == null) {
            return connected();
        }
        Near last = near;
        if (last == null || last.member != running) {
            last = new Near(running, new MemberStore(running.member(), patience));
            near = last;
        }
        return last.store;
    }

    private synchronized Store connected() {
        Store open = far;
        if (open == null) {
            try {
                open = access.connect(patience);
            } catch (IOException e) {
                throw new Unavailable(
                        Unavailable.Reason.STOPPED, /* definite= */ true, String.valueOf(e.getMessage()), e);
            }
            far = open;
        }
        return open;
    }

    @Override
    public Transaction begin(IsolationLevel level) {
        return now().begin(level);
    }

    @Override
    public <T> T run(IsolationLevel level, Function<Transaction, T> body) {
        return now().run(level, body);
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
        return now().get(key);
    }

    @Override
    public List<KeyValue> range(KeyRange range, int limit) {
        return now().range(range, limit);
    }

    @Override
    public List<KeyValue> rangeAt(long revision, KeyRange range, int limit) {
        return now().rangeAt(revision, range, limit);
    }

    @Override
    public List<KeyValue> lastAt(long revision, KeyRange range, int limit) {
        return now().lastAt(revision, range, limit);
    }

    @Override
    public long put(Bytes key, Bytes value, long lease) {
        return now().put(key, value, lease);
    }

    @Override
    public long delete(KeyRange range) {
        return now().delete(range);
    }

    @Override
    public Subscription watch(WatchRequest request) {
        return now().watch(request);
    }

    @Override
    public LeaseHold lease(Duration ttl) {
        return now().lease(ttl);
    }

    @Override
    public void compact(long revision) {
        now().compact(revision);
    }

    @Override
    public synchronized void close() {
        if (near != null) {
            near.store.close();
        }
        if (far != null) {
            far.close();
        }
    }
}
