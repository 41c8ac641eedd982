package io.headgate.etcd;

import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.headgate.base.ErrorText;
import io.headgate.etcd.auth.ClientCertificateNames;
import io.headgate.etcd.auth.HashingQueue;
import io.headgate.etcd.auth.PasswordLogin;
import io.headgate.etcd.concurrency.WaitingCalls;
import io.headgate.etcd.metrics.GrpcCallCounter;
import io.headgate.etcd.metrics.GrpcMethodStats;
import io.headgate.etcd.metrics.LargeReadStats;
import io.headgate.events.member.EventMember;
import io.headgate.grpcjson.Http2StreamedResponse;
import io.headgate.pki.FileReloader;
import io.headgate.store.Member;
import io.headgate.store.ResponseAllowance;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves a {@link Member} to etcd v3 clients over gRPC: KV, Watch, Lease, Cluster, Maintenance, Auth, Lock and
 * Election, health and reflection, and Headgate's own {@code headgate.v1.Transactions}, {@code headgate.v1.Locks} and
 * {@code headgate.v1.Events}. The same port serves the HTTP paths of {@link EtcdHttpRouter}. Thread-safe.
 *
 * <p>Handlers run on the event loops and block nowhere; what waits for the log goes on where the member ends its
 * futures.
 */
public final class EtcdServer implements AutoCloseable {
    /** The problem of a server that {@link #rejectsClients}. */
    public static final String REJECTS_CLIENTS =
            "this member rejects all clients, because other machines can reach it, authentication is disabled, and it"
                    + " requires no client certificates from your own CA. Enable authentication through a member that"
                    + " listens on loopback, or restart this one with --client-ca FILE or --allow-anonymous.";

    private final Server server;
    private final InetSocketAddress address;
    private final Parts parts;
    private final Member member;
    private final EtcdServerSettings settings;

    /**
     * What serves beside gRPC.
     *
     * @param tls null: it speaks plain text
     * @param events null if the member has no event store
     */
    private record Parts(
            EtcdEventLoops loops,
            @Nullable FileReloader<SslContext> tls,
            EtcdClientConnections connections,
            RequireLeaderInterceptor leaderWatch,
            AuthInterceptor auth,
            HashingQueue hashing,
            PasswordLogin login,
            ResponseMemoryInterceptor answers,
            LargeReadInterceptor largeReads,
            SlowClientReaper slowClients,
            WaitingCalls waiting,
            GrpcCallCounter calls,
            HealthStatusManager health,
            MetricsEndpoint metrics,
            @Nullable EventsService events)
            implements AutoCloseable {
        @Nullable
        String tlsProblem() {
            return tls == null ? null : tls.problem();
        }

        /** Members often show one another what they show clients. */
        Stream<String> problems(EtcdServerSettings settings) {
            return Stream.concat(
                            Stream.ofNullable(tlsProblem()),
                            Stream.ofNullable(settings.problem().get()))
                    .distinct();
        }

        @Override
        public void close() {
            leaderWatch.close();
            hashing.close();
            if (tls != null) {
                tls.close();
            }
            loops.close();
        }
    }

    private EtcdServer(Server server, Parts parts, Member member, EtcdServerSettings settings) {
        this.server = server;
        this.address = (InetSocketAddress) server.getListenSockets().getFirst();
        this.parts = parts;
        this.member = member;
        this.settings = settings;
    }

    /**
     * Begins to listen.
     *
     * @throws IOException if the address cannot be listened on, or a file of TLS not be read
     */
    public static EtcdServer start(Member member, EtcdServerSettings settings) throws IOException {
        return start(member, settings, new ResponseMemoryBudget(mostAnswerBytes()), largeReadBudget());
    }

    static EtcdServer start(
            Member member, EtcdServerSettings settings, ResponseMemoryBudget room, ResponseMemoryBudget largeReads)
            throws IOException {
        return start(member, settings, new EtcdEventLoops(settings.eventLoops()), room, largeReads, /* gate= */ null);
    }

    /**
     * Begins to listen, on event loops that others use, too: a request that meets the member's own loop changes no
     * thread.
     *
     * @param group loops for {@code serverChannel}; not ended by {@link #close}
     * @throws IOException if the address cannot be listened on, or a file of TLS not be read
     */
    public static EtcdServer start(
            Member member,
            EtcdServerSettings settings,
            EventLoopGroup group,
            Class<? extends ServerChannel> serverChannel)
            throws IOException {
        return start(member, settings, group, serverChannel, /* gate= */ null);
    }

    /** Starts a server whose TLS clients must also pass a gate, unless that is null. Not a stable API. */
    public static EtcdServer start(
            Member member,
            EtcdServerSettings settings,
            EventLoopGroup group,
            Class<? extends ServerChannel> serverChannel,
            @Nullable ClientGate gate)
            throws IOException {
        return start(
                member,
                settings,
                new EtcdEventLoops(group, serverChannel, /* isOwn= */ false),
                new ResponseMemoryBudget(mostAnswerBytes()),
                largeReadBudget(),
                gate);
    }

