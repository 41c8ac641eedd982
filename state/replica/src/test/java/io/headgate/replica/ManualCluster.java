package io.headgate.replica;

import io.headgate.consensus.PaxosStatus;
import io.headgate.replica.policy.ScrubPace;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.simulation.FragileDisk;
import io.headgate.store.MemberInfo;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Complete members under the control of a test: they run, write and exchange messages only when the test steps them.
 * Member n starts an election about n ms after the election timeout. Used for cases that a simulation reaches too
 * rarely.
 */
final class ManualCluster {
    private static final long WALL_MILLIS = 1_800_000_000_000L;

    static final ReplicaSettings SETTINGS = ClusterScenario.SETTINGS;
    private static final int MILLI = 1_000_000;

    /** Longer than it takes to ask for something and get it. */
    private static final int REPEAT_ROUNDS = 9;

    private record Parcel(long from, long disk, long to, PeerMessage message) {}

    /** A second copy of a parcel, and the round in which it arrives. */
    private record Copy(long atRound, Parcel parcel) {}

    private record Task(long atNanos, long number, Runnable todo) {}

    private final int founders;
    private final List<Member> members;
    private final List<Parcel> network = new ArrayList<>();
    private final Deque<Copy> copies = new ArrayDeque<>();
    private long rounds;
    private boolean repeats;
    private long checkpointParts;
    private long nowNanos;
    private long taskNumbers;

    /** That many founders, and one more that is to join. None of them has started. */
    ManualCluster(int founders) {
        this.founders = founders;
        members = LongStream.rangeClosed(1, founders + 1).mapToObj(Member::new).toList();
    }

    Member member(long id) {
        return members.get((int) id - 1);
    }

    /**
     * Lets these run and talk to one another, and ends their syncs, until they have nothing left to do at this time.
     */
    void run(Member... those) {
        boolean goesOn = true;
        while (goesOn) {
            goesOn = step(those);
        }
    }

    /** One round of {@link #run}, with one sync each. Returns whether there was anything to do. */
    boolean step(Member... those) {
        boolean isBusy = deliver(List.of(those));
        for (Member member : those) {
            isBusy |= member.runTasks();
            isBusy |= member.disk.endSync();
        }
        return isBusy;
    }

    /** Time passes for all, and these do what becomes due. */
    void pass(int millis, Member... those) {
        for (int i = 0; i < millis; i++) {
            nowNanos += MILLI;
            run(those);
        }
    }

    /** Advances all clocks at once, as if the machines had been suspended. */
    void suspend(Duration time) {
        nowNanos += time.toNanos();
    }

    /** Whatever is under way is lost. */
    void drop() {
        network.clear();
    }

    /** Removes the responses in flight to a member, and returns a task that delivers them late. */
    Runnable delayResponses(Member to) {
        List<Parcel> delayed = network.stream()
                .filter(parcel -> parcel.to == to.id && parcel.message instanceof PeerMessage.LeaderResponse)
                .toList();
        if (delayed.isEmpty()) {
            throw new IllegalStateException("no response is in flight to member " + to.id);
        }
        network.removeAll(delayed);
        return () -> delayed.forEach(to::arrive);
    }

    /** What the consensus of a member has sent to another and is still under way. */
    List<io.headgate.consensus.PaxosMessage> underWay(Member from, Member to) {
        List<io.headgate.consensus.PaxosMessage> messages = new ArrayList<>();
        for (Parcel parcel : network) {
            if (parcel.from == from.id
                    && parcel.to == to.id
                    && parcel.message instanceof PeerMessage.Consensus(var message)) {
                messages.add(message);
            }
        }
        return messages;
    }

    /** From now on whatever arrives does so once more, {@value #REPEAT_ROUNDS} rounds later. */
    void repeatAll() {
        repeats = true;
    }

    /** How many parts of checkpoints leaders have sent. */
    long checkpointParts() {
        return checkpointParts;
    }

    private boolean deliver(List<Member> those) {
        rounds++;
        while (!copies.isEmpty() && copies.element().atRound <= rounds) {
            Parcel copy = copies.remove().parcel;
            member(copy.to).arrive(copy);
        }
        List<Parcel> arriving = network.stream()
                .filter(parcel -> those.contains(member(parcel.to)) && those.contains(member(parcel.from)))
                .toList();
        network.removeAll(arriving);
        for (Parcel parcel : arriving) {
            member(parcel.to).arrive(parcel);
            if (repeats) {
                copies.add(new Copy(rounds + REPEAT_ROUNDS, parcel));
            }
        }
        return !arriving.isEmpty() || !copies.isEmpty();
    }

    /** One member and its machine. */
    final class Member implements MemberEnvironment {
        final long id;
        final List<String> logged = new ArrayList<>();

        /** Replaced only immediately before a start. */
        FragileDisk disk = new FragileDisk();

        long clockErrorMillis;

        /** As of the next start. */
        ReplicaSettings settings = SETTINGS;

        HeapUsage heap = HeapUsage.UNLIMITED;
        long freeDiskBytes = Long.MAX_VALUE;

        /** As of the next start. */
        ScrubPace scrubPace = ScrubPace.DEFAULT;

