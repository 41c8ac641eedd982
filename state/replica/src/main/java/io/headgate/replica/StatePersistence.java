package io.headgate.replica;

import io.headgate.consensus.LogEntry;
import io.headgate.consensus.PaxosEffect;
import io.headgate.consensus.PaxosInput;
import io.headgate.consensus.SnapshotPart;
import io.headgate.disk.DiskException;
import io.headgate.log.Checkpoint;
import io.headgate.pages.PageFile;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.replica.protocol.StatePart;
import io.headgate.store.Keyspace;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member's applied state durable and intact: checkpoints in the cluster's format, state transfers in both
 * directions, and the repair of damaged pages. Confined to the replica's thread.
 */
final class StatePersistence {
    private static final String REMEDY_NO_SOURCE = "No other member has sent an intact copy: each is damaged too, or"
            + " unreachable. Check the disks, and start a member that is intact. If there is none, restore a backup,"
            + " or stop the members and save what is intact with headgate store salvage.";

    private final long clusterId;
    private final AppliedState state;
    private final ApplyQueue queue;
    private final MemberStorage storage;
    private final MemberEnvironment environment;
    private final MemberCounters counters;
    private final Consumer<PaxosInput> consensus;
    private final BiConsumer<Long, PeerMessage> peers;
    private final Runnable onReplaced;
    private final PageFiles files;
    private final StreamCheckpointer streams;
    private final PageCheckpointer pages;
    private final LogRetention retention;
    private final StateSender sender;
    private final StateReceiver receiver;
    private final DamageRepair repair;
    private final Scrubber scrubber;
    private boolean isDamageReported;
    private boolean isLackOfSourceReported;

    /** The received checkpoint files that have not been loaded yet. */
    private int pendingLoads;

    /**
     * The parts of the replica that persistence calls.
     *
     * @param chosenSlot the last slot that consensus has emitted
     * @param onReplaced called after the applied state has been replaced by another member's
     */
    record Links(
            ApplyQueue queue,
            MemberStorage storage,
            MemberCounters counters,
            Consumer<PaxosInput> consensus,
            BiConsumer<Long, PeerMessage> peers,
            LongSupplier chosenSlot,
            Runnable onReplaced) {}

    StatePersistence(
            MemberIdentity identity,
            ReplicaSettings settings,
            MemberEnvironment environment,
            ReplicaLoader.Opened opened,
            Links links) {
        this.environment = environment;
        clusterId = identity.clusterId();
        state = opened.state();
        files = opened.files();
        queue = links.queue();
        storage = links.storage();
        counters = links.counters();
        consensus = links.consensus();
        peers = links.peers();
        onReplaced = links.onReplaced();
        streams = new StreamCheckpointer(settings, state, queue, opened.checkpoints(), storage, environment, consensus);
        sender = new StateSender(clusterId, settings, state, queue, files, environment);
        receiver = new StateReceiver(
                clusterId,
                state,
                queue,
                files,
                environment,
                (received, file) -> replace(received, file, received.slot()));
        retention = new LogRetention(
                settings, state.keyspace(), storage, environment, links.chosenSlot(), sender::oldestSlot, consensus);
        pages = new PageCheckpointer(settings, state, queue, files, storage, retention, environment, counters);
        repair = new DamageRepair(identity.memberId(), state, queue, receiver, peers);
        scrubber = new Scrubber(state, files, pages, environment, links);
        counters.pages(files.current().statistics());
    }

    /**
     * To be called once, when the replica can take inputs.
     *
     * @param logStart the slot after which consensus has entries
     */
    void start(long logStart) {
        if (files.committedSlot() > 0) {
            retention.committed(files.committedSlot());
        }
        retention.startAfter(logStart);
    }

    /** Returns whether applying has to wait for a checkpoint or a repair. */
    boolean delaysApplying() {
        return pendingLoads > 0 || pages.isBehind() || repair.isInProgress();
    }

    boolean isRepairing() {
        return repair.isInProgress();
    }

    /** Returns whether the store must not grow. What is left of the log is then kept for deletes and compactions. */
    boolean isDiskFull() {
        return pages.isDiskFull() || (state.isPaged() && storage.lacksReserve());
    }

    /** Returns the status error about a damaged page, if there is one. */
    Optional<String> damage() {
        return files.current()
                .damage()
                .map(problem -> "the file " + PageFiles.CURRENT + " is damaged at " + problem + ". " + remedy());
    }

    /** Returns the status error about an applied entry that the scrub has found damaged. */
    Optional<String> logDamage() {
        return scrubber.logDamage();
    }

    private String remedy() {
        if (!state.isPaged()) {
            return "The next start rebuilds it. Check the disk.";
        }
        if (repair.sources().isEmpty()) {
            return LogReplay.REMEDY_ALONE;
        }
        return repair.lacksSource()
                ? REMEDY_NO_SOURCE
                : "The member is fetching the data from another member. Check the disk.";
    }

    // Checkpoints.

    void applied(LogEntry entry) {
        streams.applied(entry.payload().size());
        retention.applied(entry.weightBytes());
        pages.applied(entry.weightBytes());
    }

    /** Records that compacted versions were freed, which fills the write buffer too. */
    void tidied() {
        pages.applied(0);
    }

