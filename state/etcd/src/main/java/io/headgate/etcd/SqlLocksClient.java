package io.headgate.etcd;

import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.headgate.etcd.TransactionsProto.CommitRequest;
import io.headgate.store.Command;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.LockCall;
import io.headgate.store.LockCodec;
import io.headgate.store.LockReply;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;

/** The client of {@link SqlLocksService}. Thread-safe; its methods block. */
final class SqlLocksClient {
    /** The time for which a store without locks is not called again. An upgrade can add them. */
    private static final long UNSUPPORTED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Keeps a validation short, because it runs on the member's event loop. */
    private static final int RANGES_PER_CALL = 1_000;

    private final EtcdCalls calls;

    /** Written and read by any thread. */
    private volatile long unsupportedUntilNanos = System.nanoTime();

    SqlLocksClient(EtcdCalls calls) {
        this.calls = calls;
    }

    /** Implements {@link EtcdStore#lock}. */
    LockReply lock(LockCall call) {
        var request = BytesValue.of(UnsafeByteOperations.unsafeWrap(LockCodec.encode(call)));
        Optional<BytesValue> response = send(SqlLocksService.CALL, request, call.waitMillis());
        if (response.isEmpty()) {
            return new LockReply.Unsupported();
        }
        LockReply reply = LockCodec.decodeReply(response.get().getValue().asReadOnlyByteBuffer());
        if (reply instanceof LockReply.Unsupported) {
            rememberUnsupported();
        }
        return reply;
    }

    /** Implements {@link EtcdStore#isUnchanged}. */
    Optional<Boolean> isUnchanged(List<KeyRange> ranges, long since, long through) {
        return ranges.stream()
                .flatMap(range -> ReservedKeys.around(range).stream())
                .gather(Gatherers.windowFixed(RANGES_PER_CALL))
                .map(some -> validate(some, since, through, IsolationLevel.SERIALIZABLE))
                .filter(result -> !result.orElse(false))
                .findFirst()
                .orElse(Optional.of(true));
    }

    private Optional<Boolean> validate(List<KeyRange> ranges, long since, long through, IsolationLevel level) {
        CommitRequest request = CommitMessages.encode(
                new Command.Commit(new TransactionId(0, 0), level, since, ranges, List.of(), List.of()));
        if (request.getSerializedSize() > EtcdLimits.REQUEST_BYTES) {
            return Optional.empty();
        }
        return send(SqlLocksService.VALIDATE, request, /* waitMillis= */ 0).flatMap(response -> {
            long reached = response.getValue();
            if (reached == 0 || reached >= through) {
                return Optional.of(reached != 0);
            }
            if (level == IsolationLevel.STRICT) {
                throw new RefusedException(new Refusal.FutureRevision(through, reached));
            }
            return validate(ranges, since, through, IsolationLevel.STRICT);
        });
    }

    /** Returns empty if the store lacks the service. */
    private <Q extends Message, R extends Message> Optional<R> send(
            MethodDescriptor<Q, R> method, Q request, int waitMillis) {
        if (unsupportedUntilNanos - System.nanoTime() > 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(calls.poll(method, request, waitMillis));
        } catch (IllegalStateException failed) {
            if (Status.fromThrowable(failed).getCode() != Status.Code.UNIMPLEMENTED) {
                throw failed;
            }
            rememberUnsupported();
            return Optional.empty();
        }
    }

    private void rememberUnsupported() {
        unsupportedUntilNanos = System.nanoTime() + UNSUPPORTED_NANOS;
    }
}
