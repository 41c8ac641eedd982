package io.headgate.bench.store;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.KernelCounters;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A store cluster on loopback, one process per member. It can be stopped and restarted with its data.
 * Confined to one thread.
 */
final class StoreCluster implements AutoCloseable {
    static final int MEMBERS = 3;

    private static final Duration READY_LIMIT = Duration.ofMinutes(5);
    /** A member without a leader may hold a read for seconds: ask the next one instead. */
    private static final Duration ATTEMPT_LIMIT = Duration.ofMillis(500);

    private static final Duration CALL_LIMIT = Duration.ofSeconds(30);
    private static final Duration COMPACTION_LIMIT = Duration.ofMinutes(10);
    /** A compaction is over when the members have been idle, and the data file unchanged, for this long. */
    private static final Duration COMPACTION_QUIET = Duration.ofSeconds(3);

    private static final int POLL_MILLIS = 5;
    private static final String READ = "an answer to a linearizable read";

    private final StoreSubject subject;
    private final Path folder;
    private final List<StoreSubject.Member> members = new ArrayList<>();
    private final List<String> options;
    private final List<ServerProcess> servers = new ArrayList<>();

    private StoreCluster(StoreSubject subject, Path folder, List<String> options) {
        this.subject = subject;
        this.folder = folder;
        this.options = List.copyOf(options);
    }

    /** Prepares a cluster of three members with default settings. */
    static StoreCluster create(StoreSubject subject, Path parent) throws IOException {
        return create(subject, parent, MEMBERS, /* options= */ List.of());
    }

    /**
     * Creates a directory in {@code parent} and chooses the members' ports; nothing runs yet.
     *
     * @param options appended to each member's command line
     */
    static StoreCluster create(StoreSubject subject, Path parent, int size, List<String> options) throws IOException {
        var cluster = new StoreCluster(subject, Files.createTempDirectory(parent, subject.name()), options);
        var ports = BenchPorts.free(2 * size);
        for (int index = 0; index < size; index++) {
            cluster.members.add(cluster.nextMember(ports.subList(2 * index, 2 * index + 2)));
        }
        return cluster;
    }

    /** Chooses the name, directory and ports of a member to {@link #add}. */
    StoreSubject.Member nextMember() throws IOException {
        return nextMember(BenchPorts.free(2));
    }

    private StoreSubject.Member nextMember(List<Integer> ports) {
        var name = "n" + (members.size() + 1);
        return new StoreSubject.Member(name, folder.resolve(name), ports.getFirst(), ports.getLast());
    }

    StoreSubject subject() {
        return subject;
    }

    /** Starts every member, and waits for none. */
    void start() throws IOException {
        for (var member : members) {
            start(member, subject.launch(member, members));
        }
    }

    /** Starts a member that joins the running cluster. The cluster cannot be restarted afterwards. */
    void add(StoreSubject.Member member, ServerLaunch launch) throws IOException {
        members.add(member);
        start(member, launch);
    }

    private void start(StoreSubject.Member member, ServerLaunch launch) throws IOException {
        servers.add(launch(member, launch));
    }

    private ServerProcess launch(StoreSubject.Member member, ServerLaunch launch) throws IOException {
        var log = folder.resolve(member.name() + ".log");
        return ServerProcess.start(subject.name() + " " + member.name(), launch.with(options), log);
    }

    /** Kills the members with these indexes, and starts them again after the outage. */
    void killFor(List<Integer> indexes, Duration outage) throws IOException, InterruptedException {
        for (int index : indexes) {
            servers.get(index).requireAlive("a running member");
            servers.get(index).kill();
        }
        Thread.sleep(outage);
        for (int index : indexes) {
            servers.get(index).close();
            servers.set(index, launch(members.get(index), subject.launch(members.get(index), members)));
        }
    }

    void suspendFor(List<Integer> indexes, Duration outage) throws IOException, InterruptedException {
        for (int index : indexes) {
            servers.get(index).suspend();
        }
        Thread.sleep(outage);
        for (int index : indexes) {
            servers.get(index).resume();
        }
    }

    /** Returns the first member that promptly reports itself as the leader. */
    OptionalInt leaderIndex() {
        return IntStream.range(0, members.size())
                .filter(index -> leads(members.get(index)))
                .findFirst();
    }

