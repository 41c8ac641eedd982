package io.headgate.bench.store;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A three-member store cluster on loopback, one process per member. It can be stopped and restarted with its data.
 * Confined to one thread.
 */
final class StoreCluster implements AutoCloseable {
    static final int MEMBERS = 3;

    private static final Duration READY_LIMIT = Duration.ofMinutes(5);
    /** A member without a leader may hold a read for seconds: ask the next one instead. */
    private static final Duration ATTEMPT_LIMIT = Duration.ofMillis(500);

    private static final Duration CALL_LIMIT = Duration.ofSeconds(30);
    private static final int POLL_MILLIS = 5;
    private static final String READ = "an answer to a linearizable read";

    private final StoreSubject subject;
    private final Path folder;
    private final List<StoreSubject.Member> members;
    private final List<ServerProcess> servers = new ArrayList<>();

    private StoreCluster(StoreSubject subject, Path folder, List<StoreSubject.Member> members) {
        this.subject = subject;
        this.folder = folder;
        this.members = List.copyOf(members);
    }

    /** Makes the members' folders in {@code parent} and chooses their ports; nothing runs yet. */
    static StoreCluster create(StoreSubject subject, Path parent) throws IOException {
        var folder = Files.createTempDirectory(parent, subject.name());
        var ports = BenchPorts.free(2 * MEMBERS);
        var members = new ArrayList<StoreSubject.Member>();
        for (int index = 0; index < MEMBERS; index++) {
            var name = "n" + (index + 1);
            members.add(new StoreSubject.Member(
                    name, folder.resolve(name), ports.get(2 * index), ports.get(2 * index + 1)));
        }
        return new StoreCluster(subject, folder, members);
    }

    StoreSubject subject() {
        return subject;
    }

    /** Starts every member, and waits for none. */
    void start() throws IOException {
        for (var member : members) {
            var log = folder.resolve(member.name() + ".log");
            servers.add(
                    ServerProcess.start(subject.name() + " " + member.name(), subject.launch(member, members), log));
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
        throw new BenchFailure(subject.name() + ": no member leads (expected: one of " + MEMBERS + ")");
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
