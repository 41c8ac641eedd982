package io.headgate.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.headgate.etcd.ElectionProto.CampaignRequest;
import io.headgate.etcd.ElectionProto.CampaignResponse;
import io.headgate.etcd.ElectionProto.LeaderKey;
import io.headgate.etcd.ElectionProto.LeaderRequest;
import io.headgate.etcd.ElectionProto.LeaderResponse;
import io.headgate.etcd.ElectionProto.ProclaimRequest;
import io.headgate.etcd.ElectionProto.ProclaimResponse;
import io.headgate.etcd.ElectionProto.ResignRequest;
import io.headgate.etcd.ElectionProto.ResignResponse;
import io.headgate.etcd.LockProto.LockRequest;
import io.headgate.etcd.LockProto.LockResponse;
import io.headgate.etcd.LockProto.UnlockRequest;
import io.headgate.etcd.LockProto.UnlockResponse;
import io.headgate.etcd.auth.EtcdCaller;
import io.headgate.etcd.concurrency.CallStore;
import io.headgate.etcd.concurrency.KeyQueue;
import io.headgate.etcd.concurrency.LeaderObserver;
import io.headgate.etcd.concurrency.Waiter;
import io.headgate.etcd.concurrency.Waiter.Outcome.Acquired;
import io.headgate.etcd.concurrency.WaitingCalls;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Member;
import io.headgate.store.Operation;
import io.headgate.store.RefusedException;
import io.headgate.store.Response;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Implements etcd's Lock and Election services on the queues of {@link io.headgate.etcd.concurrency}. Thread-safe.
 *
 * <p>etcd serves them through an embedded client, which keeps the text of an error but loses its code, so a rejected
 * request has the code {@code UNKNOWN}. Temporary failures keep their code here, so that clients retry them.
 */
final class ConcurrencyServices {
    private static final Status SESSION_EXPIRED = Status.UNKNOWN.withDescription("mutex: session is expired");
    private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
    private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");
    private static final Status NO_LEADER_KEY = Status.UNKNOWN.withDescription("\"leader\" field must be provided");

    private final Member member;
    private final EtcdResponseHeaders headers;
    private final EtcdEventLoops loops;
    private final EtcdRequestLimits limits;
    private final WaitingCalls waiting;

    ConcurrencyServices(
            Member member,
            EtcdResponseHeaders headers,
            EtcdEventLoops loops,
            EtcdRequestLimits limits,
            WaitingCalls waiting) {
        this.member = member;
        this.headers = headers;
        this.loops = loops;
        this.limits = limits;
        this.waiting = waiting;
    }

    ServerServiceDefinition lockDefinition() {
        return new GrpcServiceBuilder(LockProto.getDescriptor().findServiceByName("Lock"))
                .method(
                        "Lock",
                        LockRequest.getDefaultInstance(),
                        LockResponse.getDefaultInstance(),
                        withCaller(caller ->
                                ServerCalls.asyncUnaryCall((request, client) -> lock(request, client, caller))))
                .unary("Unlock", UnlockRequest.getDefaultInstance(), UnlockResponse.getDefaultInstance(), this::unlock)
                .build();
    }

    ServerServiceDefinition electionDefinition() {
        return new GrpcServiceBuilder(ElectionProto.getDescriptor().findServiceByName("Election"))
                .method(
                        "Campaign",
                        CampaignRequest.getDefaultInstance(),
                        CampaignResponse.getDefaultInstance(),
                        withCaller(caller ->
                                ServerCalls.asyncUnaryCall((request, client) -> campaign(request, client, caller))))
                .unary(
                        "Proclaim",
                        ProclaimRequest.getDefaultInstance(),
                        ProclaimResponse.getDefaultInstance(),
                        this::proclaim)
                .unary("Leader", LeaderRequest.getDefaultInstance(), LeaderResponse.getDefaultInstance(), this::leader)
                .method(
                        "Observe",
                        LeaderRequest.getDefaultInstance(),
                        LeaderResponse.getDefaultInstance(),
                        withCaller(caller -> ServerCalls.asyncServerStreamingCall(
                                (request, client) -> observe(request, client, caller))))
                .unary("Resign", ResignRequest.getDefaultInstance(), ResignResponse.getDefaultInstance(), this::resign)
                .build();
    }

