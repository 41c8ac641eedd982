package io.headgate.replica;

import io.headgate.consensus.Membership;
import io.headgate.disk.Disk;
import io.headgate.disk.DiskFile;
import io.headgate.disk.SyncOutcome;
import io.headgate.pages.DamagedPageException;
import io.headgate.replica.ClusterMessage.Ask;
import io.headgate.replica.ClusterMessage.Result;
import io.headgate.replica.policy.ScrubPace;
import io.headgate.replica.protocol.BatchId;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerCodec;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.simulation.Node;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Probes;
import io.headgate.store.ChangeRefused;
import io.headgate.store.Event;
import io.headgate.store.KeyRange;
import io.headgate.store.LockService;
import io.headgate.store.MemberInfo;
import io.headgate.store.Operation;
import io.headgate.store.Refusal;
import io.headgate.store.Reply;
import io.headgate.store.Response;
import io.headgate.store.Unavailable;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A member as a node of the simulator. Every message is encoded to bytes and decoded again. */
public final class SimulatedMember implements Node<ClusterMessage> {
    static final String REFUSED_FOR_ROOM = "a write is refused because nobody has room";
    static final String INSTALLS_CHECKPOINT = "a checkpoint file is installed from another member";
    static final String INSTALLS_PAGES = "a page file is installed from another member";
    static final String COMMITS = "the page file is committed";
    static final String SHRINKS = "the page file shrinks";
    static final String REPAIRS = "a damaged page file is repaired";

    private static final long MAX_CHECKPOINT_GAP_NANOS = 200_000_000;
    private static final int DAMAGE_GAP_BYTES = 50_000;

    private final NodeEnvironment<ClusterMessage> environment;
    private final Machines machines;
    private final ReplicaSettings settings;
    private final EventLedger ledger;
    private final SimulatedDiskThreads diskThreads;

    /** Of its release. */
    private final int newestFormat;

    /** The member that this node runs or is about to; null while it waits to be made one. */
    private @Nullable MemberIdentity identity;

    private @Nullable Adapter adapter;
    private @Nullable Replica replica;
    private @Nullable Follower follower;
    private Replica.@Nullable View seenView;

    // The counters at the end of the turn that hasTurned saw.
    private long seenInstalls;
    private long seenFileBytes;

    private long hashedSlot = -1;

    /**
     * A member that does not run yet.
     *
     * @param machines the same for all nodes of a run, as is {@code ledger}
     */
    public SimulatedMember(
            NodeEnvironment<ClusterMessage> environment,
            Machines machines,
            ReplicaSettings settings,
            EventLedger ledger) {
        this.environment = environment;
        this.machines = machines;
        this.settings = SimulatedDiskThreads.cramped(settings, environment.random());
        this.diskThreads = new SimulatedDiskThreads(environment, () -> replica == null ? null : replica.keyspace());
        this.ledger = ledger;
        this.newestFormat = machines.start(environment.self());
    }

    /** The member, once it has read its disk. */
    @Nullable
    Replica replica() {
        return replica;
    }

    /** Returns whether the member has read its disk. */
    public boolean isRunning() {
        return replica != null;
    }

    /** Returns the lock table, or null unless this member leads and has served a call. */
    public @Nullable LockService lockTable() {
        return replica == null ? null : replica.lockTable();
    }

    /** A number for a request of its own node; one that is not greater than those before comes too late. */
    public long nextRequest() {
        return machines.nextRequest();
    }

    /** Whether a turn has ended since this was asked last. */
    boolean hasTurned() {
        if (replica == null || replica.view().equals(seenView)) {
            return false;
        }
        seenView = replica.view();
        probeEngine(replica.counters(), seenView.format() >= ClusterFormats.PAGED);
        return true;
    }

