package io.headgate.node.tables;

import io.headgate.admin.AdminServer.Refused;
import io.headgate.base.ErrorText;
import io.headgate.base.HostName;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.config.NodeFile;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.SqlConfig;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.read.BoundAddresses;
import io.headgate.etcd.EtcdClientTls;
import io.headgate.fleet.SharedConfigSource;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.member.StoreStatusRow;
import io.headgate.node.api.NodeAdmin;
import io.headgate.node.status.NodeStatus;
import io.headgate.pgwire.CancelKey;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.TrustedCas;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlOptions;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.sql.spi.SystemTable;
import io.headgate.sql.value.SqlLocale;
import io.headgate.store.Keyspace;
import io.headgate.store.Store;
import io.headgate.systables.ConfigChangeLog;
import io.headgate.systables.ConfigurationTables;
import io.headgate.systables.FleetTables;
import io.headgate.systables.MetricHistoryRecorder;
import io.headgate.systables.PeerQueryClient;
import io.headgate.systables.PeerQueryServer;
import io.headgate.systables.PeerQueryTls;
import io.headgate.systables.RelationTables;
import io.headgate.systables.RequestRecorder;
import io.headgate.systables.StatementCancellation;
import io.headgate.systables.StoreTables;
import io.headgate.systables.SystemTableDefinition;
import io.headgate.systables.TrafficHistory;
import io.headgate.systables.TrafficHistoryTables;
import io.headgate.systables.TrafficSample;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.EventRow;
import io.headgate.telemetry.MetricDescriptor;
import io.headgate.telemetry.NodeEvent;
import io.headgate.telemetry.SampleListener;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exposes a node's state as SQL tables and shares it with other nodes. {@link #all} returns the tables for the SQL
 * engine.
 *
 * <p>The command's thread starts and stops this component; any thread may query it. Tables are created on first use.
 * Until then there are only counters, and a metric history that starts after ten seconds.
 *
 * <p>To expose new node state, add its relation to {@link NodeStatus}, which makes it a table here. Fleet-wide state,
 * such as drills, belongs in {@link #ofStore}.
 */
public final class NodeTables implements NodeComponent {
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);

    /** The text of a larger configuration file is not kept to find the objects that a reload changes. */
    private static final long MAX_COMPARED_BYTES = 2 << 20;

    private final Path file;
    private final Supplier<NodeAdmin> admin;
    private final Supplier<List<SystemTableDefinition>> features;
    private final EventLog events;
    /** Null: the configuration is a file, and there are no other nodes. */
    private final @Nullable NodeFile node;
    /** Null as {@link #node}. */
    private final @Nullable SharedConfigSource shared;
    /** Null as {@link #node}. */
    private final @Nullable Store store;

    private final MetricHistoryRecorder history;
    private final RequestRecorder requests = new RequestRecorder();
    private final TrafficHistory traffic = new TrafficHistory(System.nanoTime());
    private final ConfigChangeLog changes = new ConfigChangeLog();

    /** Written and read by any query. Null before the first. */
    private volatile @Nullable QueriedStatus lastStatus;

    /** A status and the query that it was taken for. Neither outlives that query for long. */
    private record QueriedStatus(
            WeakReference<SystemTable.Request> query, WeakReference<NodeStatus> status, long startNanos) {}

    // Guarded by this object's monitor.
    /** Null while this node does not serve peer queries. */
    private @Nullable PeerQueryServer server;

    /** Null until first use. */
    private @Nullable List<SystemTableDefinition> localTables;

    /** Null until first use. */
    private @Nullable SqlEngine engine;

    /** Null if the active configuration has no such section. */
    private @Nullable SqlConfig sqlConfig;

    /**
     * Starts counting requests and recording the history of metrics.
     *
     * @param admin supplies the node's status; first called when a table is read or the history begins
     * @param features supplies the tables of other components that all nodes have alike
     */
    public NodeTables(NodeContext context, Supplier<NodeAdmin> admin, Supplier<List<SystemTableDefinition>> features) {
        this.features = features;
        file = context.file();
        node = context.node();
        shared = context.shared();
        store = node == null ? null : store(node, context);
        this.admin = admin;
        events = context.events();
        context.proxy().observeExchanges(requests);
        history = MetricHistoryRecorder.begin(this::sample, context.tasks());
    }

    private void sample(SampleListener listener, long nowMillis) {
        NodeStatus status = admin.get().status();
        traffic.record(trafficSample(status, System.nanoTime()), nowMillis);
        admin.get().tell(status, listener);
        changes.compareFiles();
    }

    private static TrafficSample trafficSample(NodeStatus status, long nanos) {
        var sample = new TrafficSample(status.stats(), nanos);
        status.tellLimits(sample);
        return sample;
    }

    private TrafficSample trafficSample(SystemTable.Request query) {
        QueriedStatus last = lastStatus;
        NodeStatus status = last != null && last.query.refersTo(query) ? last.status.get() : null;
        long nanos = last == null || status == null ? System.nanoTime() : last.startNanos;
        return trafficSample(status == null ? status(query) : status, nanos);
    }

    /** Returns the SQL engine, which is created on first use. It has user tables if the node has a store. */
    public synchronized SqlEngine engine() {
        SqlEngine made = engine;
        if (made == null) {
            made = new SqlEngine(
                    store,
                    this::all,
                    SqlEnvironment.real(new EventLoopLoad(), event -> events.publish(NodeEvent.Kind.SQL, event)),
                    this::mayWriteSqlFormat);
            made.configure(options(sqlConfig));
            engine = made;
        }
        return made;
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        String text = node == null ? fileText() : null;
        return () -> {
            configure(next.sql());
            changes.applied(next, snapshot.revision(), text, Instant.now());
        };
    }

    @Override
    public Change prepareOverlay(Configuration next, ProxySnapshot snapshot) {
        return () -> configure(next.sql());
    }

    private @Nullable String fileText() {
        try {
            return Files.isRegularFile(file) && Files.size(file) <= MAX_COMPARED_BYTES ? Files.readString(file) : null;
        } catch (IOException _) {
            return null;
        }
    }

    private synchronized void configure(@Nullable SqlConfig next) {
        sqlConfig = next;
        if (engine != null) {
            engine.configure(options(next));
        }
    }

    private static SqlOptions options(@Nullable SqlConfig config) {
        SqlLocale locale =
                config != null && config.locale() == SqlConfig.InitialLocale.C ? SqlLocale.C : SqlLocale.C_UTF8;
        return config == null
                ? SqlOptions.DEFAULT.withLocale(locale)
                : new SqlOptions(
                        config.defaultIsolation().word().replace('-', ' '),
                        config.readCommitted() == SqlConfig.ReadCommitted.REPEATABLE_READ,
                        locale);
    }

    /** An operator who holds the store's format wants to be able to downgrade, so the hold covers SQL tables too. */
    private boolean mayWriteSqlFormat(int format) {
        return store == null
                || (store.get(Keyspace.FORMAT_HOLD).isEmpty() && NodeRegistry.allReadSqlFormat(store, format));
    }

    /** All there are, those of the other nodes included. */
    public List<SystemTable> all() {
        List<SystemTable> tables = new ArrayList<>(ofAllNodes());
        tables.addAll(ofStore());
        tables.addAll(features.get());
        return List.copyOf(tables);
    }

    /** Returns the name under which this node's rows appear. */
    public String self() {
        return node == null ? HostName.local() : node.name();
    }

    /** Returns the tables of node state, with the rows of all nodes. */
    public List<SystemTableDefinition> ofAllNodes() {
        return new FleetTables(self(), localTables(), peerClient()).tables();
    }

    /** Like {@link #ofAllNodes()}, but other nodes have this long to start responding. */
    public List<SystemTableDefinition> ofAllNodes(Duration timeout) {
        PeerQueryClient peers = peerClient();
        return new FleetTables(self(), localTables(), peers == null ? null : peers.withTimeout(timeout)).tables();
    }

    /** Like {@link #ofAllNodes}, but no other node is queried. */
    public List<SystemTableDefinition> ofThisNode() {
        return new FleetTables(self(), localTables(), /* others= */ null).tables();
    }

    /** Returns the node's client of the store, or null if it has no store. The caller must not close it. */
    public @Nullable Store store() {
        return store;
    }

    /** Returns whether the node's store is its own member, and that has no auto-compaction. */
    public boolean keepsAllHistory() {
        return node != null && node.keepsAllHistory();
    }

    /** Taking a status visits every endpoint and route on every event loop, so the tables of a query share one. */
    private NodeStatus status(SystemTable.Request query) {
        QueriedStatus last = lastStatus;
        NodeStatus status = last != null && last.query.refersTo(query) ? last.status.get() : null;
        if (status == null) {
            long startNanos = System.nanoTime();
            try {
                status = admin.get().status();
            } catch (Refused stalled) {
                throw new SqlException(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, ErrorText.of(stalled));
            }
            lastStatus = new QueriedStatus(new WeakReference<>(query), new WeakReference<>(status), startNanos);
        }
        return status;
    }

    /** What this node says of itself. */
    private synchronized List<SystemTableDefinition> localTables() {
        List<SystemTableDefinition> known = localTables;
        if (known == null) {
            known = new ArrayList<>();
            known.addAll(RelationTables.of(
                    "nodes",
                    "Nodes, with their versions and state.",
                    NodeStatus.RELATION,
                    query -> List.of(status(query))));
            // The status has only some rows of these tables.
            Set<String> partial = Set.of("events", "topics", "topics_states", "subscriptions");
            known.removeIf(table -> partial.contains(table.name()));
            known.addAll(known.stream()
                    .filter(table -> table.name().equals("endpoints"))
                    .map(endpoints -> endpoints.only(
                            "health",
                            "Health of each endpoint as seen by each node.",
                            List.of(
                                    "pool",
                                    "site",
                                    "id",
                                    "health",
                                    "draining",
                                    "ejected_workers",
                                    "available_workers",
                                    "name_problem")))
                    .toList());
            known.addAll(RelationTables.of(
                    "events",
                    "Recent events: the last " + EventLog.CAPACITY + " of each node.",
                    EventRow.RELATION,
                    _ -> events.since(0)));
            known.addAll(requests.tables());
            known.addAll(TrafficHistoryTables.of(traffic, this::trafficSample));
            known.add(changes.table());
            known.addAll(history.tables(NodeAdmin.metrics().stream()
                    .map(MetricDescriptor::labels)
                    .flatMap(List::stream)
                    .distinct()
                    .toList()));
            localTables = known;
        }
        return known;
    }

    /** What all nodes would say alike, so that one is enough. */
    private List<SystemTableDefinition> ofStore() {
        Store fleetStore = store;
        if (node == null || fleetStore == null) {
            return ConfigurationTables.of(_ -> ConfigFiles.asWritten(file).objects().entrySet().stream()
                    .map(each -> new ConfigurationTables.Written(
                            each.getKey(),
                            /* changed= */ null,
                            ConfigObjects.text(each.getValue().value())))
                    .toList());
        }
        List<SystemTableDefinition> tables = new ArrayList<>(StoreTables.of(() -> fleetStore));
        tables.addAll(RelationTables.of(
                "store_members",
                "Store members that this node connects to, and their status.",
                StoreStatusRow.RELATION,
                _ -> StoreStatusRow.of(Objects.requireNonNull(node).store(), STORE_TIMEOUT)));
        return tables;
    }

    private static Store store(NodeFile nodeFile, NodeContext context) {
        return new LazyStore(
                nodeFile.usesOwnMember() ? context.member() : null,
                nodeFile.store(),
                Objects.requireNonNull(context.store()),
                STORE_TIMEOUT);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Other nodes.

    /** Returns a client for the other nodes; null on a standalone node. */
    public @Nullable PeerQueryClient peerClient() {
        return node == null || shared == null
                ? null
                : new PeerQueryClient(node.name(), shared::nodes, shared.cipher(), tls(node));
    }

    /** Has the node that runs a client's statement cancel it; false if that cannot be told. */
    public boolean cancel(CancelKey key) {
        PeerQueryClient peerClient = peerClient();
        try {
            return peerClient != null
                    && peerClient.cancel(
                            new StatementCancellation(key.process(), key.secret()),
                            name -> CancelKey.node(name) == key.node());
        } catch (SqlException _) {
            return false;
        }
    }

    /** The files by which the store knows this node, read for each connection. */
    private static PeerQueryTls tls(NodeFile node) {
        EtcdClientTls files = node.store().tls();
        Path ca = files == null ? null : files.authority();
        Path certificate = files == null ? null : files.certificate();
        return files == null || ca == null || certificate == null
                ? PeerQueryTls.NONE
                : () -> JdkClientTls.context(TrustedCas.read(ca), CertifiedKey.read(certificate, files.key()));
    }

    /**
     * Serves queries from other nodes over TCP, on the address that gossip uses for UDP, and advertises that address.
     * Without TLS, it listens only if that is a loopback address. A failure to listen is only logged as an event,
     * because serving traffic does not depend on peer queries.
     *
     * @param canceled receives the keys of this node's statements that are to be canceled
     * @param documents supplies each {@link PeerDocument#source}, which only other nodes can read
     */
    public synchronized void servePeerQueries(
            Consumer<CancelKey> canceled, Supplier<List<SystemTableDefinition>> documents) {
        InetSocketAddress address = node == null ? null : node.gossip();
        SharedConfigSource source = shared;
        if (address == null || node == null || source == null || server != null) {
            return;
        }
        PeerQueryTls tls = tls(node);
        if (tls.equals(PeerQueryTls.NONE) && !address.getAddress().isLoopbackAddress()) {
            return;
        }
        try {
            server = PeerQueryServer.open(
                    address,
                    tls,
                    source.cipher(),
                    () -> Stream.concat(localTables().stream(), documents.get().stream())
                            .toList(),
                    wanted -> canceled.accept(new CancelKey(wanted.process(), wanted.secret())));
            source.reportQueryAddress(BoundAddresses.shown(address));
        } catch (IOException e) {
            events.publish(
                    NodeEvent.Kind.PROBLEM,
                    "node.gossip: cannot listen on " + BoundAddresses.shown(address) + ": " + ErrorText.of(e)
                            + ". The port must also be free for TCP. SQL queries on other nodes will not include"
                            + " this node's rows.");
        }
    }

    @Override
    public synchronized void release() {
        PeerQueryServer open = server;
        server = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() {
        release();
        history.close();
        synchronized (this) {
            if (engine != null) {
                engine.close();
            }
        }
        if (store != null) {
            store.close();
        }
    }
}
