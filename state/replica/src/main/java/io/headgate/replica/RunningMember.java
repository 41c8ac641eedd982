package io.headgate.replica;

import io.headgate.base.ErrorText;
import io.headgate.consensus.Membership;
import io.headgate.consensus.PaxosStatus;
import io.headgate.disk.Disk;
import io.headgate.events.member.EventMember;
import io.headgate.events.member.MemberBackups;
import io.headgate.pages.DamagedPageException;
import io.headgate.replica.disk.FileDisk;
import io.headgate.replica.disk.PageThreads;
import io.headgate.replica.disk.ResourceShortage;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerHandshake;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.replica.protocol.ReleaseTooOldException;
import io.headgate.store.Alarm;
import io.headgate.store.BackupWriter;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.FormatStatus;
import io.headgate.store.Keyspace;
import io.headgate.store.KeyspaceView;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.LockService;
import io.headgate.store.LockTable;
import io.headgate.store.MemberInfo;
import io.headgate.store.MemberStatus;
import io.headgate.store.MembershipChange;
import io.headgate.store.Reply;
import io.headgate.store.ScrubStatus;
import io.headgate.store.StateWriter;
import io.headgate.store.Unavailable;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Replica} on one event loop, with real sockets to its peers and a data directory. The loop may also
 * serve client connections; a request then needs no other thread except the one that syncs the disk.
 *
 * <p>May be called from any thread.
 */
public final class RunningMember implements EventMember, AutoCloseable {
    /** The key whose presence prevents upgrades of the cluster format. Its value is a note for operators. */
    public static final Bytes FORMAT_HOLD = Keyspace.FORMAT_HOLD;

    private static final Logger LOG = LoggerFactory.getLogger(RunningMember.class);

    private final EventLoop loop;
    private final PeerNetwork network;
    private final Replica replica;
    private final LoopEnvironment environment;
    private final long clusterId;

    private RunningMember(
            EventLoop loop, LoopEnvironment environment, PeerNetwork network, Replica replica, long clusterId) {
        this.loop = loop;
        this.environment = environment;
        this.network = network;
        this.replica = replica;
        this.clusterId = clusterId;
    }

    /**
     * Starts a member.
     *
     * @param disk the member's data directory, whose completions must run on the loop
     * @param tls supplies the TLS contexts for each peer connection; must not block
     * @param peers the address on which to listen for peers; null for a standalone member
     * @param fatal receives the reason why a started member cannot continue, such as a failed sync or lack of memory.
     *     Called at most once; the process should then exit
     * @return completes on the loop, exceptionally if the address cannot be bound, the disk is unusable, or the heap is
     *     too small
     */
    public static CompletableFuture<RunningMember> start(
            EventLoop loop,
            NettyTransport sockets,
            Disk disk,
            MemberIdentity identity,
            ReplicaSettings settings,
            Supplier<PeerTls> tls,
            @Nullable InetSocketAddress peers,
            FatalHandler fatal) {
        CompletableFuture<RunningMember> started = new CompletableFuture<>();
        loop.execute(() -> {
            try {
                LoopEnvironment environment = new LoopEnvironment(loop, disk, reason -> {
                    if (!started.completeExceptionally(new IllegalStateException(reason))) {
                        fatal.fatal(reason);
                    }
                });
                if (disk instanceof FileDisk real) {
                    real.guardedBy(environment::run);
                }
                PeerHandshake handshake =
                        new PeerHandshake(identity.clusterId(), identity.memberId(), /* disk= */ 0, /* to= */ 0);
                PeerNetwork network = new PeerNetwork(loop, sockets, handshake, tls, environment);
                environment.network = network;
                long heapBytes = HeapUsage.now().maxBytes();
                ReplicaLoader.open(identity, settings.within(heapBytes), environment, replica -> {
                    environment.replica = replica;
                    var _ = replica.removed().thenRun(() -> LOG.error("the member is stopping: {}", Replica.REMOVED));
                    RunningMember member = new RunningMember(loop, environment, network, replica, identity.clusterId());
                    if (peers == null) {
                        started.complete(member);
                        return;
                    }
                    ChannelFuture bound = network.listen(peers);
                    bound.addListener(done -> {
                        if (done.isSuccess()) {
                            started.complete(member);
                        } else {
                            member.stop();
                            // The native transport has an exception of its own.
                            started.completeExceptionally(
                                    new BindException(ErrorText.of(done.cause())).initCause(done.cause()));
                        }
                    });
                });
            } catch (RuntimeException | OutOfMemoryError e) {
                started.completeExceptionally(e);
            }
        });
        return started;
    }

