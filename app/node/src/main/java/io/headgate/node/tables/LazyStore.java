package io.headgate.node.tables;

import io.headgate.base.ErrorText;
import io.headgate.component.config.EmbeddedMember;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreMember;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.KeyValueBatch;
import io.headgate.store.LeaseHold;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import io.headgate.store.WatchRequest;
import io.headgate.store.auth.AccessRights;
import io.headgate.store.auth.AuthPrincipal;
import io.headgate.store.auth.PermittedKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node's store client, which connects on first use so that the node can serve while the store is unavailable.
 *
 * <p>A node that is a member calls that member in process, which saves encoding every row of a query. It uses the
 * network while the member has stopped or runs in another process of this node. It also does so for requests that its
 * user's permissions do not cover, because calls in process are not checked. A transaction stays where it began.
 * Thread-safe.
 */
final class LazyStore implements Store {
    /** Contains all keys that SQL writes, or reads in a transaction. */
    private static final KeyRange HEADGATE_KEYS = KeyRange.prefix(Bytes.of("/headgate/"));

    private final @Nullable EmbeddedMember member;
    private final StoreAddress client;
    private final Duration timeout;

    /** The node as its member would identify it over the network. */
    private final AuthPrincipal principal;

    // Guarded by this.
    /** Null before the member was asked. */
    private @Nullable Near local;

    /** Null before it was needed. */
    private @Nullable Store remote;

    /** A member, and the store that it is. */
    private record Near(StoreMember member, MemberStore store) {}

    /**
     * @param member null: the node keeps no store, or goes to another one
     * @param access identifies the node's user
     */
    LazyStore(@Nullable EmbeddedMember member, StoreConnectionSettings access, StoreAddress client, Duration timeout) {
        this.member = member;
        this.client = client;
        this.timeout = timeout;
        this.principal = member == null ? AuthPrincipal.ANONYMOUS : access.localPrincipal();
    }

    private boolean isPermitted(StoreMember running, KeyRange read) {
        AccessRights rights = running.member().keyspace().auth().rightsOf(principal);
        return rights.isRoot() || (covers(rights.writable(), HEADGATE_KEYS) && covers(rights.readable(), read));
    }

    private static boolean covers(PermittedKeys keys, KeyRange range) {
        Bytes to = range.to();
        return keys.covers(range.from().toArray(), to == null ? null : to.toArray());
    }

    /** Returns the store for a request that reads {@code read}, and may write {@link #HEADGATE_KEYS}. */
    private synchronized Store store(KeyRange read) {
        StoreMember running = member == null ? null : member.running();
        if (running == null || !isPermitted(running, read)) {
            return connected();
        }
        Near last = local;
        if (last == null || last.member != running) {
            last = new Near(running, new MemberStore(running.member(), timeout));
            local = last;
        }
        return last.store;
    }

    private synchronized Store connected() {
        Store open = remote;
        if (open == null) {
            try {
                open = client.connect(timeout);
            } catch (IOException e) {
                throw new Unavailable(Unavailable.Reason.STOPPED, /* definite= */ true, ErrorText.of(e), e);
            }
            remote = open;
        }
        return open;
    }

    @Override
    public Transaction begin(IsolationLevel level) {
        return store(HEADGATE_KEYS).begin(level);
    }

    @Override
    public <T> T run(IsolationLevel level, Function<Transaction, T> body) {
        return store(HEADGATE_KEYS).run(level, body);
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
        return store(KeyRange.of(key)).get(key);
    }

    @Override
    public List<KeyValue> range(KeyRange range, int limit) {
        return store(range).range(range, limit);
    }

    @Override
    public List<KeyValue> rangeAt(long revision, KeyRange range, int limit) {
        return store(range).rangeAt(revision, range, limit);
    }

    @Override
    public List<KeyValue> lastAt(long revision, KeyRange range, int limit) {
        return store(range).lastAt(revision, range, limit);
    }

    @Override
    public void readAt(long revision, KeyRange range, int limit, boolean isDescending, KeyValueBatch batch) {
        store(range).readAt(revision, range, limit, isDescending, batch);
    }

    @Override
    public long modRevisionAt(long revision, Bytes key) {
        return store(KeyRange.of(key)).modRevisionAt(revision, key);
    }

    @Override
    public Optional<Boolean> isUnchanged(List<KeyRange> ranges, long since, long through) {
        return store(HEADGATE_KEYS).isUnchanged(ranges, since, through);
    }

    @Override
    public LockReply lock(LockCall call) {
        return store(HEADGATE_KEYS).lock(call);
    }

    @Override
    public long put(Bytes key, Bytes value, long lease) {
        return store(HEADGATE_KEYS).put(key, value, lease);
    }

    @Override
    public long delete(KeyRange range) {
        return store(HEADGATE_KEYS).delete(range);
    }

    @Override
    public Subscription watch(WatchRequest request) {
        return store(request.range()).watch(request);
    }

    @Override
    public LeaseHold lease(Duration ttl) {
        return store(HEADGATE_KEYS).lease(ttl);
    }

    @Override
    public int maxCommitWrites() {
        return store(HEADGATE_KEYS).maxCommitWrites();
    }

    @Override
    public void compact(long revision) {
        store(HEADGATE_KEYS).compact(revision);
    }

    @Override
    public synchronized void close() {
        if (local != null) {
            local.store.close();
        }
        if (remote != null) {
            remote.close();
        }
    }
}
