package io.headgate.store;

import io.headgate.store.auth.AuthPrincipal;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A single in-memory store member without durability, for tests and tools. Commands are applied one at a time on the
 * submitting thread, so returned futures are already complete. A background thread expires leases until the member is
 * closed.
 */
public final class EphemeralMember implements Member, AutoCloseable {
    private static final long ID = 1;

    /** Leases revoked at once: etcd's number for half a second. */
    private static final int REVOKED_AT_ONCE = 1_000;

    /** How often leases are looked at when none is known. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The compacted changes that are freed with each command. */
    private static final int TIDIED_PER_COMMAND = 1_000;

    private final Keyspace keyspace;
    private final LeaseClock clock;
    private final LogClock logClock;
    private final Thread expiry;

    /** Guarded by this. */
    private boolean isClosed;

    /** Guarded by this. */
    private boolean isCutOff;

    /** Guarded by this. */
    private boolean isLeaderless;

    /** Guarded by this. */
    private LockService locks = new LockService(System::nanoTime);

    /** A member with an empty store. */
    public EphemeralMember() {
        this(new Keyspace());
    }

    /** A member that begins with this store, which is its own from now on. */
    public EphemeralMember(Keyspace keyspace) {
        this.keyspace = keyspace;
        clock = LeaseClock.over(keyspace, System.nanoTime());
        logClock = LogClock.over(keyspace, System.nanoTime());
        expiry = Thread.ofVirtual().name("ephemeral-leases").start(this::expireLeases);
    }

    @Override
    public Keyspace keyspace() {
        return keyspace;
    }

    @Override
    public synchronized CompletableFuture<Reply> submit(Command command) {
        if (isClosed) {
            return stopped();
        }
        if (isCutOff) {
            return new CompletableFuture<>();
        }
        Reply reply = keyspace.apply(keyspace.slot() + 1, logClock.millis(System.nanoTime()), command);
        keyspace.tidy(TIDIED_PER_COMMAND);
        switch (reply.response()) {
            case Response.LeaseGranted(var id, var ttlSeconds, var _) -> {
                clock.granted(id, ttlSeconds, System.nanoTime());
                notifyAll();
            }
            case Response.LeaseRevoked _
            when command.withoutPrincipal() instanceof Command.RevokeLease(var id) -> clock.revoked(id);
            default -> {}
        }
        return CompletableFuture.completedFuture(reply);
    }

    private static <T> CompletableFuture<T> stopped() {
        return CompletableFuture.failedFuture(
                Unavailable.answer(Unavailable.Reason.STOPPED, /* definite= */ true, "the member has been closed"));
    }

    private synchronized void expireLeases() {
        try {
            while (!isClosed && !isCutOff) {
                for (long lease : clock.expired(System.nanoTime(), REVOKED_AT_ONCE)) {
                    submitAs(AuthPrincipal.TRUSTED, new Command.RevokeLease(lease))
                            .join();
                }
                OptionalLong next = clock.nextNanos();
                long waitNanos = next.isPresent() ? next.getAsLong() - System.nanoTime() : IDLE_NANOS;
                TimeUnit.NANOSECONDS.timedWait(this, Math.max(waitNanos, 1));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized CompletableFuture<Long> readIndex() {
        if (isCutOff && !isClosed) {
            return new CompletableFuture<>();
        }
        return isClosed ? stopped() : CompletableFuture.completedFuture(keyspace.revision());
    }

    @Override
    public synchronized CompletableFuture<Long> keepAlive(long lease) {
        return CompletableFuture.completedFuture(clock.renew(lease, System.nanoTime()));
    }

    @Override
    public synchronized CompletableFuture<Long> timeToLive(long lease) {
        return CompletableFuture.completedFuture(clock.timeToLive(lease, System.nanoTime()));
    }

    @Override
    public CompletableFuture<LockReply> lock(LockCall call) {
        LockService current;
        synchronized (this) {
            if (isClosed || isCutOff) {
                return isClosed ? stopped() : new CompletableFuture<>();
            }
            current = locks;
        }
        return current.callAsync(call);
    }

    @Override
    public synchronized LockTable.Usage lockUsage() {
        return locks.usage();
    }

    @Override
    public List<MemberInfo> members() {
        return List.of(new MemberInfo(ID, "ephemeral", List.of(), List.of(), /* learner= */ false));
    }

    @Override
    public CompletableFuture<List<MemberInfo>> change(MembershipChange change) {
        throw new UnsupportedOperationException("an in-memory member does not support membership changes");
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long to) {
        throw new UnsupportedOperationException("an in-memory member does not support membership changes");
    }

    @Override
    public MemberStatus status() {
        long slot = keyspace.slot();
        return new MemberStatus(
                /* clusterId= */ 1,
                ID,
                /* learner= */ false,
                leader(),
                round(),
                slot,
                slot,
                keyspace.revision(),
                keyspace.storeBytes(),
                keyspace.liveBytes(),
                /* quotaBytes= */ 0,
                Runtime.getRuntime().maxMemory(),
                /* heapLiveBytes= */ 0,
                keyspace.alarms(),
                new FormatStatus(0, 0, /* isHeld= */ false, List.of()),
                List.of());
    }

    @Override
    public synchronized long leader() {
        return isLeaderless ? 0 : ID;
    }

    @Override
    public long round() {
        return 1;
    }

    @Override
    public synchronized CompletableFuture<BackupWriter> backup() {
        return CompletableFuture.completedFuture(new BackupWriter(keyspace.snapshot(), status().clusterId()));
    }

    @Override
    public CompletableFuture<Void> checkpoint() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * From now on it answers nothing that a member which is cut off from its cluster cannot: no command, and no read
     * index.
     */
    public synchronized void cutOff() {
        isCutOff = true;
    }

    /** From now on it knows no leader. */
    public synchronized void loseLeader() {
        isLeaderless = true;
    }

    /** Replaces the lock table with an empty one, as a change of leader does. */
    public void loseLocks() {
        LockService lost;
        synchronized (this) {
            lost = locks;
            locks = new LockService(System::nanoTime);
        }
        lost.drop();
    }

    /** Stops it; what is submitted or asked of the log afterwards is refused. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        loseLocks();
        expiry.interrupt();
    }
}