    private static <Q, R> ServerCallHandler<Q, R> withCaller(Function<EtcdCaller, ServerCallHandler<Q, R>> handler) {
        return (call, metadata) -> handler.apply(EtcdCaller.of(call)).startCall(call, metadata);
    }

    private void lock(LockRequest request, StreamObserver<LockResponse> client, EtcdCaller caller) {
        var waiter = new Waiter(store(caller), queue(request.getName()), /* value= */ null);
        await(
                waiter,
                request,
                request.getLease(),
                client,
                SESSION_EXPIRED,
                acquired -> LockResponse.newBuilder()
                        .setHeader(headers.at(acquired.confirmedAt()))
                        .setKey(KvResponses.bytes(acquired.key()))
                        .build());
    }

    private void campaign(CampaignRequest request, StreamObserver<CampaignResponse> client, EtcdCaller caller) {
        var waiter = new Waiter(store(caller), queue(request.getName()), KvRequests.bytes(request.getValue()));
        await(
                waiter,
                request,
                request.getLease(),
                client,
                NOT_LEADER,
                acquired -> CampaignResponse.newBuilder()
                        .setHeader(headers.at(acquired.enqueuedAt()))
                        .setLeader(LeaderKey.newBuilder()
                                .setName(request.getName())
                                .setKey(KvResponses.bytes(acquired.key()))
                                .setRev(acquired.createRevision())
                                .setLease(acquired.lease()))
                        .build());
    }

    /** @param lost the status for a waiter whose key is deleted before its turn */
    private <R> void await(
            Waiter waiter,
            Message request,
            long lease,
            StreamObserver<R> client,
            Status lost,
            Function<Acquired, R> response) {
        WaitingCalls.Slot slot;
        try {
            requireSmall(request);
            slot = admit(request, client, waiter::detach);
        } catch (StatusRuntimeException rejected) {
            client.onError(rejected);
            return;
        }
        ((ServerCallStreamObserver<R>) client).setOnCancelHandler(waiter::cancel);
        var _ = waiter.start(lease).whenComplete((outcome, failure) -> {
            slot.release();
            if (outcome instanceof Acquired acquired) {
                client.onNext(response.apply(acquired));
                client.onCompleted();
            } else if (!(failure instanceof CancellationException)) {
                client.onError(failure == null ? lost.asRuntimeException() : error(failure));
            }
        });
    }

    private void observe(LeaderRequest request, StreamObserver<LeaderResponse> client, EtcdCaller caller) {
        var stream = (ServerCallStreamObserver<LeaderResponse>) client;
        var observer = new LeaderObserver(store(caller), queue(request.getName()), new LeaderObserver.Sink() {
            @Override
            public boolean isReady() {
                return stream.isReady();
            }

            @Override
            public void send(KeyValue leader, long revision) {
                stream.onNext(leaderResponse(leader, revision));
            }
        });
        WaitingCalls.Slot slot;
        try {
            slot = admit(request, client, observer::close);
        } catch (StatusRuntimeException rejected) {
            client.onError(rejected);
            return;
        }
        stream.setOnReadyHandler(observer::poll);
        stream.setOnCancelHandler(observer::close);
        var _ = observer.start().whenComplete((_, failure) -> {
            slot.release();
            if (failure != null) {
                client.onError(error(failure));
            }
        });
    }