    /** Returns the reason why this release cannot join a cluster with this format, or empty if it can. */
    public static Optional<String> cannotJoin(int format) {
        return format <= ClusterFormats.NEWEST
                ? Optional.empty()
                : Optional.of(ClusterFormats.tooOld(format, ClusterFormats.NEWEST));
    }

    /** Returns whether a cluster with these members has room for another that is to become a voter. */
    public static boolean canAddMember(List<MemberInfo> members) {
        long learners = members.stream().filter(MemberInfo::learner).count();
        return learners < Membership.MAX_LEARNERS && members.size() - learners < Membership.MAX_VOTERS;
    }

    /** Receives an error after which the process must exit. */
    @FunctionalInterface
    public interface FatalHandler {
        /** Called on the loop. */
        void fatal(String reason);
    }

    @Override
    public Keyspace keyspace() {
        return replica.keyspace();
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        return onLoop(() -> replica.submit(command));
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        long known = replica.localReadIndex();
        return known == 0 ? onLoop(replica::readIndex) : CompletableFuture.completedFuture(known);
    }

    @Override
    public CompletableFuture<Long> keepAlive(long lease) {
        return onLoop(() -> replica.requestFromLeader(new RequestBody.KeepAlive(lease)));
    }

    @Override
    public CompletableFuture<Long> timeToLive(long lease) {
        return onLoop(() -> replica.requestFromLeader(new RequestBody.TimeToLive(lease)));
    }

    @Override
    public CompletableFuture<LockReply> lock(LockCall call) {
        LockService table = replica.lockTable();
        return table == null ? onLoop(() -> replica.lock(call)) : table.callAsync(call);
    }

    @Override
    public LockTable.Usage lockUsage() {
        LockService table = replica.lockTable();
        return table == null ? LockTable.Usage.NONE : table.usage();
    }

    @Override
    public List<MemberInfo> members() {
        return replica.members();
    }

    @Override
    public CompletableFuture<List<MemberInfo>> change(MembershipChange change) {
        return onLoop(
                () -> replica.requestFromLeader(new RequestBody.Change(change)).thenApply(done -> replica.members()));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long to) {
        return onLoop(
                () -> replica.requestFromLeader(new RequestBody.Transfer(to)).thenAccept(done -> {}));
    }

    @Override
    public List<Long> unreached() {
        return replica.unreached();
    }

    @Override
    public MemberStatus status() {
        Replica.View view = replica.view();
        PaxosStatus consensus = view.consensus();
        Keyspace keyspace = view.keyspace();
        HeapUsage heap = HeapUsage.now();
        return new MemberStatus(
                clusterId,
                consensus.self(),
                isLearner(consensus),
                consensus.leader(),
                consensus.ballot().round(),
                consensus.chosenThrough(),
                view.appliedSlot(),
                keyspace.revision(),
                keyspace.storeBytes(),
                keyspace.liveBytes(),
                view.quotaBytes(),
                heap.maxBytes(),
                heap.liveBytes(),
                alarms(view),
                new FormatStatus(view.format(), ClusterFormats.NEWEST, keyspace.isFormatHeld(), view.withoutFormat()),
                view.errors());
    }

    /** A member that has lost its state does not know its role. One that is joining starts as a learner. */
    private static boolean isLearner(PaxosStatus consensus) {
        boolean hasLostMembership =
                consensus.hasAmnesia() && consensus.membership().voters().isEmpty();
        return !hasLostMembership && !consensus.membership().isVoter(consensus.self());
    }

    @Override
    public ScrubStatus scrub() {
        return replica.counters().scrub(System.nanoTime(), Instant.now());
    }

    @Override
    public long leader() {
        return replica.view().consensus().leader();
    }

    @Override
    public CompletableFuture<Optional<Instant>> time() {
        return onLoop(() -> CompletableFuture.completedFuture(replica.time()));
    }

    @Override
    public long round() {
        return replica.view().consensus().ballot().round();
    }

    /** Returns the replicated alarms, and this member's own about its disk, which do not go through the log. */
    private static List<Alarm> alarms(Replica.View view) {
        Set<Alarm> alarms = new LinkedHashSet<>(view.keyspace().alarms());
        if (view.isDiskFull()) {
            alarms.add(new Alarm(view.consensus().self(), Alarm.Kind.NO_SPACE));
        }
        if (view.isDamaged()) {
            alarms.add(new Alarm(view.consensus().self(), Alarm.Kind.CORRUPT));
        }
        return List.copyOf(alarms);
    }

    @Override
    public CompletableFuture<Object> submitEventCommand(Bytes command, int appendedEvents) {
        return onLoop(() -> replica.submitEventCommand(command, appendedEvents));
    }

