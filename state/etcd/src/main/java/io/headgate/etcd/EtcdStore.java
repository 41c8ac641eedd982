package io.headgate.etcd;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.headgate.base.ErrorText;
import io.headgate.etcd.EtcdProto.DeleteRangeRequest;
import io.headgate.etcd.EtcdProto.LeaseGrantResponse;
import io.headgate.etcd.EtcdProto.PutRequest;
import io.headgate.etcd.EtcdProto.PutResponse;
import io.headgate.etcd.EtcdProto.RequestOp;
import io.headgate.etcd.EtcdProto.ResponseOp;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.etcd.EtcdProto.TxnRequest;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.Limits;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.RenewedLease;
import io.headgate.store.Response;
import io.headgate.store.Retries;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Transaction;
import io.headgate.store.TransactionId;
import io.headgate.store.Unavailable;
import io.headgate.store.WatchRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The store backend {@code etcd}: a client of an existing etcd cluster, 3.4 or newer, which may be shared with other
 * applications. Their changes are taken into account, whichever client they use.
 *
 * <h2>Transactions</h2>
 *
 * <p>The same algorithm as in the other backends: reads of one revision, and a commit that is one transaction of
 * etcd's, whose compares say that nothing it depends on has changed. {@link CommitPreconditions} has the compares and
 * why they are enough, {@link EtcdCommit} the request, {@link MarkerLease} why a commit happens once at most. What etcd
 * cannot do is refused:
 *
 * <ul>
 *   <li>more than 128 compares, one for each key read, one more for each range, or 127 writes: {@link
 *       io.headgate.store.Refusal.TooLarge}, at commit. Headgate's store accepts such a commit, through its own
 *       service {@code headgate.v1.Transactions};
 *   <li>keys that begin with a zero byte and {@code headgate/}, where this class keeps its own: {@link
 *       IllegalArgumentException}.
 * </ul>
 *
 * <p>An addition reads and compares the key it adds to, and does that again if somebody else was faster, 64 times at
 * most; so it may end as a conflict.
 *
 * <h2>Authentication</h2>
 *
 * <p>The user is that of the {@link EtcdLogin}, or else the common name of the client certificate. Besides its own
 * keys, it needs read access to the reserved prefix to begin a transaction or a watch, and write access to commit and
 * to hold leases. A failed login or a missing permission is an {@link Unavailable} with the reason {@code DENIED}.
 *
 * <h2>Connections</h2>
 *
 * <p>Given a list of members, the client uses one at a time. When that one is silent or loses its quorum, requests and
 * watches move to another, after about a second: see {@link MemberFailover}. If the list has one entry, such as a load
 * balancer, they move to a new connection to that address. Stores can share an {@link SharedEtcdClient}.
 *
 * <p>Given a {@link ClientBuilder}, jetcd connects and balances, and only pings detect silence. The calls are etcd's
 * own messages over its channel, for three reasons: jetcd's compares have no ranges; it repeats requests that may have
 * arrived; and its watches push, where {@link Subscription} pulls.
 *
 * <p>May be used by any thread, and blocks.
 */
public final class EtcdStore implements Store {
    /** Transactions begun within this time share a {@link MarkerLease}: few leases, and few markers ending at once. */
    private static final long SHARED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** What a connection has met is known at once, if anything is. */
    private static final long OBSTACLE_MILLIS = 100;

    private final Runnable disconnect;
    private final EtcdCalls calls;
    private final EtcdReads reads;
    private final SqlLocksClient locks;
    private volatile boolean isClosed;

    private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();

    /** Guarded by this. */
    private MarkerLease markers = new MarkerLease(System.nanoTime());

    EtcdStore(Runnable disconnect, AuthenticatedChannel channel, Duration timeout) {
        this.disconnect = disconnect;
        this.calls = new EtcdCalls(channel, timeout);
        this.reads = new EtcdReads(calls);
        this.locks = new SqlLocksClient(calls);
    }

