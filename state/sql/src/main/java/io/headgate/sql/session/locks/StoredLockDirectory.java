package io.headgate.sql.session.locks;

import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.Store;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Claims in the store, attached to a lease of the session. A key is the prefix, one byte for the namespace, the lock's
 * eight bytes and the owner's eight bytes. A value is one byte each for the held and the awaited mode, and the four
 * bytes of the process id.
 */
final class StoredLockDirectory implements LockDirectory {
    private static final byte[] PREFIX = "/headgate/sql/l/".getBytes(StandardCharsets.US_ASCII);
    private static final int LOCK_BYTES = PREFIX.length + 1 + Long.BYTES;

    /** How long the locks of a dead node remain. It outlasts an election in the store. */
    private static final Duration LEASE_TTL = Duration.ofSeconds(10);

    private final Store store;

    /** Null until the first claim. */
    private @Nullable LeaseHold lease;

    StoredLockDirectory(Store store) {
        this.store = store;
    }

    @Override
    public boolean tryPublish(LockClaim claim) {
        long leaseId = leaseId();
        KeyRange range = KeyRange.prefix(Bytes.wrap(Arrays.copyOf(key(claim).toArray(), LOCK_BYTES)));
        try {
            return store.run(IsolationLevel.STRICT, transaction -> {
                boolean isFree = transaction.range(range).stream()
                        .noneMatch(other -> decode(other).blocks(claim, claim.held()));
                if (isFree) {
                    transaction.put(key(claim), value(claim), leaseId);
                }
                return isFree;
            });
        } catch (AbortedException _) {
            return false;
        }
    }

    @Override
    public void replace(LockClaim claim) {
        if (claim.isEmpty()) {
            store.delete(KeyRange.of(key(claim)));
        } else {
            store.put(key(claim), value(claim), leaseId());
        }
    }

    @Override
    public List<LockClaim> claims() {
        return store.range(KeyRange.prefix(Bytes.wrap(PREFIX)), 0).stream()
                .map(StoredLockDirectory::decode)
                .toList();
    }

    @Override
    public boolean isIntact() {
        return lease == null || lease.isHeld();
    }

    @Override
    public void withdrawAll() {
        LeaseHold ending = lease;
        lease = null;
        if (ending != null) {
            ending.close();
        }
    }

    private long leaseId() {
        if (lease == null) {
            lease = store.lease(LEASE_TTL);
        }
        return lease.id();
    }

    private static Bytes key(LockClaim claim) {
        return Bytes.wrap(ByteBuffer.allocate(LOCK_BYTES + Long.BYTES)
                .put(PREFIX)
                .put((byte) (claim.key().isPair() ? 2 : 1))
                .putLong(claim.key().value())
                .putLong(claim.owner())
                .array());
    }

    @SuppressWarnings("EnumOrdinal") // The order of the modes is part of the format.
    private static Bytes value(LockClaim claim) {
        return Bytes.wrap(ByteBuffer.allocate(2 + Integer.BYTES)
                .put((byte) claim.held().ordinal())
                .put((byte) claim.awaited().ordinal())
                .putInt(claim.processId())
                .array());
    }

    @SuppressWarnings("EnumOrdinal") // The order of the modes is part of the format.
    private static LockClaim decode(KeyValue stored) {
        ByteBuffer key = ByteBuffer.wrap(stored.key().toArray()).position(PREFIX.length);
        boolean isPair = key.get() == 2;
        ByteBuffer value = ByteBuffer.wrap(stored.value().toArray());
        LockClaim.Mode held = LockClaim.Mode.values()[value.get()];
        LockClaim.Mode awaited = LockClaim.Mode.values()[value.get()];
        return new LockClaim(new AdvisoryKey(key.getLong(), isPair), key.getLong(), value.getInt(), held, awaited);
    }
}