        /** As of the next start. */
        List<String> clientUrls = List.of();

        /** Of its release, as of the next start. */
        int newestFormat = ClusterFormats.NEWEST;

        private final PriorityQueue<Task> tasks =
                new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::number));

        private final Map<Long, Long> disks = new HashMap<>();
        private @Nullable Replica replica;
        private @Nullable List<Runnable> heldDiskWork;
        private long ownDisk;
        private long draws;

        private Member(long id) {
            this.id = id;
        }

        /** Its power fails, and it starts again. */
        void failPower() {
            disk.failPower(/* seed= */ 0);
            start();
        }

        /** Its process starts; what it was before, if it was, has ended. */
        void start() {
            tasks.clear();
            disks.clear();
            replica = null;
            List<MemberInfo> others = members.stream()
                    .filter(member -> member != this && member.id <= founders)
                    .map(Member::info)
                    .toList();
            ReplicaLoader.open(
                    new MemberIdentity(1, info(), others, /* isJoining= */ id > founders),
                    settings,
                    this,
                    ready -> replica = ready);
        }

        private MemberInfo info() {
            return new MemberInfo(id, "m" + id, List.of(url()), clientUrls, false);
        }

        String url() {
            return "manual://" + id;
        }

        boolean isRunning() {
            return replica != null;
        }

        Replica replica() {
            if (replica == null) {
                throw new IllegalStateException("member " + id + " does not run");
            }
            return replica;
        }

        PaxosStatus consensus() {
            return replica().view().consensus();
        }

        boolean leads() {
            return consensus().role() == PaxosStatus.Role.LEADER && consensus().serving();
        }

        /** A message of the consensus comes from a peer. */
        void receive(Member from, io.headgate.consensus.PaxosMessage message) {
            replica().receive(from.id, new PeerMessage.Consensus(message));
        }

        private void arrive(Parcel parcel) {
            long known = disks.getOrDefault(parcel.from, 0L);
            if (replica != null && (known == 0 || known == parcel.disk)) {
                replica.receive(parcel.from, parcel.message);
            }
        }

        private boolean runTasks() {
            boolean hasRun = false;
            while (!tasks.isEmpty() && tasks.element().atNanos - nowNanos <= 0) {
                tasks.remove().todo.run();
                hasRun = true;
            }
            return hasRun;
        }

        @Override
        public FragileDisk disk() {
            return disk;
        }

        @Override
        public long freeDiskBytes() {
            return freeDiskBytes;
        }

        @Override
        public HeapUsage heap() {
            return heap;
        }

        @Override
        public ScrubPace scrubPace() {
            return scrubPace;
        }

        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public long wallMillis() {
            return WALL_MILLIS + nowNanos / 1_000_000 + clockErrorMillis;
        }

        /** Never the same number twice, and always about the same: half of it, modulo whatever, is n ms. */
        @Override
        public RandomGenerator random() {
            return () -> id * 2 * MILLI + 2 * draws++;
        }

        @Override
        public void after(long delayNanos, String name, Runnable task) {
            tasks.add(new Task(nowNanos + delayNanos, taskNumbers++, task));
        }

        @Override
        public <T> void offload(Supplier<T> task, Consumer<T> completion) {
            readers().execute(() -> completion.accept(task.get()));
        }

        @Override
        public Executor readers() {
            return task -> {
                if (heldDiskWork == null) {
                    after(0, "disk work", task);
                } else {
                    heldDiskWork.add(task);
                }
            };
        }

        /** Keeps all new work on the page file from running, until {@link #releaseDiskWork}. The log is unaffected. */
        void holdDiskWork() {
            heldDiskWork = new ArrayList<>();
        }

        void releaseDiskWork() {
            List<Runnable> held = heldDiskWork == null ? List.of() : heldDiskWork;
            heldDiskWork = null;
            held.forEach(readers()::execute);
        }

        @Override
        public void soon(Runnable task) {
            after(0, "turn", task);
        }

        /** What goes back goes as anything else does. */
        @Override
        public void reply(long to, PeerMessage message) {
            send(to, message);
        }

        @Override
        public void send(long to, PeerMessage message) {
            network.add(new Parcel(id, ownDisk, to, message));
            if (message instanceof PeerMessage.Consensus(io.headgate.consensus.PaxosMessage.Install _)) {
                checkpointParts++;
            }
        }

        @Override
        public void flush() {}

        @Override
        public void setDiskId(long number) {
            ownDisk = number;
        }

        @Override
        public int newestFormat() {
            return newestFormat;
        }

        @Override
        public int targetFormat() {
            return newestFormat;
        }

        @Override
        public void setHandshakeFormat(int format) {}

        @Override
        public void connectPeer(MemberInfo member, long number) {
            disks.put(member.id(), number);
        }

        @Override
        public void retainPeers(Set<Long> kept) {
            disks.keySet().retainAll(kept);
        }

        @Override
        public void log(String line) {
            logged.add(line);
        }

        @Override
        public void fatal(String reason) {
            throw new IllegalStateException("member " + id + " ends: " + reason);
        }
    }
}
