package io.headgate.systables;

import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Transaction;
import io.headgate.store.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A read-only view of a store at a past revision. */
record StoreAtRevision(Store store, long revision) implements Store {
    @Override
    public Optional<KeyValue> get(Bytes key) {
        return store.getAt(revision, key);
    }

    @Override
    public List<KeyValue> range(KeyRange range, int limit) {
        return store.rangeAt(revision, range, limit);
    }

    @Override
    public List<KeyValue> rangeAt(long other, KeyRange range, int limit) {
        return store.rangeAt(other, range, limit);
    }

    @Override
    public long modRevisionAt(long other, Bytes key) {
        return store.modRevisionAt(other, key);
    }

    @Override
    public Optional<Boolean> isUnchanged(List<KeyRange> ranges, long since, long through) {
        return store.isUnchanged(ranges, since, through);
    }

    @Override
    public LockReply lock(LockCall call) {
        return store.lock(call);
    }

    private static UnsupportedOperationException past() {
        return new UnsupportedOperationException("a past revision of the store is read-only");
    }

    @Override
    public Transaction begin(IsolationLevel level) {
        throw past();
    }

    @Override
    public <T> T run(IsolationLevel level, Function<Transaction, T> body) {
        throw past();
    }

    @Override
    public long put(Bytes key, Bytes value, long lease) {
        throw past();
    }

    @Override
    public long delete(KeyRange range) {
        throw past();
    }

    @Override
    public Subscription watch(WatchRequest request) {
        throw past();
    }

    @Override
    public LeaseHold lease(Duration ttl) {
        throw past();
    }

    @Override
    public void compact(long other) {
        throw past();
    }

    /** Does nothing: this view does not own the underlying store. */
    @Override
    public void close() {}
}