    private void probeEngine(MemberCounters counters, boolean isPaged) {
        Probes probes = environment.probes();
        boolean hasInstalled = counters.installedStates() > seenInstalls;
        probes.sometimes(hasInstalled && !isPaged, INSTALLS_CHECKPOINT);
        probes.sometimes(hasInstalled && isPaged, INSTALLS_PAGES);
        probes.sometimes(hasInstalled && counters.damages() > 0, REPAIRS);
        probes.sometimes(counters.checkpointTimes().sumSeconds() > 0, COMMITS);
        probes.sometimes(counters.installedStates() == 0 && counters.pages().fileBytes() < seenFileBytes / 2, SHRINKS);
        seenInstalls = counters.installedStates();
        seenFileBytes = counters.pages().fileBytes();
    }

    /** It at the end of the turn that {@link #hasTurned} saw. */
    Replica.@Nullable View seenView() {
        return seenView;
    }

    /** Whether it is to run one of these members. */
    boolean isOneOf(Set<Long> members) {
        return identity != null && members.contains(identity.memberId());
    }

    /** Whether it is to run a member that has been one, and is none of these. */
    boolean wasRemovedBy(Membership newest) {
        return identity != null && identity.memberId() <= newest.highestId() && !newest.contains(identity.memberId());
    }

    /** Whether it knows where one of these is. */
    boolean reachesOneOf(Set<Long> members) {
        return adapter != null && adapter.nodes.keySet().stream().anyMatch(members::contains);
    }

    /**
     * Returns the hash of the state at the slot of {@link #seenView}, once for each slot. It is empty while a worker is
     * applying the next slot, and if the state is damaged.
     */
    OptionalLong newHash() {
        if (replica == null
                || seenView == null
                || seenView.appliedSlot() == hashedSlot
                || replica.keyspace().slot() > seenView.appliedSlot()) {
            return OptionalLong.empty();
        }
        hashedSlot = seenView.appliedSlot();
        try {
            return OptionalLong.of(31 * replica.hash() + EventSamples.hash(replica));
        } catch (Unavailable | DamagedPageException _) {
            return OptionalLong.empty();
        }
    }

    /** Whether whoever watches all of its keys has been told all that anyone was. */
    boolean hasToldAll() {
        return follower != null && follower.through() >= ledger.newest();
    }

    @Override
    public void start() {
        provision();
    }

    /** Becomes the member that it is meant to be, unless it is. */
    private void provision() {
        MemberIdentity meant = machines.identity(environment.self());
        if (meant == null || meant.equals(identity)) {
            return;
        }
        if (replica != null) {
            replica.stop();
            replica = null;
            seenView = null;
        }
        if (follower != null) {
            follower.close();
            follower = null;
        }
        identity = meant;
        Adapter world = new Adapter(meant.memberId());
        adapter = world;
        environment
                .probes()
                .always(
                        FormatZeroChecker.canOpen(world.disk, newestFormat),
                        "who goes back to an older release finds a folder that it can open");
        ReplicaLoader.open(meant, settings, world, ready -> {
            if (meant.equals(identity)) {
                run(ready);
            } else {
                ready.stop();
            }
        });
    }

    /** Its process ends with it; whoever is started then knows nothing of what it has promised. */
    private void loseLog() {
        Adapter world = adapter;
        if (world != null && replica != null) {
            world.disk.list().stream().filter(name -> name.startsWith("log")).forEach(world.disk::delete);
            haltWithoutLog(world.disk);
        }
    }

    private void haltWithoutLog(Disk disk) {
        disk.sync(outcome -> {
            if (outcome == SyncOutcome.DURABLE) {
                environment.halt("its log is gone");
            }
            haltWithoutLog(disk);
        });
    }

    /** Drops the log now and then, so that a member which lags only briefly needs a state transfer. */
    private void checkpointLater(Replica running, long lastSlot) {
        var _ = environment.after(environment.random().nextLong(MAX_CHECKPOINT_GAP_NANOS), "checkpoint", () -> {
            if (running.equals(replica)) {
                long slot = running.view().appliedSlot();
                if (slot > lastSlot) {
                    var _ = running.checkpoint();
                }
                checkpointLater(running, slot);
            }
        });
    }