    /**
     * Connects to a cluster.
     *
     * @param settings the endpoints and TLS settings. jetcd's own user and namespace are not supported. Keep-alive
     *     pings are sent only while a call is in flight
     * @param timeout the limit for one request, after which its outcome is unknown
     * @throws IllegalArgumentException if the settings name a user or a namespace
     * @throws Unavailable if the cluster does not answer
     */
    public static EtcdStore connect(ClientBuilder settings, Duration timeout) {
        return connect(settings, /* login= */ null, timeout);
    }

    /**
     * Connects to a cluster as {@link #connect(ClientBuilder, Duration)} does, and logs in.
     *
     * @param login null for none
     * @throws Unavailable if the cluster does not respond, or the login fails
     */
    public static EtcdStore connect(ClientBuilder settings, @Nullable EtcdLogin login, Duration timeout) {
        if (settings.user() != null || !settings.namespace().isEmpty()) {
            throw new IllegalArgumentException("jetcd's users and namespaces are not supported (user: "
                    + settings.user() + ", namespace: " + settings.namespace() + "). To log in, pass an EtcdLogin.");
        }
        var captured = new CapturedChannel();
        // A range comes as one list, whatever it holds: gRPC's 4 MiB would only make the error less clear.
        Client client = withPermittedPings(settings)
                .interceptors(captured.after(settings.interceptors()))
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        try {
            awaitResponse(client, timeout);
            var channel = new AuthenticatedChannel(captured.channel.join(), login, /* tls= */ null);
            return new EtcdStore(client::close, channel, timeout).loggedIn();
        } catch (RuntimeException failed) {
            client.close();
            throw failed;
        } catch (TimeoutException | ExecutionException failed) {
            boolean isLate = failed instanceof TimeoutException;
            Throwable met = isLate ? captured.obstacle() : failed.getCause();
            client.close();
            throw noResponse(settings.target().replaceFirst("^ip:///", ""), isLate ? timeout : null, met);
        } catch (InterruptedException _) {
            client.close();
            Thread.currentThread().interrupt();
            throw new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ true, "interrupted while connecting");
        }
    }

    static Unavailable noResponse(String target, @Nullable Duration waited, @Nullable Throwable cause) {
        return new Unavailable(
                Unavailable.Reason.TIMEOUT,
                /* definite= */ true,
                "no member of " + target + " responded"
                        + (waited == null ? "" : " within " + waited.toSeconds() + " s")
                        + (cause == null ? "" : ": " + ErrorText.of(cause)),
                cause);
    }

    /** Waits until a member responds. The request has no token, so a rejection counts as a response. */
    private static void awaitResponse(Client client, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        try {
            client.getClusterClient().listMember().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failed) {
            if (AuthRejection.of(failed.getMessage()) == null) {
                throw failed;
            }
        }
    }

    /**
     * Returns a copy of the settings whose keep-alive pings a server with etcd's defaults accepts. jetcd pings idle
     * connections by default, and both etcd and Headgate respond with GOAWAY {@code too_many_pings}.
     */
    static ClientBuilder withPermittedPings(ClientBuilder settings) {
        return settings.copy().keepaliveWithoutCalls(false);
    }

    /**
     * Connects to a cluster by its members' addresses.
     *
     * @param members the client URLs, such as {@code https://10.0.0.1:2379}; all with the same scheme
     * @param tls null for plain text; the files are reloaded when they change
     * @throws IOException naming the TLS file that is unusable
     */
    public static EtcdStore connect(List<URI> members, @Nullable EtcdClientTls tls, Duration timeout)
            throws IOException {
        return connect(members, tls, /* login= */ null, timeout);
    }

    /**
     * Connects to a cluster as {@link #connect(List, EtcdClientTls, Duration)} does, and logs in.
     *
     * @param login null for none; it takes precedence over the name in a client certificate
     * @throws Unavailable if the cluster does not respond, or the login fails
     */
    public static EtcdStore connect(
            List<URI> members, @Nullable EtcdClientTls tls, @Nullable EtcdLogin login, Duration timeout)
            throws IOException {
        var client = new SharedEtcdClient(members, tls, login);
        try {
            return client.open(timeout, client::close);
        } catch (RuntimeException failed) {
            client.close();
            throw failed;
        }
    }

    EtcdStore loggedIn() {
        return calls.withFailover(() -> {
            calls.logIn();
            return this;
        });
    }

    /** jetcd hands out its channel to interceptors only. */
    private static final class CapturedChannel implements ClientInterceptor {
        private final CompletableFuture<Channel> channel = new CompletableFuture<>();

        /** The last interceptor is the first to see a call: what it captures leads through the others. */
        List<ClientInterceptor> after(@Nullable List<ClientInterceptor> others) {
            List<ClientInterceptor> all = others == null ? new ArrayList<>() : new ArrayList<>(others);
            all.add(this);
            return all;
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            channel.complete(next);
            return next.newCall(method, options);
        }

        /**
         * Why nobody has answered in time. jetcd goes on waiting for a connection and only tells that time is up; a
         * call that does not wait is told what the last attempt to connect has met.
         *
         * @return null if that is not known either
         */
        @Nullable
        StatusRuntimeException obstacle() {
            Channel there = channel.getNow(null);
            if (there == null) {
                return null;
            }
            try {
                ClientCalls.blockingUnaryCall(
                        there,
                        EtcdMethods.STATUS,
                        CallOptions.DEFAULT.withDeadlineAfter(OBSTACLE_MILLIS, TimeUnit.MILLISECONDS),
                        StatusRequest.getDefaultInstance());
                return null;
            } catch (StatusRuntimeException found) {
                return found.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED ? null : found;
            }
        }
    }

    @Override
    public Transaction begin(IsolationLevel level) {
        return begin(level, reads.revision(/* serializable= */ level != IsolationLevel.STRICT));
    }

    private Transaction begin(IsolationLevel level, long startedAt) {
        MarkerLease lease = markers();
        var id = new TransactionId(lease.id(), ThreadLocalRandom.current().nextLong());
        return new Transaction(new EtcdTransaction(calls, reads, lease), id, level, startedAt);
    }

    private synchronized MarkerLease markers() {
        long nowNanos = System.nanoTime();
        if (markers.ageNanos(nowNanos) >= SHARED_NANOS || markers.isLost()) {
            markers = new MarkerLease(nowNanos);
        }
        return markers;
    }

    @Override
    public <T> T run(IsolationLevel level, Function<Transaction, T> body) {
        return commit(() -> begin(level), body).result();
    }

    private <T> Retries.Done<T> commit(Supplier<Transaction> begin, Function<Transaction, T> body) {
        return calls.withFailover(
                () -> new Retries(begin, ThreadLocalRandom.current()).run(body), Unavailable::definite);
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
        return range(KeyRange.of(key), 0).stream().findFirst();
    }

    @Override
    public List<KeyValue> range(KeyRange range, int limit) {
        return reads.newest(range, limit);
    }

    @Override
    public List<KeyValue> rangeAt(long revision, KeyRange range, int limit) {
        requirePast(revision);
        return reads.read(range, revision, limit);
    }

    @Override
    public List<KeyValue> lastAt(long revision, KeyRange range, int limit) {
        requirePast(revision);
        return reads.readLast(range, revision, limit);
    }

    @Override
    public long modRevisionAt(long revision, Bytes key) {
        requirePast(revision);
        return reads.modRevision(key, revision);
    }

    @Override
    public Optional<Boolean> isUnchanged(List<KeyRange> ranges, long since, long through) {
        requirePast(through);
        return locks.isUnchanged(ranges, since, through);
    }

    @Override
    public LockReply lock(LockCall call) {
        return locks.lock(call);
    }

    private static void requirePast(long revision) {
        if (revision < 1) {
            throw new IllegalArgumentException("revision: " + revision + " (expected: 1 or more)");
        }
    }

    @Override
    public long put(Bytes key, Bytes value, long lease) {
        // It reads nothing, so that it matters to nobody where it begins.
        return commit(() -> begin(IsolationLevel.SERIALIZABLE, calls.newest()), transaction -> {
                    transaction.put(key, value, lease);
                    return key;
                })
                .revision();
    }

    @Override
    public long delete(KeyRange range) {
        var request = TxnRequest.newBuilder();
        for (KeyRange piece : ReservedKeys.around(range)) {
            var delete = DeleteRangeRequest.newBuilder()
                    .setKey(KvResponses.bytes(piece.from()))
                    .setRangeEnd(EtcdReads.rangeEnd(piece));
            request.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete));
        }
        if (request.getSuccessCount() == 0) {
            return 0;
        }
        long count = 0;
        for (ResponseOp response : calls.txnAtMostOnce(request.build()).getResponsesList()) {
            count += response.getResponseDeleteRange().getDeleted();
        }
        return count;
    }

    @Override
    public Subscription watch(WatchRequest request) {
        long from =
                request.fromRevision() == 0 ? reads.revision(/* serializable= */ false) + 1 : request.fromRevision();
        var subscription = new EtcdSubscription(calls, request, from, open::remove);
        register(subscription);
        return subscription;
    }

    /**
     * {@inheritDoc} Its fencing token is the revision that created a key of this class's own, attached to the lease.
     */
    @Override
    public LeaseHold lease(Duration ttl) {
        // The lease of an unanswered attempt is never used, and expires.
        return calls.withFailover(() -> grantLease(ttl));
    }

    private LeaseHold grantLease(Duration ttl) {
        long sentNanos = System.nanoTime();
        LeaseGrantResponse granted =
                calls.grant(/* id= */ 0, Math.max(1, ttl.plusNanos(999_999_999).toSeconds()));
        // etcd's leases have no number that grows: ids are random, and two grants may be of one revision. A key that is
        // written under the lease before anyone is told of it is later than that of any lease told of before.
        PutResponse fenced = calls.put(PutRequest.newBuilder()
                .setKey(KvResponses.bytes(ReservedKeys.fence(granted.getID())))
                .setLease(granted.getID())
                .build());
        var lease = new Response.LeaseGranted(
                granted.getID(), granted.getTTL(), fenced.getHeader().getRevision());
        var hold = RenewedLease.hold(calls, lease, sentNanos, open::remove);
        register(hold);
        return hold;
    }

    /** Shared connections outlive this store, so a lease that is granted while it closes would be renewed for ever. */
    private void register(AutoCloseable watchOrLease) {
        open.add(watchOrLease);
        if (isClosed) {
            closeWatchesAndLeases();
            throw new Unavailable(Unavailable.Reason.STOPPED, /* definite= */ true, "the store is closed");
        }
    }

    /** {@inheritDoc} On etcd, one operation of the Txn writes the commit's marker. */
    @Override
    public int maxCommitWrites() {
        return calls.hasTransactionsService() ? Limits.MAX_COMMIT_WRITES : EtcdLimits.TXN_OPERATIONS - 1;
    }

    @Override
    public void compact(long revision) {
        calls.compact(revision);
    }

    @Override
    public void close() {
        isClosed = true;
        closeWatchesAndLeases();
        disconnect.run();
    }

    private void closeWatchesAndLeases() {
        for (AutoCloseable each : List.copyOf(open)) {
            switch (each) {
                case Subscription subscription -> subscription.close();
                case LeaseHold hold -> hold.close();
                default -> throw new IllegalStateException("unexpected " + each);
            }
        }
    }
}