    @Override
    public CompletableFuture<Void> requireEventFormat() {
        CompletableFuture<Void> reached = CompletableFuture.completedFuture(null);
        return replica.view().format() >= ClusterFormats.PAGED
                ? reached
                : onLoop(() -> replica.whenAccepting(ClusterFormats.PAGED, () -> reached));
    }

    @Override
    public CompletableFuture<Void> nextEventChange() {
        return replica.nextEventChange();
    }

    @Override
    public CompletableFuture<BackupWriter> backup() {
        return backup(MemberBackups::withoutEvents);
    }

    @Override
    public CompletableFuture<BackupWriter> backupWithEvents() {
        return backup(MemberBackups::withEvents);
    }

    private CompletableFuture<BackupWriter> backup(Function<KeyspaceView, StateWriter> withEventStore) {
        return onLoop(replica::prepareBackup)
                .thenCompose(_ -> keyspace().offload(() -> new BackupWriter(serialize(withEventStore), clusterId)));
    }

    /** Blocks. A store that has never used delivery keeps the backup format of the releases without it. */
    private StateWriter serialize(Function<KeyspaceView, StateWriter> withEventStore) {
        try (KeyspaceView view = keyspace().view()) {
            return view.hasExtension()
                    ? withEventStore.apply(view)
                    : view.serializeWith(/* extension= */ null, /* extensionBytes= */ 0);
        } catch (DamagedPageException damage) {
            throw Unavailable.answer(
                    Unavailable.Reason.DISK,
                    /* definite= */ true,
                    "this member's data is damaged: " + damage.getMessage());
        }
    }

    @Override
    public CompletableFuture<Void> checkpoint() {
        return onLoop(replica::checkpoint);
    }

    /** Returns the member's counters for metrics. */
    public MemberCounters counters() {
        return replica.counters();
    }

    /** The metrics of the connection to each peer. */
    public List<PeerLinkStats> peerLinks() {
        return network.links();
    }