    /** @param stop ends the wait when the server stops */
    private WaitingCalls.Slot admit(Message request, StreamObserver<?> client, Runnable stop) {
        return waiting.admit(request.getSerializedSize(), loops.current(), () -> {
                    stop.run();
                    client.onError(EtcdError.STOPPED.exception());
                })
                .orElseThrow(EtcdError.TOO_MANY_REQUESTS::exception);
    }

    private CompletableFuture<UnlockResponse> unlock(UnlockRequest request, EtcdCaller caller) {
        requireSmall(request);
        var delete = new Operation.DeleteRange(KeyRange.of(key(request.getKey())), /* previous= */ false);
        return withEtcdErrors(store(caller).write(delete))
                .thenApply(reply -> UnlockResponse.newBuilder()
                        .setHeader(headers.at(reply.revision()))
                        .build());
    }

    private CompletableFuture<ProclaimResponse> proclaim(ProclaimRequest request, EtcdCaller caller) {
        if (!request.hasLeader()) {
            throw NO_LEADER_KEY.asRuntimeException();
        }
        requireSmall(request);
        LeaderKey leader = request.getLeader();
        Bytes key = key(leader.getKey());
        Bytes value = KvRequests.bytes(request.getValue());
        CallStore store = store(caller);
        return withEtcdErrors(store.leaseOrDefault(leader.getLease())
                        .thenCompose(lease -> store.write(KeyQueue.update(key, leader.getRev(), value, lease))))
                .thenApply(reply -> {
                    if (!((Response.Decided) reply.response()).succeeded()) {
                        throw NOT_LEADER.asRuntimeException();
                    }
                    return ProclaimResponse.newBuilder()
                            .setHeader(headers.at(reply.revision()))
                            .build();
                });
    }

    private CompletableFuture<LeaderResponse> leader(LeaderRequest request, EtcdCaller caller) {
        return withEtcdErrors(store(caller).read(queue(request.getName()).head()))
                .thenApply(reply -> leaderResponse(
                        KeyQueue.first(reply.response()).orElseThrow(NO_LEADER::asRuntimeException), reply.revision()));
    }

    private CompletableFuture<ResignResponse> resign(ResignRequest request, EtcdCaller caller) {
        if (!request.hasLeader()) {
            throw NO_LEADER_KEY.asRuntimeException();
        }
        requireSmall(request);
        LeaderKey leader = request.getLeader();
        return withEtcdErrors(store(caller).write(KeyQueue.remove(key(leader.getKey()), leader.getRev())))
                .thenApply(reply -> ResignResponse.newBuilder()
                        .setHeader(headers.at(reply.revision()))
                        .build());
    }

    private LeaderResponse leaderResponse(KeyValue leader, long revision) {
        return LeaderResponse.newBuilder()
                .setHeader(headers.at(revision))
                .setKv(KvResponses.keyValue(leader))
                .build();
    }

    private CallStore store(EtcdCaller caller) {
        return new CallStore(member, caller, loops.current());
    }

    private static KeyQueue queue(ByteString name) {
        return new KeyQueue(KvRequests.bytes(name));
    }

    private static Bytes key(ByteString key) {
        if (key.isEmpty()) {
            throw withoutCode(EtcdError.EMPTY_KEY);
        }
        return KvRequests.bytes(key);
    }

    private void requireSmall(Message request) {
        if (limits.isTooLarge(request)) {
            throw withoutCode(EtcdError.REQUEST_TOO_LARGE);
        }
    }

    private static <T> CompletableFuture<T> withEtcdErrors(CompletableFuture<T> future) {
        return future.exceptionally(failure -> {
            throw error(failure);
        });
    }

    private static StatusRuntimeException error(Throwable failure) {
        return CallStore.cause(failure) instanceof RefusedException refused
                ? withoutCode(EtcdError.of(refused.refusal()))
                : UnaryHandler.statusOf(failure).asRuntimeException();
    }

    private static StatusRuntimeException withoutCode(EtcdError error) {
        return Status.UNKNOWN.withDescription(error.text()).asRuntimeException();
    }
}