    /** Changes one byte in each of some values that {@link BulkScenario} has stored in the page file. */
    private void damageValues() {
        if (adapter == null || !adapter.disk.exists(PageFiles.CURRENT)) {
            return;
        }
        DiskFile file = adapter.disk.open(PageFiles.CURRENT);
        ByteBuffer filler = ByteBuffer.wrap(BulkScenario.filler(16));
        for (long at = environment.random().nextInt(DAMAGE_GAP_BYTES); at < file.size(); at += DAMAGE_GAP_BYTES) {
            ByteBuffer found = ByteBuffer.allocate(filler.capacity());
            file.read(at, found);
            if (found.flip().equals(filler)) {
                file.write(at + filler.capacity() / 2, ByteBuffer.allocate(1));
            }
        }
    }

    private void run(Replica ready) {
        replica = ready;
        if (environment.random().nextInt(3) > 0) {
            checkpointLater(ready, 0);
        }
        seenView = null;
        follower = new Follower(
                KeyRange.ALL,
                ready.keyspace().revision() + 1,
                ready::keyspace,
                task -> {
                    var _ = environment.after(0, "poll", task);
                },
                new Follower.Sink() {
                    @Override
                    public void events(long from, long through, List<Event> events) {
                        ledger.told(from, through, events, environment.probes(), "node " + environment.self());
                    }

                    @Override
                    public void compacted(long compactedRevision) {}
                });
    }

    @Override
    public void receive(int from, ClusterMessage message) {
        Replica running = replica;
        switch (message) {
            case ClusterMessage.Provision() -> provision();
            case ClusterMessage.LogLost() -> loseLog();
            case ClusterMessage.PagesDamaged() -> damageValues();
            case ClusterMessage.Restart() -> {
                if (machines.installed(environment.self()) != newestFormat) {
                    environment.halt("another release is installed");
                }
            }
            case ClusterMessage.Peer(var sender, var disk, var to, var format, var inner) -> {
                if (running != null
                        && adapter != null
                        && to == adapter.self
                        && adapter.isGenuine(sender, disk)
                        && format <= newestFormat) {
                    environment
                            .probes()
                            .always(
                                    newestFormat > 0 || FormatZeroChecker.isOfFormatZero(inner),
                                    "an older release is told what it understands",
                                    inner::toString);
                    adapter.heard(sender, from);
                    running.receive(sender, inner);
                }
            }
            case ClusterMessage.Request(var id, var ask) -> {
                if (!machines.delivers(from, environment.self(), id)) {
                    return;
                }
                if (running == null) {
                    environment.send(
                            from, new ClusterMessage.Answer(id, new Result.Failed(true, "it does not run yet")));
                    return;
                }
                boolean isRemoved = running.view().errors().contains(Replica.REMOVED);
                CompletableFuture<Result> served = serve(running, ask);
                environment
                        .probes()
                        .always(
                                !isRemoved || !needsCluster(ask) || isDefinitelyFailed(served),
                                "who knows to be removed refuses at once",
                                ask::toString);
                var _ = served.whenComplete((result, failure) -> environment.send(
                        from, new ClusterMessage.Answer(id, failure == null ? result : failed(failure))));
            }
            case ClusterMessage.Answer _, ClusterMessage.Beside _ ->
                throw new IllegalStateException("a member was sent " + message);
        }
    }

    /** Whether a member alone cannot do it. */
    private static boolean needsCluster(Ask ask) {
        return switch (ask) {
            case Ask.Submit _,
                    Ask.SubmitEvents _,
                    Ask.ReadLatest _,
                    Ask.KeepAlive _,
                    Ask.Change _,
                    Ask.Transfer _,
                    Ask.Format _ -> true;
            case Ask.Begin(var isStrict) -> isStrict;
            case Ask.Read _, Ask.Query _, Ask.Lock _, Ask.Follow _, Ask.Members _ -> false;
        };
    }

    private static boolean isDefinitelyFailed(CompletableFuture<Result> served) {
        return served.isCompletedExceptionally()
                && cause(served.exceptionNow()) instanceof Unavailable unavailable
                && unavailable.definite()
                && Replica.REMOVED.equals(unavailable.getMessage());
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException wrapped && wrapped.getCause() != null
                ? wrapped.getCause()
                : failure;
    }

