package io.headgate.failover.fencing;

import io.headgate.store.BackupWriter;
import io.headgate.store.Command;
import io.headgate.store.Keyspace;
import io.headgate.store.Member;
import io.headgate.store.MemberInfo;
import io.headgate.store.MemberStatus;
import io.headgate.store.MembershipChange;
import io.headgate.store.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A store member as seen by a client that can be partitioned from it. Requests get no response during a partition. */
final class PartitionedMember implements Member {
    private final Member member;
    private volatile boolean isCut;

    PartitionedMember(Member member) {
        this.member = member;
    }

    void cut(boolean whether) {
        isCut = whether;
    }

    private <T> CompletableFuture<T> ask(Supplier<CompletableFuture<T>> question) {
        return isCut ? new CompletableFuture<>() : question.get();
    }

    @Override
    public Keyspace keyspace() {
        return member.keyspace();
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        return ask(() -> member.submit(command));
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        return ask(member::readIndex);
    }

    @Override
    public CompletableFuture<Long> keepAlive(long lease) {
        return ask(() -> member.keepAlive(lease));
    }

    @Override
    public CompletableFuture<Long> timeToLive(long lease) {
        return ask(() -> member.timeToLive(lease));
    }

    @Override
    public List<MemberInfo> members() {
        return member.members();
    }

    @Override
    public CompletableFuture<List<MemberInfo>> change(MembershipChange change) {
        return ask(() -> member.change(change));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long to) {
        return ask(() -> member.transferLeadership(to));
    }

    @Override
    public MemberStatus status() {
        return member.status();
    }

    @Override
    public long round() {
        return member.round();
    }

    @Override
    public CompletableFuture<BackupWriter> backup() {
        return ask(member::backup);
    }

    @Override
    public CompletableFuture<Void> checkpoint() {
        return ask(member::checkpoint);
    }
}
