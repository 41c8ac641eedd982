package io.headgate.etcd;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.headgate.etcd.EtcdAuthProto.AuthenticateRequest;
import io.headgate.etcd.EtcdProto.CompactionRequest;
import io.headgate.etcd.EtcdProto.LeaseGrantRequest;
import io.headgate.etcd.EtcdProto.LeaseGrantResponse;
import io.headgate.etcd.EtcdProto.LeaseKeepAliveRequest;
import io.headgate.etcd.EtcdProto.LeaseKeepAliveResponse;
import io.headgate.etcd.EtcdProto.LeaseRevokeRequest;
import io.headgate.etcd.EtcdProto.LeaseTimeToLiveRequest;
import io.headgate.etcd.EtcdProto.PutRequest;
import io.headgate.etcd.EtcdProto.PutResponse;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.RangeResponse;
import io.headgate.etcd.EtcdProto.ResponseHeader;
import io.headgate.etcd.EtcdProto.TxnRequest;
import io.headgate.etcd.EtcdProto.TxnResponse;
import io.headgate.etcd.TransactionsProto.BeginRequest;
import io.headgate.etcd.TransactionsProto.CommitResponse;
import io.headgate.store.Command;
import io.headgate.store.CommitOutcome;
import io.headgate.store.RenewedLease;
import io.headgate.store.Unavailable;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes blocking calls to an etcd cluster. A write that may have arrived is repeated only where that is harmless.
 * Thread-safe.
 *
 * <p>{@link EtcdFailure} translates errors. A call definitely had no effect if none of it was written to a connection.
 */
final class EtcdCalls implements RenewedLease.Grantor {
    /** A stream, of which one question and one answer are used: on the wire that is a unary call. */
    private static final MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> KEEP_ALIVE =
            EtcdMethods.LEASE_KEEP_ALIVE.toBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .build();

    /** Between two reads of the same: a member without a leader says so at once, and is without for about a second. */
    private static final long READ_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final AuthenticatedChannel channel;
    private final Duration timeout;

    /** The newest revision any answer has told. Only grows. */
    private final AtomicLong newest = new AtomicLong(1);

    /** Null until {@link #hasTransactionsService} has had a response. */
    private volatile @Nullable Boolean hasTransactionsService;

    /** @param timeout how long one call may take; after it nobody knows whether it was done */
    EtcdCalls(AuthenticatedChannel channel, Duration timeout) {
        this.channel = channel;
        this.timeout = timeout;
    }

    /** Returns a channel for streams, which sends the current token. */
    Channel channel() {
        return channel.current();
    }

    /** @throws Unavailable if there is a login and it fails */
    void logIn() {
        try {
            channel.logIn(options(timeout.toNanos()));
        } catch (StatusRuntimeException failed) {
            throw EtcdFailure.of(failed, AuthenticateRequest.getDefaultInstance(), /* hasLeft= */ false, newest());
        }
    }

    /** A revision that contains all that these calls have been told of. */
    long newest() {
        return newest.get();
    }

    /**
     * Reads. A member that fails is no reason to fail, as reading twice does no harm: it is asked again, of whichever
     * member is selected then, as long as the time for one call lasts.
     *
     * @throws Unavailable definite: whatever it was asked for has not written anything
     */
    RangeResponse range(RangeRequest request) {
        RangeResponse response = read(EtcdMethods.RANGE, request);
        saw(response.getHeader());
        return response;
    }

    /**
     * Returns whether the cluster is Headgate's store, which has {@code headgate.v1.Transactions}.
     *
     * @throws Unavailable definite, if no member has responded yet
     */
    boolean hasTransactionsService() {
        Boolean known = hasTransactionsService;
        if (known == null) {
            known = probeTransactionsService();
            hasTransactionsService = known;
        }
        return known;
    }

    private boolean probeTransactionsService() {
        try {
            read(EtcdMethods.BEGIN, BeginRequest.getDefaultInstance());
            return true;
        } catch (IllegalStateException unexpected) {
            if (Status.fromThrowable(unexpected).getCode() != Status.Code.UNIMPLEMENTED) {
                throw unexpected;
            }
            return false;
        }
    }

    /** Commits through {@code headgate.v1.Transactions}. */
    CommitOutcome commit(Command.Commit commit) {
        CommitResponse response = call(EtcdMethods.COMMIT, CommitMessages.encode(commit));
        saw(Math.max(
                response.getCommitted().getRevision(), response.getConflict().getModifiedAt()));
        return CommitMessages.decode(response, commit);
    }