    private CompletableFuture<Result> serve(Replica replica, Ask ask) {
        return switch (ask) {
            case Ask.Begin(var isStrict) ->
                isStrict
                        ? replica.readIndex().thenApply(Result.Revision::new)
                        : CompletableFuture.completedFuture(
                                new Result.Revision(replica.keyspace().revision()));
            case Ask.Read(var range) -> read(replica, range);
            case Ask.ReadLatest(var range) -> replica.readIndex().thenCompose(_ -> read(replica, range));
            case Ask.Query(var read) -> replica.keyspace().query(read);
            case Ask.Lock(var call) -> replica.lock(call).thenApply(Result.Locked::new);
            case Ask.Submit(var command) -> replica.submit(command).thenApply(this::submitted);
            case Ask.SubmitEvents(var command) ->
                EventSamples.submit(replica, command, environment.nanoTime()).thenApply(Result.Applied::new);
            case Ask.KeepAlive(var lease) ->
                replica.requestFromLeader(new RequestBody.KeepAlive(lease)).thenApply(Result.TimeToLive::new);
            case Ask.Follow(var range, var fromRevision) -> follow(replica, range, fromRevision);
            case Ask.Members() -> CompletableFuture.completedFuture(new Result.Members(replica.members()));
            case Ask.Format() ->
                replica.readIndex().thenCompose(done -> {
                    CompletableFuture<Result> future = new CompletableFuture<>();
                    // The view is that of the turn before.
                    var _ = environment.after(
                            0,
                            "look",
                            () -> future.complete(
                                    new Result.Format(replica.view().format())));
                    return future;
                });
            case Ask.Change(var change) ->
                replica.requestFromLeader(new RequestBody.Change(change)).thenApply(done -> new Result.Changed());
            case Ask.Transfer(var to) ->
                replica.requestFromLeader(new RequestBody.Transfer(to)).thenApply(done -> new Result.Changed());
        };
    }

    private static CompletableFuture<Result> read(Replica replica, Operation.Range range) {
        return replica.keyspace().query(view -> new Result.Got(view.revision(), view.range(range)));
    }

    /** What is refused for want of room is refused before it is proposed: a quota is never reached here. */
    private Result submitted(Reply reply) {
        boolean isRefused = reply.response() instanceof Response.Refused(Refusal.NoSpace());
        environment.probes().sometimes(isRefused, REFUSED_FOR_ROOM);
        return isRefused
                ? new Result.Failed(true, reply.response().toString())
                : new Result.Got(reply.revision(), reply.response());
    }

    private CompletableFuture<Result> follow(Replica replica, KeyRange range, long fromRevision) {
        CompletableFuture<Result> future = new CompletableFuture<>();
        Follower once = new Follower(
                range,
                fromRevision,
                replica::keyspace,
                task -> {
                    var _ = environment.after(0, "poll", task);
                },
                new Follower.Sink() {
                    @Override
                    public void events(long from, long through, List<Event> events) {
                        future.complete(new Result.Followed(from, through, events));
                    }

                    @Override
                    public void compacted(long compactedRevision) {
                        future.complete(new Result.Compacted(compactedRevision));
                    }
                });
        return future.whenComplete((result, failure) -> once.close());
    }

    private Result failed(Throwable failure) {
        return switch (failure instanceof CompletionException wrapped ? wrapped.getCause() : failure) {
            case Unavailable unavailable -> {
                environment
                        .probes()
                        .sometimes(
                                unavailable.reason() == Unavailable.Reason.LEADER_CHANGED && unavailable.definite(),
                                "a batch is overtaken");
                yield new Result.Failed(unavailable.definite(), unavailable.toString());
            }
            case ChangeRefused refused -> new Result.Failed(true, refused.toString());
            case null, default -> throw new IllegalStateException(failure);
        };
    }

    /** The world of one member on this node. */
    private final class Adapter implements MemberEnvironment {
        private final long self;
        private final Disk disk;

        /** The nodes of members that are reached. */
        private final Map<Long, Integer> nodes = new HashMap<>();

        /** The numbers of their disks, 0 for any. */
        private final Map<Long, Long> disks = new HashMap<>();

        private long ownDisk;
        private int format;

