package io.headgate.replica;

import io.headgate.consensus.Ballot;
import io.headgate.consensus.HardState;
import io.headgate.consensus.LogEntry;
import io.headgate.consensus.Membership;
import io.headgate.consensus.QuorumSystem;
import io.headgate.consensus.RecoveredState;
import io.headgate.disk.Disk;
import io.headgate.disk.DiskException;
import io.headgate.disk.DiskFile;
import io.headgate.disk.SyncOutcome;
import io.headgate.log.Checkpoint;
import io.headgate.log.CheckpointStore;
import io.headgate.log.CheckpointWriter;
import io.headgate.log.DirectoryEntryRenewal;
import io.headgate.log.DurableLog;
import io.headgate.log.LogFormatException;
import io.headgate.log.LogIdentity;
import io.headgate.log.LogOpenResult;
import io.headgate.log.LogProblem;
import io.headgate.log.LogRecovery;
import io.headgate.pages.DamagedPageException;
import io.headgate.pages.PageFile;
import io.headgate.replica.policy.DiskGenerations;
import io.headgate.replica.protocol.BatchId;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.MalformedDataException;
import io.headgate.replica.protocol.MemberDirectoryEntry;
import io.headgate.store.Keyspace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Replica} from the log and the last checkpoint on disk: a commit of the page file if there is one, and
 * otherwise the checkpoint file.
 *
 * <h2>Bootstrap</h2>
 *
 * Every founder writes the cluster's initial state, which lists the founders, as a checkpoint at slot
 * {@value #FOUNDING_SLOT}. Later starts read it from disk, regardless of the configured peers. A joining member
 * receives it as a snapshot, like any other state that is not in the log.
 *
 * <h2>Detecting lost state</h2>
 *
 * A member's first write is an empty promise. A member that has other data but no promise record has therefore lost its
 * promises, and must never vote again. The same applies to a member that has lost the checkpoint that its log continues
 * from. A joining member is the exception: it follows a leader, and so promises, before it receives a snapshot, and may
 * stop in between. With a promise but no state and no votes, it resumes joining.
 *
 * <h2>Incarnations</h2>
 *
 * Deduplication requires a unique {@link BatchId} for each batch. No two runs of a member may therefore share an
 * incarnation, even if the disk loses the last one or returns an earlier one. Each start adds a random increment to the
 * highest incarnation in the log and in the state. If the log has none, the increment is large enough to exceed all
 * earlier ones with high probability. Two such losses, or a restore from an old snapshot, can still lower the
 * incarnation. The member's batches are then skipped, until it applies one of the higher incarnation and continues
 * above that.
 *
 * <p>Confined to the replica's thread.
 */
final class ReplicaLoader {
    /** The slot of the checkpoint that holds a cluster's initial state. */
    static final long FOUNDING_SLOT = 1;

    /** The largest increment of the incarnation. */
    static final long INCARNATION_STEP = 1L << 20;

    /** The largest increment if the last incarnation is lost. A random one very likely exceeds a million starts. */
    private static final long INCARNATION_LEAP = 1L << 48;

    private final MemberIdentity identity;
    private final ReplicaSettings settings;
    private final MemberEnvironment environment;
    private final Consumer<Replica> ready;

    /** The page file, and the state in it if it has a commit. */
    private @Nullable PageFiles files;

    private @Nullable AppliedState committed;

    /** As {@link AppliedStateCodec#logStart}. A checkpoint file retains no entries. */
    private long logStart = Long.MAX_VALUE;

    /** Without a commit: the checkpoint file's contents, as they are read into the page file. */
    private AppliedStateCodec.@Nullable Reading reading;

    // Null until opened.
    private LogOpenResult.@Nullable Ready log;
    private @Nullable CheckpointStore checkpoints;

    /** The disk id (see {@link MemberDirectoryEntry}); 0 if it cannot be read. */
    private long disk;

    /** The damage in the page file and the checkpoint file. */
    private final List<String> stateErrors = new ArrayList<>();

    /** Whether a sync of the log is pending. */
    private boolean isWaiting;

    private ReplicaLoader(
            MemberIdentity identity, ReplicaSettings settings, MemberEnvironment environment, Consumer<Replica> ready) {
        this.identity = identity;
        this.settings = settings;
        this.environment = environment;
        this.ready = ready;
    }

    /**
     * Recovers the member from disk, or bootstraps it on an empty disk. Data of another cluster or member, or in an
     * unsupported format, is a fatal error.
     *
     * @param ready receives the replica asynchronously, once it is running
     */
    static void open(
            MemberIdentity identity, ReplicaSettings settings, MemberEnvironment environment, Consumer<Replica> ready) {
        var start = new ReplicaLoader(identity, settings, environment, ready);
        var owner = new LogIdentity(identity.clusterId(), identity.memberId());
        try {
            // The log asks for a sync first, so that the disk works while the checkpoint is read.
            DurableLog.open(
                    environment.disk(),
                    owner,
                    settings.log(),
                    ClusterFormats.version(start.foundingFormat()),
                    start::opened);
        } catch (LogFormatException e) {
            environment.fatal(String.valueOf(e.getMessage()));
            return;
        }
        start.openState();
    }

    private void openState() {
        Disk directory = environment.disk();
        try {
            PageFiles.deleteIncoming(directory);
            PageFile.Opened commit = openCommit(directory);
            if (commit == null) {
                AppliedStateCodec.Reading contents = new AppliedStateCodec.Reading(emptyKeyspace());
                reading = contents;
                CheckpointStore.open(directory, identity.clusterId(), contents::addChunk, this::opened);
                return;
            }
            AppliedState state = AppliedStateCodec.open(
                    identity.clusterId(), commit.snapshot(), commit.metadata(), environment.readers());
            committed = state;
            logStart = AppliedStateCodec.logStart(commit.metadata());
            files = new PageFiles(directory, commit.file(), state.slot());
            // Opening the checkpoints syncs the directory, and with it this name.
            DirectoryEntryRenewal.renew(directory, PageFiles.CURRENT);
            CheckpointStore.open(directory, identity.clusterId(), opening -> confirm(commit.file(), opening));
        } catch (LogFormatException | MalformedDataException e) {
            environment.fatal(String.valueOf(e.getMessage()));
        } catch (DamagedPageException e) {
            environment.fatal("the page file cannot be rebuilt: " + e.getMessage() + ". Check the disk.");
        } catch (DiskException full) {
            environment.warn("waiting for space: " + full.getMessage());
            environment.after(Replica.MAINTENANCE_NANOS, "open the state", this::openState);
        }
    }

    /** Returns the last commit of the page file, or null if it has none that can be opened. */
    private PageFile.@Nullable Opened openCommit(Disk directory) {
        DirectoryEntryRenewal.restore(directory, PageFiles.CURRENT);
        if (!directory.exists(PageFiles.CURRENT)) {
            return null;
        }
        DiskFile file = directory.openConcurrent(PageFiles.CURRENT);
        String problem = "both root blocks are damaged";
        try {
            Optional<PageFile.Opened> commit = PageFile.open(file, settings.pages());
            if (commit.isPresent()) {
                return commit.get();
            }
        } catch (DamagedPageException e) {
            problem = String.valueOf(e.getMessage());
        }
        boolean wasTheOnlyState = file.size() > 0 && CheckpointStore.size(directory) == 0;
        file.release();
        if (wasTheOnlyState) {
            directory.rename(PageFiles.CURRENT, PageFiles.DAMAGED);
            stateErrors.add(
                    PageFiles.CURRENT + ": " + problem + ". The file was renamed to " + PageFiles.DAMAGED + ".");
        }
        return null;
    }

    private void confirm(PageFile file, CheckpointStore.Opening opening) {
        file.confirm(result -> {
            switch (result) {
                case DURABLE -> opened(opening);
                case DISK_FULL -> environment.after(Replica.MAINTENANCE_NANOS, "confirm", () -> confirm(file, opening));
                case SYNC_FAILED -> environment.fatal("fsync of the page file failed");
            }
        });
    }

    /** Empties the page file, and returns a store on it. */
    private Keyspace emptyKeyspace() {
        PageFile.Opened empty = PageFiles.createEmpty(environment.disk(), PageFiles.CURRENT, settings.pages());
        files = new PageFiles(environment.disk(), empty.file(), /* committedSlot= */ 0);
        return new Keyspace(empty.snapshot(), environment.readers());
    }

    private void opened(LogOpenResult opening) {
        switch (opening) {
            case LogOpenResult.Failed(var reason) -> environment.fatal("the log cannot be opened: " + reason);
            case LogOpenResult.Ready ready -> {
                log = ready;
                recoverIfOpened();
            }
        }
    }

    private void opened(CheckpointStore.Opening opening) {
        switch (opening) {
            case CheckpointStore.Opening.Failed(var reason) ->
                environment.fatal("the checkpoint cannot be opened: " + reason);
            case CheckpointStore.Opening.Ready(var opened) -> {
                checkpoints = opened;
                recoverIfOpened();
            }
        }
    }

    private void recoverIfOpened() {
        if (log != null && checkpoints != null) {
            recover(log.log(), log.recovery(), checkpoints);
        }
    }

    private void recover(DurableLog log, LogRecovery recovery, CheckpointStore checkpoints) {
        disk = MemberStorage.number(recovery, MemberStorage.DISK);
        if (committed != null) {
            startFrom(committed, log, recovery, checkpoints);
            return;
        }
        checkpoints.finding().ifPresent(finding -> stateErrors.add(finding.toString()));
        Checkpoint newest = checkpoints.newest().orElse(null);
        if (newest != null) {
            try {
                startFrom(Objects.requireNonNull(reading).finish(newest), log, recovery, checkpoints);
            } catch (MalformedDataException e) {
                environment.fatal(String.valueOf(e.getMessage()));
            }
            return;
        }
        HardState promised = stateErrors.isEmpty() ? promisedBeforeAnyVote(log, recovery) : null;
        if (HardState.INITIAL.equals(promised)) {
            log.keep(MemberStorage.CONSENSUS, VoteCodec.encode(HardState.INITIAL));
            disk = Math.max(1, environment.random().nextLong() & Long.MAX_VALUE);
            log.keep(MemberStorage.DISK, ByteBuffer.allocate(Long.BYTES).putLong(0, disk));
            durably(log, () -> begin(log, recovery, checkpoints));
        } else if (promised != null && identity.isJoining()) {
            start(
                    log,
                    recovery,
                    checkpoints,
                    new RecoveredState(promised, 0, Membership.NONE, List.of()),
                    emptyState());
        } else {
            start(log, recovery, checkpoints, RecoveredState.withAmnesia(0, Membership.NONE), emptyState());
        }
    }

    private void startFrom(AppliedState state, DurableLog log, LogRecovery recovery, CheckpointStore checkpoints) {
        List<LogEntry> retained = MemberStorage.retained(log, logStart, state.slot(), settings.checkpointBytes());
        RecoveredState recovered = MemberStorage.recovered(log, recovery, state.slot(), state.membership(), retained);
        start(log, recovery, checkpoints, recovered, state);
    }

    /** Returns the hard state if the log shows that the member has never voted or checkpointed, otherwise null. */
    private static @Nullable HardState promisedBeforeAnyVote(DurableLog log, LogRecovery recovery) {
        boolean isUnused = log.highestSlot() == DurableLog.NO_SLOT
                && recovery.truncatedThrough() == 0
                && recovery.faultyRanges().isEmpty();
        HardState state = switch (recovery.hardStates().get(MemberStorage.CONSENSUS)) {
            case null -> HardState.INITIAL;
            case io.headgate.log.HardStateValue.Intact(var value) -> VoteCodec.decodeHardState(value);
            case io.headgate.log.HardStateValue.Faulty() -> null;
        };
        boolean hasVoted = state == null || !state.logBallot().equals(Ballot.NONE) || state.hasAmnesia();
        return isUnused && !hasVoted ? state : null;
    }

    /** Bootstraps a member that has no promise and no state. */
    private void begin(DurableLog log, LogRecovery recovery, CheckpointStore checkpoints) {
        if (identity.isJoining()) {
            start(log, recovery, checkpoints, RecoveredState.joining(), emptyState());
            return;
        }
        AppliedState state = founding();
        CheckpointWriter writer = AppliedStateCodec.writeAll(identity.clusterId(), state, checkpoints);
        writer.finish(end -> {
            switch (end) {
                case CheckpointWriter.End.Durable _ ->
                    start(
                            log,
                            recovery,
                            checkpoints,
                            new RecoveredState(HardState.INITIAL, FOUNDING_SLOT, state.membership(), List.of()),
                            state);
                case CheckpointWriter.End.Failed(var reason) ->
                    environment.fatal("the initial state cannot be written: " + reason);
            }
        });
    }

    /** Only a member that founds a cluster alone knows that no other member runs an older release. */
    private int foundingFormat() {
        return identity.others().isEmpty() && !identity.isJoining() ? environment.targetFormat() : 0;
    }

    private AppliedState founding() {
        Map<Long, MemberDirectoryEntry> founders = new TreeMap<>();
        founders.put(identity.memberId(), new MemberDirectoryEntry(identity.self(), 0));
        identity.others().forEach(member -> founders.put(member.id(), new MemberDirectoryEntry(member, 0)));
        Membership membership = Membership.of(new TreeSet<>(founders.keySet()), QuorumSystem.majority());
        return new AppliedState(foundingFormat(), FOUNDING_SLOT, emptyKeyspace(), membership, founders, Map.of());
    }

    private AppliedState emptyState() {
        return new AppliedState(0, emptyKeyspace(), Membership.NONE, Map.of(), Map.of());
    }

    private void start(
            DurableLog log,
            LogRecovery recovery,
            CheckpointStore checkpoints,
            RecoveredState recovered,
            AppliedState state) {
        long incarnation = nextIncarnation(MemberStorage.number(recovery, MemberStorage.INCARNATION), state);
        boolean isRestart = recovery.hardStates().containsKey(MemberStorage.INCARNATION);
        var generations = new DiskGenerations(recovery.hardStates().get(MemberStorage.GENERATIONS));
        log.keep(MemberStorage.INCARNATION, ByteBuffer.allocate(Long.BYTES).putLong(0, incarnation));
        List<String> logErrors = new ArrayList<>();
        for (LogProblem finding : recovery.findings()) {
            if (finding.severity() == LogProblem.Severity.HARMLESS) {
                environment.log(finding.toString());
            } else {
                logErrors.add(finding.toString());
            }
        }
        Stream.concat(stateErrors.stream(), logErrors.stream())
                .forEach(error -> environment.warn("damaged file: " + error));
        durably(
                log,
                () -> ready.accept(new Replica(
                        identity,
                        settings,
                        environment,
                        new Opened(
                                log,
                                checkpoints,
                                Objects.requireNonNull(files),
                                recovered,
                                state,
                                incarnation,
                                disk,
                                generations,
                                isRestart,
                                stateErrors,
                                logErrors))));
    }

    /**
     * Generates the next incarnation, as described in the class comment.
     *
     * @param stored the last incarnation according to the log; 0 if it has none
     */
    private long nextIncarnation(long stored, AppliedState state) {
        BatchId applied = state.lastBatches().get(identity.memberId());
        long last = applied == null ? stored : Math.max(stored, applied.incarnation());
        return last + 1 + environment.random().nextLong(stored == 0 ? INCARNATION_LEAP : INCARNATION_STEP);
    }

    /** Polls while a sync is pending, because a log on a full disk retries only in {@link DurableLog#maintain}. */
    private void pollForSpace(DurableLog log) {
        environment.after(Replica.MAINTENANCE_NANOS, "look for room", () -> {
            if (isWaiting) {
                log.maintain();
                pollForSpace(log);
            }
        });
    }

    private void durably(DurableLog log, Runnable then) {
        isWaiting = true;
        pollForSpace(log);
        log.sync(outcome -> {
            isWaiting = false;
            if (outcome == SyncOutcome.DURABLE) {
                then.run();
            } else {
                environment.fatal(
                        "the log could not be made durable: " + log.failure().orElse("fsync failed"));
            }
        });
    }

    /**
     * The open files and recovered state from which a replica starts.
     *
     * @param state the applied state at the checkpoint of {@code recovered}
     * @param incarnation durable, and greater at each start; see {@link ReplicaLoader}
     * @param disk as in {@link MemberDirectoryEntry}; 0 if it cannot be read
     * @param isRestart whether the member has run on this disk before
     * @param stateErrors the damage in the page file and the checkpoint file
     * @param logErrors the damage in the log
     */
    record Opened(
            DurableLog log,
            CheckpointStore checkpoints,
            PageFiles files,
            RecoveredState recovered,
            AppliedState state,
            long incarnation,
            long disk,
            DiskGenerations generations,
            boolean isRestart,
            List<String> stateErrors,
            List<String> logErrors) {}
}