    /** Writes a checkpoint of the current state, and drops the log before it. */
    CompletableFuture<Void> checkpoint() {
        return state.isPaged() ? pages.request() : streams.request();
    }

    /** Removes the last applied entry from the log, because a release that the format allows cannot read it. */
    void coverLastEntry() {
        if (!state.isPaged()) {
            streams.cover();
        }
    }

    /** Removes an applied entry that cannot be read from the log. */
    void replaceUnreadable(long slot) {
        if (!state.isPaged()) {
            streams.replaceUnreadable(slot);
        } else if (!pages.isRunning() && !pages.isDiskFull()) {
            environment.warn(StreamCheckpointer.unreadable(slot));
            var _ = pages.request();
        }
    }

    /** To be called about every second. */
    void maintain() {
        if (!state.isPaged()) {
            streams.maintain();
        } else {
            streams.cancelRetry();
            if (files.committedSlot() > 0 && storage.rejectsReleasesBefore(ClusterFormats.PAGED)) {
                streams.deleteCheckpoint();
            }
            scrubber.maintain();
        }
        pages.maintain();
        retention.maintain();
        sender.maintain();
        receiver.maintain();
        counters.pages(files.current().statistics());
        damage().ifPresent(this::handleDamage);
    }

    private void handleDamage(String message) {
        if (!state.isPaged()) {
            environment.fatal(message);
            return;
        }
        if (!isDamageReported) {
            isDamageReported = true;
            counters.damaged();
            environment.warn(message);
        } else if (repair.lacksSource() && !isLackOfSourceReported) {
            environment.warn(message);
        }
        isLackOfSourceReported = repair.lacksSource();
        repair.maintain();
    }

    void stop(String why) {
        streams.stop(why);
        pages.stop(why);
    }

    // Transfers.

    void read(PaxosEffect.ReadSnapshot wanted) {
        Consumer<SnapshotPart> reply = part -> consensus.accept(new PaxosInput.SnapshotRead(wanted.to(), part));
        if (state.isPaged()) {
            sender.read(wanted.to(), wanted.slot(), wanted.offset(), reply);
        } else {
            streams.read(wanted, reply);
        }
    }

    void store(SnapshotPart part) {
        if (StatePart.isOne(clusterId, part.bytes())) {
            // This state repairs any damage too.
            repair.end();
            receiver.store(part, next -> stored(new PaxosInput.PartStored(part.slot(), next)));
        } else if (receiver.isBusy()) {
            consensus.accept(new PaxosInput.PartStored(part.slot(), 0));
        } else {
            streams.store(part);
        }
    }

    /** Consensus takes no other part before this reply, so delaying it after a failure delays the next transfer. */
    private void stored(PaxosInput.PartStored reply) {
        if (reply.end() == 0 && receiver.backoffNanos() > 0) {
            environment.after(receiver.backoffNanos(), "transfer backoff", () -> consensus.accept(reply));
        } else {
            consensus.accept(reply);
        }
    }

    /** Serves a member that repairs its state. */
    void fetch(long from, PeerMessage.FetchState request) {
        if (state.isPaged()) {
            sender.read(
                    from,
                    request.slot(),
                    request.offset(),
                    part -> peers.accept(from, new PeerMessage.FetchedState(part)));
        }
    }

    void fetched(long from, SnapshotPart part) {
        if (StatePart.isOne(clusterId, part.bytes())) {
            repair.received(from, part);
        }
    }

    /** Continues behind a snapshot that has been stored durably. */
    void install(long slot) {
        retention.startAfter(slot);
        if (files.committedSlot() >= slot) {
            storage.truncate(slot);
        } else {
            Checkpoint received = streams.adoptReceived();
            pendingLoads++;
            queue.betweenSlots(() -> load(received));
        }
    }

    /** Builds a page file from a checkpoint file. As in the releases that send one, that occupies this thread. */
    private void load(Checkpoint received) {
        if (state.slot() < received.header().slot()) {
            PageFile.Opened empty = receiver.isBusy() ? null : createIncoming();
            if (empty == null) {
                environment.after(Replica.MAINTENANCE_NANOS, "load", () -> queue.betweenSlots(() -> load(received)));
                return;
            }
            AppliedState loaded =
                    AppliedStateCodec.read(received, new Keyspace(empty.snapshot(), environment.readers()));
            files.renameIncoming();
            replace(loaded, empty.file(), /* committedSlot= */ 0);
        }
        pendingLoads--;
    }

    private PageFile.@Nullable Opened createIncoming() {
        try {
            receiver.abort();
            return files.createIncoming();
        } catch (DiskException _) {
            return null;
        }
    }

    private void replace(AppliedState received, PageFile file, long committedSlot) {
        boolean isFirst = state.slot() == 0;
        state.become(received);
        files.switchTo(file, committedSlot);
        if (committedSlot > 0) {
            retention.committed(committedSlot);
        }
        String installed = "installed a snapshot up to slot " + state.slot() + " from another member";
        if (isDamageReported) {
            environment.warn("repaired the damaged state: " + installed);
        } else if (isFirst) {
            // A new member normally starts this way.
            environment.log(installed);
        } else {
            environment.warn(installed);
        }
        isDamageReported = false;
        repair.stateReplaced();
        counters.installed();
        onReplaced.run();
    }
}
