package io.headgate.replica;

import io.headgate.consensus.HardState;
import io.headgate.consensus.Membership;
import io.headgate.consensus.QuorumSystem;
import io.headgate.disk.Disk;
import io.headgate.disk.SyncOutcome;
import io.headgate.log.CheckpointStore;
import io.headgate.log.CheckpointWriter;
import io.headgate.log.DurableLog;
import io.headgate.log.LogIdentity;
import io.headgate.log.LogOpenResult;
import io.headgate.log.LogSettings;
import io.headgate.store.Keyspace;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Initializes an empty data directory from a backup, for a founding member of a new cluster. It writes what a member
 * writes at its first start: an empty promise, then the initial state. A directory whose restore was interrupted must
 * not be started.
 *
 * <p>Confined to the thread that owns the disk.
 */
public final class BackupRestore {
    private final Disk disk;
    private final MemberIdentity identity;
    private final AppliedState state;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    private BackupRestore(Disk disk, MemberIdentity identity, AppliedState state) {
        this.disk = disk;
        this.identity = identity;
        this.state = state;
    }

    /**
     * Writes a founder's folder.
     *
     * @param disk empty
     * @param identity the founder, under a cluster id that no cluster had before
     * @param keyspace what the cluster begins with; not changed before this has ended
     * @return ends on the disk's thread when all is durable; exceptionally if it may not be
     */
    public static CompletableFuture<Void> write(
            Disk disk, MemberIdentity identity, LogSettings settings, Keyspace keyspace, RandomGenerator random) {
        Map<Long, MemberDirectoryEntry> founders = new TreeMap<>();
        founders.put(identity.memberId(), new MemberDirectoryEntry(identity.self(), 0));
        identity.others().forEach(member -> founders.put(member.id(), new MemberDirectoryEntry(member, 0)));
        Membership membership = Membership.of(new TreeSet<>(founders.keySet()), QuorumSystem.majority());
        long slot = Math.max(ReplicaLoader.FOUNDING_SLOT, keyspace.slot());
        var state = new AppliedState(slot, keyspace, membership, founders, Map.of());
        var restore = new BackupRestore(disk, identity, state);
        var whose = new LogIdentity(identity.clusterId(), identity.memberId());
        DurableLog.open(disk, whose, settings, opening -> {
            switch (opening) {
                case LogOpenResult.Failed(var reason) -> restore.fail("the log cannot be opened: " + reason);
                case LogOpenResult.Ready(var log, var _) -> restore.promiseNothing(log, random);
            }
        });
        return restore.done;
    }

    /**
     * What a store may take, see {@link Keyspace#storeBytes}, to be served by a process with such a heap as this one's.
     */
    public static long mostStoreBytes() {
        return StoreCapacity.quotaBytes(0, HeapUsage.now().mostBytes(), /* format= */ 0);
    }

    /** What to say of a store that would take more than that. */
    public static String tooLarge(long storeBytes) {
        long heapMebibytes = ((storeBytes + storeBytes / 5) >> 20) + 65;
        return "the data does not fit in the heap of " + (HeapUsage.now().mostBytes() >> 20)
                + " MiB. This command and the members need about " + heapMebibytes + " MiB: set HEADGATE_OPTS=-Xmx"
                + heapMebibytes + "m";
    }

    private void promiseNothing(DurableLog log, RandomGenerator random) {
        log.keep(MemberStorage.CONSENSUS, VoteCodec.encode(HardState.INITIAL));
        long number = Math.max(1, random.nextLong() & Long.MAX_VALUE);
        log.keep(MemberStorage.DISK, ByteBuffer.allocate(Long.BYTES).putLong(0, number));
        log.sync(outcome -> {
            if (outcome == SyncOutcome.FAILED) {
                fail("fsync of the log failed");
            } else {
                openCheckpoints();
            }
        });
    }

    private void openCheckpoints() {
        CheckpointStore.open(disk, identity.clusterId(), opening -> {
            switch (opening) {
                case CheckpointStore.Opening.Failed(var reason) -> fail("the checkpoint cannot be opened: " + reason);
                case CheckpointStore.Opening.Ready(var checkpoints) -> writeState(checkpoints);
            }
        });
    }

    private void writeState(CheckpointStore checkpoints) {
        try {
            CheckpointWriter writer = AppliedStateCodec.writeAll(identity.clusterId(), state, checkpoints);
            writer.finish(end -> {
                switch (end) {
                    case CheckpointWriter.End.Durable _ -> done.complete(null);
                    case CheckpointWriter.End.Failed(var reason) -> fail("the state cannot be written: " + reason);
                }
            });
        } catch (RuntimeException e) {
            done.completeExceptionally(e);
        }
    }

    private void fail(String reason) {
        done.completeExceptionally(new IllegalStateException(reason));
    }
}
