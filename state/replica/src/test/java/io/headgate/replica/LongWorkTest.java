package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.disk.FileDisk;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.MemberInfo;
import io.headgate.store.Operation;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a member on a real event loop, which polls its sockets once per iteration. Work that repeatedly reschedules
 * itself within one iteration would keep clients and peers waiting.
 */
final class LongWorkTest {
    private final NettyTransport sockets = NettyTransport.best();
    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(/* nThreads= */ 1, sockets.handler());
    private final EventLoop loop = group.next();
    private FileDisk disk;
    private RunningMember member;

    @BeforeEach
    void start(@TempDir Path folder) {
        disk = FileDisk.open(folder, loop);
        var self = new MemberInfo(1, "n1", List.of(), List.of(), /* learner= */ false);
        var identity = new MemberIdentity(7, self, List.of(), /* isJoining= */ false);
        member = RunningMember.start(
                        loop, sockets, disk, identity, ReplicaSettings.DEFAULT, () -> PeerTls.NONE, null, _ -> {})
                .join();
    }

    @AfterEach
    void stop() {
        member.close();
        loop.submit(disk::close).syncUninterruptibly();
        group.shutdownGracefully(/* quietPeriod= */ 0, /* timeout= */ 5, TimeUnit.SECONDS);
    }

    private void put(int keys, int valueBytes) {
        Bytes value = Bytes.of("v".repeat(valueBytes));
        IntStream.range(0, keys)
                .mapToObj(key -> member.submit(new Command.Execute(Operation.Put.of(Bytes.of("key " + key), value))))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** What a figure was in the rounds of the loop from now on, until it is enough. */
    private CompletableFuture<SortedSet<Long>> inEachRound(LongSupplier figure, BooleanSupplier isEnough) {
        var seen = new CompletableFuture<SortedSet<Long>>();
        look(figure, isEnough, new TreeSet<>(), seen);
        return seen.orTimeout(1, TimeUnit.MINUTES);
    }

    private void look(
            LongSupplier figure,
            BooleanSupplier isEnough,
            SortedSet<Long> values,
            CompletableFuture<SortedSet<Long>> seen) {
        Runnable once = () -> {
            values.add(figure.getAsLong());
            if (isEnough.getAsBoolean()) {
                seen.complete(values);
            } else {
                look(figure, isEnough, values, seen);
            }
        };
        var _ = loop.schedule(once, 0, TimeUnit.NANOSECONDS);
    }

    @Test
    void whatWasCompactedIsFreedInManyRounds() {
        put(10_000, 500);
        put(10_000, 1);
        long full = member.keyspace().storeBytes();
        var sizes = inEachRound(
                member.keyspace()::storeBytes, () -> member.keyspace().storeBytes() < full / 2);

        member.submit(new Command.Compact(member.keyspace().revision())).join();

        assertThat(sizes.join()).hasSizeGreaterThan(5);
    }
}