        /** From where each member spoke last. */
        private final Map<Long, Integer> heard = new HashMap<>();

        /** To whom the newest batch that was forwarded went. */
        private @Nullable BatchId forwarded;

        private long forwardedTo;

        Adapter(long self) {
            this.self = self;
            disk = new MemberFolder(environment.disk(), self);
        }

        @Override
        public Disk disk() {
            return disk;
        }

        @Override
        public long nanoTime() {
            return environment.nanoTime();
        }

        @Override
        public long wallMillis() {
            return environment.wallMillis();
        }

        @Override
        public RandomGenerator random() {
            return environment.random();
        }

        @Override
        public void after(long delayNanos, String name, Runnable task) {
            var _ = environment.after(delayNanos, name, task);
        }

        @Override
        public <T> void offload(Supplier<T> task, Consumer<T> completion) {
            diskThreads.offload(task, completion);
        }

        @Override
        public Executor readers() {
            return diskThreads;
        }

        @Override
        public void soon(Runnable task) {
            var _ = environment.after(0, "turn", task);
        }

        @Override
        public void send(long to, PeerMessage message) {
            probe(to, message);
            Integer node = nodes.get(to);
            if (node != null) {
                send(node, to, message);
            }
        }

        void heard(long member, int node) {
            heard.put(member, node);
        }

        @Override
        public void reply(long to, PeerMessage message) {
            Integer node = heard.get(to);
            if (node != null) {
                send(node, to, message);
            }
        }

        private void send(int node, long to, PeerMessage message) {
            ByteBuf frame = Unpooled.buffer();
            PeerCodec.encode(message, frame);
            frame.skipBytes(Integer.BYTES);
            environment.send(node, new ClusterMessage.Peer(self, ownDisk, to, format, PeerCodec.decode(frame)));
        }

        private void probe(long to, PeerMessage message) {
            switch (message) {
                case PeerMessage.Relayed(var from, var _, var inner) -> {
                    environment.probes().sometimes(from == self, "a detour is used");
                    if (from == self) {
                        probe(to, inner);
                    }
                }
                case PeerMessage.Forward(var name, var _) -> {
                    environment
                            .probes()
                            .sometimes(
                                    name.equals(forwarded) && to != forwardedTo,
                                    "a batch is sent again after a change of leaders");
                    forwarded = name;
                    forwardedTo = to;
                }
                case PeerMessage.Consensus _,
                        PeerMessage.LeaderRequest _,
                        PeerMessage.LeaderResponse _,
                        PeerMessage.Reachability _,
                        PeerMessage.Full _,
                        PeerMessage.LockRequest _,
                        PeerMessage.LockResponse _,
                        PeerMessage.PagesFull _,
                        PeerMessage.FetchState _,
                        PeerMessage.FetchedState _,
                        PeerMessage.Removed _ -> {}
            }
        }

        @Override
        public void flush() {}

        @Override
        public int newestFormat() {
            return newestFormat;
        }

        @Override
        public int targetFormat() {
            return machines.isFormatHeld() ? 0 : newestFormat;
        }

        /** Passes follow each other, so that they meet every fault. */
        @Override
        public ScrubPace scrubPace() {
            return new ScrubPace(Duration.ofSeconds(1), Duration.ofSeconds(3), /* stepBytes= */ 64 << 10);
        }

        @Override
        public void setDiskId(long disk) {
            ownDisk = disk;
        }

        @Override
        public void setHandshakeFormat(int later) {
            format = later;
        }

        @Override
        public void connectPeer(MemberInfo member, long disk) {
            nodes.put(member.id(), Machines.node(member));
            disks.put(member.id(), disk);
        }

        @Override
        public void retainPeers(Set<Long> members) {
            nodes.keySet().retainAll(members);
            disks.keySet().retainAll(members);
        }

        @Override
        public void log(String line) {
            environment.log(line);
        }

        /** Whether that is the member that it says it is, as far as this one knows. */
        boolean isGenuine(long member, long disk) {
            long known = disks.getOrDefault(member, 0L);
            return known == 0 || known == disk;
        }

        @Override
        public void fatal(String reason) {
            environment.halt(reason);
        }
    }
}
