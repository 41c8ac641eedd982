package io.headgate.etcd;

import com.google.protobuf.BytesValue;
import com.google.protobuf.Int64Value;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.headgate.etcd.TransactionsProto.CommitRequest;
import io.headgate.etcd.auth.EtcdCaller;
import io.headgate.store.AccessCheck;
import io.headgate.store.Bytes;
import io.headgate.store.CodecException;
import io.headgate.store.Command;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.LockCall;
import io.headgate.store.LockCodec;
import io.headgate.store.Member;
import io.headgate.store.RefusedException;
import io.headgate.store.auth.AccessRights;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@code headgate.v1.Locks}, through which nodes that are not members lock rows and validate their reads.
 * Like {@link EventsService}, it is internal to Headgate and has no schema.
 */
final class SqlLocksService {
    private static final String NAME = "headgate.v1.Locks";

    /** A lock can stall the writers of these keys, so it needs the permission to write them. */
    static final KeyRange SQL_KEYS = KeyRange.prefix(Bytes.of("/headgate/sql/"));

    /** A {@link LockCall} and its reply, in the encoding of {@link LockCodec}. */
    static final MethodDescriptor<BytesValue, BytesValue> CALL =
            method("Call", BytesValue.getDefaultInstance(), BytesValue.getDefaultInstance());

    /**
     * Checks the reads of a commit without writing. Returns the member's revision if they are unchanged, otherwise 0.
     * At the level {@code STRICT} the member catches up first.
     */
    static final MethodDescriptor<CommitRequest, Int64Value> VALIDATE =
            method("Validate", CommitRequest.getDefaultInstance(), Int64Value.getDefaultInstance());

    private final Member member;

    SqlLocksService(Member member) {
        this.member = member;
    }

    private static <Q extends Message, R extends Message> MethodDescriptor<Q, R> method(
            String name, Q request, R response) {
        return MethodDescriptor.newBuilder(ProtoUtils.marshaller(request), ProtoUtils.marshaller(response))
                .setFullMethodName(NAME + "/" + name)
                .setType(MethodDescriptor.MethodType.UNARY)
                .build();
    }

    ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(NAME)
                .addMethod(CALL, new UnaryHandler<>(this::call))
                .addMethod(VALIDATE, new UnaryHandler<>(this::validate))
                .build();
    }

    private CompletableFuture<BytesValue> call(BytesValue request, EtcdCaller caller) {
        try {
            LockCall call = LockCodec.decodeCall(request.getValue().asReadOnlyByteBuffer());
            caller.require(member.keyspace().auth(), rights -> permits(rights, call));
            return member.lock(call)
                    .thenApply(reply -> BytesValue.of(UnsafeByteOperations.unsafeWrap(LockCodec.encode(reply))));
        } catch (CodecException malformed) {
            throw Status.INVALID_ARGUMENT
                    .withDescription(malformed.getMessage())
                    .asRuntimeException();
        } catch (RefusedException denied) {
            return CompletableFuture.failedFuture(denied);
        }
    }

    /** A listing contains the keys of rows. */
    private static boolean permits(AccessRights rights, LockCall call) {
        byte[] end = Objects.requireNonNull(SQL_KEYS.to()).toArray();
        return rights.writable().covers(SQL_KEYS.from().toArray(), end)
                && (!(call instanceof LockCall.Inspect) || AccessCheck.mayRead(rights, SQL_KEYS));
    }

    private CompletableFuture<Int64Value> validate(CommitRequest request, EtcdCaller caller) {
        Command.Commit commit = CommitMessages.decode(request);
        return commit.level() == IsolationLevel.STRICT
                ? member.readIndex().thenCompose(_ -> validate(commit.reads(), commit.startedAt(), caller))
                : validate(commit.reads(), commit.startedAt(), caller);
    }

    private CompletableFuture<Int64Value> validate(List<KeyRange> reads, long since, EtcdCaller caller) {
        return member.keyspace().query(view -> {
            caller.require(view.auth(), rights -> reads.stream().allMatch(read -> AccessCheck.mayRead(rights, read)));
            return Int64Value.of(view.isUnchanged(reads, since, view.revision()) ? view.revision() : 0);
        });
    }
}
