package io.headgate.etcd;

import io.grpc.ServerServiceDefinition;
import io.headgate.etcd.TransactionsProto.BeginRequest;
import io.headgate.etcd.TransactionsProto.BeginResponse;
import io.headgate.etcd.TransactionsProto.CommitRequest;
import io.headgate.etcd.TransactionsProto.CommitResponse;
import io.headgate.etcd.auth.EtcdCaller;
import io.headgate.store.Command;
import io.headgate.store.CommitOutcome;
import io.headgate.store.Member;
import io.headgate.store.Response;
import io.headgate.store.Unavailable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Implements Headgate's gRPC service for interactive transactions. It keeps no state between Begin and Commit: the
 * Commit request carries the read set and the writes.
 */
final class TransactionsService {
    private final Member member;
    private final EtcdRequestLimits limits;

    TransactionsService(Member member, EtcdRequestLimits limits) {
        this.limits = limits;
        this.member = member;
    }

    ServerServiceDefinition definition() {
        return new GrpcServiceBuilder(TransactionsProto.getDescriptor().findServiceByName("Transactions"))
                .unary(
                        "Begin",
                        BeginRequest.getDefaultInstance(),
                        BeginResponse.getDefaultInstance(),
                        (request, _) -> begin(request))
                .unary("Commit", CommitRequest.getDefaultInstance(), CommitResponse.getDefaultInstance(), this::commit)
                .build();
    }

    private CompletableFuture<BeginResponse> begin(BeginRequest request) {
        CompletableFuture<Long> revision = switch (CommitMessages.level(request.getLevel())) {
            case STRICT -> member.readIndex();
            case SERIALIZABLE, SNAPSHOT ->
                CompletableFuture.completedFuture(member.keyspace().revision());
        };
        return revision.thenApply(
                at -> BeginResponse.newBuilder().setRevision(at).build());
    }

    private CompletableFuture<CommitResponse> commit(CommitRequest request, EtcdCaller caller) {
        if (limits.isTooLarge(request)) {
            throw EtcdError.REQUEST_TOO_LARGE.exception();
        }
        Command.Commit commit = CommitMessages.decode(request);
        return caller.submit(member, commit).handle((reply, failure) -> {
            if (failure == null) {
                return CommitMessages.encode(((Response.Ended) KvResponses.orThrow(reply.response())).outcome());
            }
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof Unavailable unavailable && !unavailable.definite()) {
                return CommitMessages.encode(
                        new CommitOutcome.Unknown(commit.id(), String.valueOf(unavailable.getMessage())));
            }
            throw new CompletionException(cause);
        });
    }
}