    private static ResponseMemoryBudget largeReadBudget() {
        return new ResponseMemoryBudget(Runtime.getRuntime().maxMemory() / EtcdLimits.LARGE_READS_HEAP_DIVISOR);
    }

    /**
     * Answers wait outside the heap, where Netty may have as much as the heap may, unless the JVM was told otherwise.
     */
    private static long mostAnswerBytes() {
        return Math.max(EtcdLimits.ANSWERS_LEAST_BYTES, PlatformDependent.maxDirectMemory() / EtcdLimits.ANSWERS_PART);
    }

    private static EtcdServer start(
            Member member,
            EtcdServerSettings settings,
            EtcdEventLoops loops,
            ResponseMemoryBudget room,
            ResponseMemoryBudget largeReads,
            @Nullable ClientGate gate)
            throws IOException {
        FileReloader<SslContext> tls;
        try {
            tls = settings.tls() == null
                    ? null
                    : settings.tls().renewed(gate == null ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL);
        } catch (IOException | RuntimeException failed) {
            loops.close();
            throw failed;
        }
        var hashing = new HashingQueue();
        var certificates = new ClientCertificateNames();
        var connections = new EtcdClientConnections(settings.maxConnections());
        var slowClients = new SlowClientReaper(List.of(room, largeReads), loops, connections::disconnect);
        var parts = new Parts(
                loops,
                tls,
                connections,
                new RequireLeaderInterceptor(member, loops),
                new AuthInterceptor(member, loops, certificates, settings),
                hashing,
                new PasswordLogin(member, hashing, settings.limits().authTokenTtl()),
                new ResponseMemoryInterceptor(room, loops, slowClients),
                new LargeReadInterceptor(member, loops, settings.limits(), largeReads, slowClients),
                slowClients,
                new WaitingCalls(EtcdLimits.WAITING_CALLS),
                new GrpcCallCounter(),
                new HealthStatusManager(),
                new MetricsEndpoint(),
                member instanceof EventMember events ? new EventsService(events) : null);
        try {
            var headers = new EtcdResponseHeaders(member);
            var snapshots = new SnapshotHandler(member, headers, loops);
            List<ServerServiceDefinition> services = services(member, settings, parts, headers, snapshots);
            boolean isLoopback = settings.listen().getAddress().isLoopbackAddress();
            var http = new EtcdHttpRouter(
                    List.of(new HealthAndVersionEndpoint(member), new HealthProbes(member), parts.metrics),
                    isLoopback,
                    settings.limits().jsonBytes());
            http.serve(services);
            NettyServerBuilder builder = NettyServerBuilder.forAddress(settings.listen());
            limit(builder, settings.limits());
            GrpcWarningFilter.ofGrpc();
            if (parts.events != null) {
                builder.addService(parts.calls.count(
                        ServerInterceptors.intercept(parts.events.definition(snapshots), parts.auth)));
            }
            builder.addService(parts.calls.count(
                    ServerInterceptors.intercept(new SqlLocksService(member).definition(), parts.auth)));
            for (ServerServiceDefinition service : services) {
                boolean hasLargeReads = service.getServiceDescriptor().getName().equals(KvService.NAME);
                builder.addService(hasLargeReads ? Http2StreamedResponse.enableFor(service) : service);
            }
            Server server = builder.addService(
                            ServerInterceptors.intercept(parts.health.getHealthService(), parts.auth))
                    .addService(ServerInterceptors.intercept(ProtoReflectionServiceV1.newInstance(), parts.auth))
                    .channelFactory(new ConnectionAcceptor(
                                    tls, connections, http, settings.hasOwnClientCa() ? certificates : null, gate)
                            .of(loops.serverChannel()))
                    .bossEventLoopGroup(loops.group())
                    .workerEventLoopGroup(loops.group())
                    .directExecutor()
                    .build();
            listen(server);
            parts.health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.SERVING);
            return new EtcdServer(server, parts, member, settings);
        } catch (IOException | RuntimeException failed) {
            parts.close();
            throw failed;
        }
    }

    private static void listen(Server server) throws BindException {
        try {
            server.start();
        } catch (IOException e) {
            // gRPC wraps the operating system's reason.
            var failure = new BindException(ErrorText.of(e));
            failure.initCause(e);
            throw failure;
        }
    }

    private static void limit(NettyServerBuilder builder, EtcdRequestLimits limits) {
        builder.maxInboundMessageSize(limits.messageBytes())
                .maxInboundMetadataSize(EtcdLimits.METADATA_BYTES)
                .maxConcurrentCallsPerConnection(EtcdLimits.CALLS_PER_CONNECTION)
                .permitKeepAliveTime(EtcdLimits.CLIENT_PING_LEAST.toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(false)
                .keepAliveTime(EtcdLimits.SERVER_PING.toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(EtcdLimits.SERVER_PING_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** What clients may call in JSON, too. */
    private static List<ServerServiceDefinition> services(
            Member member,
            EtcdServerSettings settings,
            Parts parts,
            EtcdResponseHeaders headers,
            SnapshotHandler snapshots) {
        EtcdEventLoops loops = parts.loops;
        var writes = new WriteAdmission(member, ResponseAllowance.maxBytes(), parts.answers::bytes);
        var concurrency = new ConcurrencyServices(member, headers, loops, settings.limits(), parts.waiting);
        return List.of(
                        ServerInterceptors.intercept(
                                new KvService(member, headers, loops, settings.limits(), writes).definition(),
                                parts.answers,
                                parts.largeReads),
                        new WatchService(member, headers, loops, settings).definition(),
                        new LeaseService(member, headers, loops).definition(),
                        new ClusterService(member, headers).definition(),
                        new MaintenanceService(
                                        member,
                                        headers,
                                        () -> isOpenToAnybody(member, settings),
                                        parts.login::failures,
                                        () -> parts.problems(settings))
                                .definition(snapshots),
                        new AuthService(member, headers, parts.login, parts.hashing).definition(),
                        concurrency.lockDefinition(),
                        ServerInterceptors.intercept(concurrency.electionDefinition(), parts.answers),
                        new TransactionsService(member, settings.limits()).definition())
                .stream()
                .map(service -> ServerInterceptors.intercept(service, parts.auth, parts.leaderWatch))
                .map(parts.calls::count)
                .toList();
    }

    /** Ends the connections that the server's gate no longer admits. Not a stable API. */
    public void disconnectRejected(ClientGate gate) {
        parts.connections.disconnectRejected(gate);
    }

    /** Returns the certificates of the open connections that a gate has admitted. Not a stable API. */
    public List<X509Certificate> clientCertificates() {
        return parts.connections.certificates();
    }

    /** Serves {@code /metrics} from this source; until this is called, the path is not found. */
    public void serveMetrics(MetricsSource source) {
        parts.metrics.serve(source);
    }

    /** Where it listens: the port that was found if the settings said 0. */
    public InetSocketAddress address() {
        return address;
    }

    /** Returns whether remote clients have full access without a trusted certificate, and without logging in. */
    public boolean isOpenToAnybody() {
        return isOpenToAnybody(member, settings);
    }

    static boolean isOpenToAnybody(Member member, EtcdServerSettings settings) {
        return settings.isOpenToAnybody()
                && settings.allowsAnonymous()
                && !member.keyspace().auth().isEnabled();
    }

    /**
     * Returns whether it {@linkplain EtcdServerSettings#needsAuthentication needs authentication}, which is disabled.
     */
    public boolean rejectsClients() {
        return settings.needsAuthentication() && !member.keyspace().auth().isEnabled();
    }

    /** Returns the number of logins that were rejected for their user name or password. */
    public long failedLogins() {
        return parts.login.failures();
    }

    /** Returns all registered services. */
    List<ServerServiceDefinition> registeredServices() {
        return server.getServices();
    }

    /** How many connections of clients there are. */
    public int openConnections() {
        return parts.connections.open();
    }

    /** How many connections were closed at once because there were as many as the settings allow. Only grows. */
    public long refusedConnections() {
        return parts.connections.refused();
    }

    /** The counters of each method, including calls through the JSON gateway. Not a stable API. */
    public List<GrpcMethodStats> methodStats() {
        return parts.calls.methods();
    }

    /** The number of open Lock, Campaign and Observe calls. */
    public int waitingCalls() {
        return parts.waiting.count();
    }

    /** Bytes of answers that clients have not taken yet. */
    public long answerBytes() {
        return parts.answers.bytes();
    }

    /** How many connections were ended because their clients took their answers too slowly for others. Only grows. */
    public long slowClients() {
        return parts.slowClients.disconnected();
    }

    /** Returns the counters of the reads whose responses are sent in pieces. Not a stable API. */
    public LargeReadStats largeReads() {
        return parts.largeReads.stats();
    }

    /** Why the files of TLS as they are now are not in force; null if they are, or there are none. */
    public @Nullable String tlsProblem() {
        return parts.tlsProblem();
    }

    /**
     * Sends clients to another member: listens no more, and tells connections that new calls have to go elsewhere,
     * which client libraries do by themselves. Calls in flight continue, except those that wait for a lock or an
     * election. Blocks for a moment, and must not be called on an event loop.
     */
    public void dismissClients() {
        if (!server.isShutdown()) {
            parts.health.enterTerminalState();
            server.shutdown();
        }
        parts.waiting.stopAll();
        if (parts.events != null) {
            parts.events.endQueries();
        }
        parts.connections.dismiss();
    }

    /**
     * Takes no more calls, lets those under way end for {@link EtcdLimits#CLOSE_GRACE}, then breaks them off. Watches
     * and lease streams, which do not end by themselves, are ended at once.
     */
    @Override
    public void close() {
        dismissClients();
        parts.leaderWatch.endOpenStreams();
        try {
            if (!server.awaitTermination(EtcdLimits.CLOSE_GRACE.toNanos(), TimeUnit.NANOSECONDS)) {
                breakOff();
                server.awaitTermination();
            }
        } catch (InterruptedException _) {
            breakOff();
            Thread.currentThread().interrupt();
        }
        parts.close();
    }

    /** Clients of gRPC are told before their connection ends. */
    private void breakOff() {
        server.shutdownNow();
        parts.connections.closeAll();
    }
}