    /** Runs a task on the event loop, inline if the caller is already on it. */
    private <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> task) {
        if (loop.inEventLoop()) {
            return callGuarded(task);
        }
        CompletableFuture<T> future = new CompletableFuture<>();
        try {
            loop.execute(() -> callGuarded(task).whenComplete((value, failure) -> {
                if (failure == null) {
                    future.complete(value);
                } else {
                    future.completeExceptionally(failure);
                }
            }));
        } catch (RejectedExecutionException e) {
            future.completeExceptionally(
                    Unavailable.answer(Unavailable.Reason.STOPPED, /* definite= */ true, "the member has stopped"));
        }
        return future;
    }

    private <T> CompletableFuture<T> callGuarded(Supplier<CompletableFuture<T>> task) {
        try {
            return task.get();
        } catch (OutOfMemoryError e) {
            environment.outOfMemory(e);
            return CompletableFuture.failedFuture(Unavailable.answer(
                    Unavailable.Reason.STOPPED, /* definite= */ false, "the member is out of memory"));
        }
    }

    /**
     * Completes, on the loop, when the member learns that it was removed from the cluster. It then rejects new
     * requests, and clients should switch to another member. Requests in flight have one more second, until
     * {@link #removed} completes.
     */
    public CompletableFuture<Void> leaving() {
        return replica.leaving();
    }

    /**
     * Completes, on the loop, when the member has stopped permanently after its removal from the cluster. Neither the
     * member nor its data directory can be used again.
     */
    public CompletableFuture<Void> removed() {
        return replica.removed();
    }

    /** Stops the member and fails its in-flight requests. The event loop keeps running. */
    @Override
    public void close() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        loop.execute(() -> {
            stop();
            stopped.complete(null);
        });
        if (!loop.inEventLoop()) {
            stopped.join();
        }
    }

    private void stop() {
        replica.stop();
        network.close();
        environment.stop();
    }

    /** The production environment of a replica, backed by one event loop. */
    private static final class LoopEnvironment implements MemberEnvironment, PeerNetwork.Receiver {
        /** At least one region of a small heap, so that releasing the reserve frees a whole region. */
        private static final int OOM_RESERVE_BYTES = 1 << 20;

        private final EventLoop loop;
        private final Disk disk;
        private final FatalHandler fatal;
        private final RandomGenerator random = new Random();
        private @Nullable PeerNetwork network;
        private @Nullable Replica replica;
        private final PageThreads threads = new PageThreads();
        private boolean isDead;

        /** Released on an {@link OutOfMemoryError}, to leave enough memory for reporting it. */
        @SuppressWarnings("UnusedVariable") // held only to be released
        private byte @Nullable [] oomReserve = new byte[OOM_RESERVE_BYTES];

        LoopEnvironment(EventLoop loop, Disk disk, FatalHandler fatal) {
            this.loop = loop;
            this.disk = disk;
            this.fatal = fatal;
        }

        @Override
        public Disk disk() {
            return disk;
        }

        @Override
        public ResourceShortage shortage() {
            return disk instanceof FileDisk real ? real.shortage() : ResourceShortage.ROOM;
        }

        @Override
        public long freeDiskBytes() {
            return disk instanceof FileDisk real ? real.freeBytes() : Long.MAX_VALUE;
        }

        @Override
        public HeapUsage heap() {
            return HeapUsage.now();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public void after(long delayNanos, String name, Runnable task) {
            loop.schedule(() -> run(task), delayNanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public void soon(Runnable task) {
            loop.execute(() -> run(task));
        }

        @Override
        public Executor readers() {
            return threads.readers();
        }

        @Override
        public <T> void offload(Supplier<T> task, Consumer<T> completion) {
            if (isDead) {
                return;
            }
            threads.workers().execute(() -> {
                try {
                    soon(complete(task, completion));
                } catch (RejectedExecutionException _) {
                    // The loop has ended, and the member with it.
                }
            });
        }

        /** Runs a task, and returns what the loop is to do with its result or its failure. */
        private static <T> Runnable complete(Supplier<T> task, Consumer<T> completion) {
            try {
                T result = task.get();
                return () -> completion.accept(result);
            } catch (RuntimeException | OutOfMemoryError e) {
                return () -> {
                    throw e;
                };
            }
        }

        /** Drops all further tasks and completions. */
        void stop() {
            isDead = true;
            threads.close();
        }

        private void run(Runnable task) {
            if (isDead) {
                return;
            }
            try {
                task.run();
            } catch (ReleaseTooOldException e) {
                fatal(String.valueOf(e.getMessage()));
            } catch (RuntimeException e) {
                LOG.error("the member cannot continue", e);
                fatal(ErrorText.isBug(e) ? "internal error: " + e : ErrorText.of(e));
            } catch (OutOfMemoryError e) {
                outOfMemory(e);
            }
        }

        /** Stops the member, because the error may have left its state partly updated. */
        void outOfMemory(OutOfMemoryError error) {
            oomReserve = null;
            fatal(error.getMessage() + ": " + (Runtime.getRuntime().maxMemory() >> 20)
                    + " MiB of heap is not enough for the store. Raise it, for example with HEADGATE_OPTS=-Xmx2g.");
        }

        @Override
        public void receive(long from, PeerMessage message) {
            if (replica != null) {
                Replica receiver = replica;
                run(() -> receiver.receive(from, message));
            }
        }

        @Override
        public void tooOld(String why) {
            fatal(why);
        }

        @Override
        public void send(long to, PeerMessage message) {
            if (network != null) {
                network.send(to, message);
            }
        }

        @Override
        public void reply(long to, PeerMessage message) {
            if (network != null) {
                network.reply(to, message);
            }
        }

        @Override
        public void flush() {
            if (network != null) {
                network.flush();
            }
        }

        @Override
        public void connectPeer(MemberInfo member, long disk) {
            if (network != null && !member.peerUrls().isEmpty()) {
                URI url = URI.create(member.peerUrls().getFirst());
                network.connectPeer(
                        member.id(), disk, InetSocketAddress.createUnresolved(url.getHost(), url.getPort()));
            }
        }

        @Override
        public void retainPeers(Set<Long> members) {
            if (network != null) {
                for (long reached : new ArrayList<>(network.peerIds())) {
                    if (!members.contains(reached)) {
                        network.removePeer(reached);
                    }
                }
            }
        }

        @Override
        public void setDiskId(long disk) {
            if (network != null) {
                network.setDiskId(disk);
            }
        }

        @Override
        public void setHandshakeFormat(int format) {
            if (network != null) {
                network.setHandshakeFormat(format);
            }
        }

        @Override
        public void log(String line) {
            LOG.info("{}", line);
        }

        @Override
        public void warn(String line) {
            LOG.warn("{}", line);
        }

        @Override
        public void fatal(String reason) {
            if (!isDead) {
                isDead = true;
                try {
                    LOG.error("the member is stopping: {}", reason);
                    if (replica != null) {
                        replica.stop();
                    }
                } finally {
                    // Call the handler even if logging or stopping fails, for example for lack of memory.
                    fatal.fatal(reason);
                }
            }
        }
    }
}