    private static boolean leads(StoreSubject.Member member) {
        try {
            var status = EtcdWireMessages.parseStatus(GrpcClientLoop.call(
                    member.clientPort(), EtcdWireMessages.STATUS, EtcdWireMessages.status(), ATTEMPT_LIMIT));
            return status.leader() == status.member();
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * Waits until one member, whichever is first, answers a linearizable read.
     *
     * @throws BenchFailure with the end of a member's log, when it ends or none has answered within five minutes
     */
    void awaitOne() throws IOException, InterruptedException {
        await(members, READ, StoreCluster::reads);
    }

    /** The same until one takes a put. */
    void awaitPut() throws IOException, InterruptedException {
        await(members, "an answer to a put", StoreCluster::takesPut);
    }

    /** Waits until every member answers a linearizable read. */
    void awaitAll() throws IOException, InterruptedException {
        for (var member : members) {
            await(List.of(member), READ, StoreCluster::reads);
        }
    }

    private void await(List<StoreSubject.Member> some, String expected, Predicate<StoreSubject.Member> gives)
            throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + READY_LIMIT.toNanos();
        for (int turn = 0; ; turn++) {
            var member = some.get(turn % some.size());
            if (gives.test(member)) {
                return;
            }
            var server = servers.get(members.indexOf(member));
            server.requireAlive(expected);
            if (deadlineNanos - System.nanoTime() <= 0) {
                throw new BenchFailure(subject.name() + " " + member.name() + ": nothing (expected: " + expected
                        + " within " + READY_LIMIT.toSeconds() + " s)\n" + server.logTail());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static boolean reads(StoreSubject.Member member) {
        return answers(member, EtcdWireMessages.RANGE, EtcdWireMessages.get(ExpectedKeys.key(0)));
    }

    private static boolean takesPut(StoreSubject.Member member) {
        return answers(member, EtcdWireMessages.PUT, EtcdWireMessages.put(ExpectedKeys.key(0), ExpectedKeys.value(0)));
    }

    private static boolean answers(StoreSubject.Member member, String method, byte[] message) {
        int port = member.clientPort();
        try {
            if (EtcdWireMessages.parseStatus(GrpcClientLoop.call(
                                    port, EtcdWireMessages.STATUS, EtcdWireMessages.status(), ATTEMPT_LIMIT))
                            .leader()
                    == 0) {
                return false;
            }
            GrpcClientLoop.call(port, method, message, ATTEMPT_LIMIT);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * The port at which the leader serves clients.
     *
     * @throws BenchFailure when no member says that it leads
     */
    int leaderPort() throws IOException {
        for (var member : members) {
            var status = EtcdWireMessages.parseStatus(
                    call(member.clientPort(), EtcdWireMessages.STATUS, EtcdWireMessages.status()));
            if (status.leader() == status.member()) {
                return member.clientPort();
            }
        }
        throw new BenchFailure(subject.name() + ": no member leads (expected: one of " + members.size() + ")");
    }

    /** The ports at which members serve clients, the leader's among them. */
    List<Integer> clientPorts() {
        return members.stream().map(StoreSubject.Member::clientPort).toList();
    }

    /** The ports at which members serve clients that do not lead. */
    List<Integer> followerPorts() throws IOException {
        int leader = leaderPort();
        return clientPorts().stream().filter(port -> port != leader).toList();
    }

    /** Every key of the benchmark's, as of now. */
    EtcdWireMessages.Range keys() throws IOException {
        return EtcdWireMessages.parseRange(call(
                leaderPort(), EtcdWireMessages.RANGE, EtcdWireMessages.range(ExpectedKeys.key(0), ExpectedKeys.END)));
    }

    /** The number of the benchmark's keys, as of now, with the store's revision. */
    EtcdWireMessages.Range count() throws IOException {
        return EtcdWireMessages.parseRange(call(
                leaderPort(), EtcdWireMessages.RANGE, EtcdWireMessages.count(ExpectedKeys.key(0), ExpectedKeys.END)));
    }

    /** Makes one call to the member at that port. */
    byte[] call(int port, String method, byte[] message) throws IOException {
        return GrpcClientLoop.call(port, method, message, CALL_LIMIT);
    }

    /** Compacts the whole history, and waits until the members have finished the work that this causes. */
    void compact() throws IOException, InterruptedException {
        var request = EtcdWireMessages.compact(count().revision());
        GrpcClientLoop.call(leaderPort(), EtcdWireMessages.COMPACT, request, COMPACTION_LIMIT);
        var clock = CpuClock.ofThisMachine();
        long begin = System.nanoTime();
        long quietSince = begin;
        while (System.nanoTime() - quietSince < COMPACTION_QUIET.toNanos()) {
            if (System.nanoTime() - begin > COMPACTION_LIMIT.toNanos()) {
                throw new BenchFailure(subject.name() + ": still busy after a compaction (expected: idle within "
                        + COMPACTION_LIMIT.toSeconds() + " s)");
            }
            long bytes = dataFileBytes();
            var before = clock.sample(pids());
            TimeUnit.SECONDS.sleep(1);
            boolean busy = before.until(clock.sample(pids())).nanos() > TimeUnit.SECONDS.toNanos(1) / 10;
            if (busy || dataFileBytes() != bytes) {
                quietSince = System.nanoTime();
            }
        }
    }

    /** Waits a few seconds at most for every member to become idle. */
    void awaitRest(CpuClock clock) throws IOException, InterruptedException {
        for (var server : servers) {
            server.awaitRest(clock);
        }
    }

    /** Returns the size of the first member's data file, or 0 for a build that has none. */
    long dataFileBytes() throws IOException {
        var file = subject.dataFile(members.getFirst());
        return Files.exists(file) ? Files.size(file) : 0;
    }

    /** Returns each member's peak resident memory since its start or the last reset. */
    List<Long> peakResidentBytes() throws IOException {
        var peaks = new ArrayList<Long>();
        for (var server : servers) {
            server.requireAlive("a running member");
            peaks.add(KernelCounters.greatestResidentBytes(server.pids()));
        }
        return peaks;
    }

    /** Returns the end of each member's log. */
    String logTails() throws IOException {
        var tails = new StringBuilder();
        for (int index = 0; index < servers.size(); index++) {
            tails.append("log of ").append(members.get(index).name()).append(":\n");
            tails.append(servers.get(index).logTail());
        }
        return tails.toString();
    }

    /** Every process of every member. */
    List<Long> pids() {
        return servers.stream().flatMap(server -> server.pids().stream()).toList();
    }

    /** Ends every member; their data stays. */
    void stop() {
        servers.forEach(ServerProcess::close);
        servers.clear();
    }

    /** Ends every member without a warning; their data stays as it is then. */
    void kill() {
        servers.forEach(ServerProcess::kill);
        stop();
    }

    /** Ends every member and deletes their data. */
    @Override
    public void close() throws IOException {
        stop();
        ScratchDirectory.delete(folder);
    }
}