    private <Q extends Message, R extends Message> R read(MethodDescriptor<Q, R> method, Q request) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return call(method, request, options(deadlineNanos - System.nanoTime()));
            } catch (Unavailable failed) {
                if (failed.reason() == Unavailable.Reason.DENIED) {
                    throw failed;
                }
                if (deadlineNanos - System.nanoTime() <= READ_PAUSE_NANOS || !pause()) {
                    throw new Unavailable(
                            failed.reason(),
                            /* definite= */ true,
                            String.valueOf(failed.getMessage()),
                            failed.getCause());
                }
            }
        }
    }

    /** Sends a request that is safe to repeat, and whose response the member may withhold for this long. */
    <Q extends Message, R extends Message> R poll(MethodDescriptor<Q, R> method, Q request, int waitMillis) {
        long withinNanos = timeout.plusMillis(waitMillis).toNanos();
        return withFailover(() -> call(method, request, options(withinNanos)));
    }

    /** Runs an action that is safe to repeat, and repeats it within the timeout if the channel fails over. */
    <T> T withFailover(Supplier<T> action) {
        return withFailover(action, _ -> true);
    }

    /** As {@link #withFailover(Supplier)}, for an action that is safe to repeat only after some failures. */
    <T> T withFailover(Supplier<T> action, Predicate<Unavailable> isRepeatable) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return action.get();
            } catch (Unavailable failed) {
                if (!channel.failsOver()
                        || !MemberFailover.isMemberFault(failed)
                        || !isRepeatable.test(failed)
                        || deadlineNanos - System.nanoTime() <= READ_PAUSE_NANOS
                        || !pause()) {
                    throw failed;
                }
            }
        }
    }

    /** Sends a write that must not apply twice. A read goes first, which moves the client off a failed member. */
    private <Q extends Message, R extends Message> R callAtMostOnce(MethodDescriptor<Q, R> method, Q request) {
        if (channel.failsOver()) {
            try {
                range(EtcdReads.revisionRequest(/* serializable= */ false));
            } catch (Unavailable failed) {
                // The write does not need the permission for this read.
                if (failed.reason() != Unavailable.Reason.DENIED) {
                    throw failed;
                }
            }
        }
        return withFailover(
                () -> call(method, request, options(timeout.toNanos()).withOption(FailoverChannel.AT_MOST_ONCE, true)),
                Unavailable::definite);
    }

    /** Returns whether to go on: not if the thread was interrupted. */
    private static boolean pause() {
        try {
            TimeUnit.NANOSECONDS.sleep(READ_PAUSE_NANOS);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    PutResponse put(PutRequest request) {
        PutResponse answer = call(EtcdMethods.PUT, request);
        saw(answer.getHeader());
        return answer;
    }

    TxnResponse txn(TxnRequest request) {
        TxnResponse answer = call(EtcdMethods.TXN, request);
        saw(answer.getHeader());
        return answer;
    }

    /** Sends a Txn that has no commit marker. */
    TxnResponse txnAtMostOnce(TxnRequest request) {
        TxnResponse response = callAtMostOnce(EtcdMethods.TXN, request);
        saw(response.getHeader());
        return response;
    }

    void compact(long revision) {
        callAtMostOnce(
                EtcdMethods.COMPACT,
                CompactionRequest.newBuilder().setRevision(revision).build());
    }

    /** @param id 0 to have one chosen */
    LeaseGrantResponse grant(long id, long ttlSeconds) {
        return call(
                EtcdMethods.LEASE_GRANT,
                LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build());
    }

    @Override
    public void revoke(long lease) {
        var request = LeaseRevokeRequest.newBuilder().setID(lease).build();
        saw(withFailover(() -> call(EtcdMethods.LEASE_REVOKE, request)).getHeader());
    }

    @Override
    public long keepAlive(long lease) {
        return call(KEEP_ALIVE, LeaseKeepAliveRequest.newBuilder().setID(lease).build())
                .getTTL();
    }

    boolean isLeaseThere(long lease) {
        return call(
                                EtcdMethods.LEASE_TIME_TO_LIVE,
                                LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
                        .getTTL()
                >= 0;
    }

    private void saw(ResponseHeader header) {
        saw(header.getRevision());
    }

    private void saw(long revision) {
        newest.accumulateAndGet(revision, Math::max);
    }

    private <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, options(timeout.toNanos()));
    }

    private <Q extends Message, R extends Message> R call(
            MethodDescriptor<Q, R> method, Q request, CallOptions options) {
        EtcdFailure.requireSendable(request);
        var departure = new CallDeparture();
        CallOptions traced = options.withStreamTracerFactory(departure);
        try {
            return channel.call(
                    method, request, options, next -> ClientCalls.blockingUnaryCall(next, method, traced, request));
        } catch (StatusRuntimeException failed) {
            throw EtcdFailure.of(failed, request, departure.hasLeft(), newest());
        }
    }

    private static CallOptions options(long withinNanos) {
        return CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(withinNanos, TimeUnit.NANOSECONDS);
    }
}
