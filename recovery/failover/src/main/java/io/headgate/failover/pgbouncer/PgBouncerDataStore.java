package io.headgate.failover.pgbouncer;

import io.headgate.failover.ActionResult;
import io.headgate.failover.CopyEstimate;
import io.headgate.failover.CopyPlacement;
import io.headgate.failover.CopyProgress;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCheck;
import io.headgate.failover.DataStoreCopy;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.ExpectedState;
import io.headgate.failover.PgBouncerSpec;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.ReplicationStatus;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.Waits;
import io.headgate.failover.postgres.PostgresBackedStore;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A data store behind PgBouncer. Clients are paused before a primary is fenced, and resumed at whichever server
 * takes the writes next, so that they see a delay instead of errors.
 */
public record PgBouncerDataStore(PostgresBackedStore store, List<PgBouncerConsole> poolers) implements DataStore {
    /** Unreachable poolers must not delay the clients of the others for long. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public static DataStore of(PostgresBackedStore store, List<PgBouncerSpec> poolers) {
        return poolers.isEmpty()
                ? store
                : new PgBouncerDataStore(
                        store, poolers.stream().map(PgBouncerConsole::new).toList());
    }

    @Override
    public List<ReadinessFinding> findings(String from, String to) {
        List<ReadinessFinding> findings = new ArrayList<>();
        for (PgBouncerConsole pooler : poolers) {
            pooler.problems().forEach(problem -> findings.add(finding("pgbouncer-not-ready", problem)));
        }
        findings.addAll(store.findings(from, to));
        return findings;
    }

    @Override
    public List<ReadinessFinding> promotionFindings(String site) {
        return store.promotionFindings(site);
    }

    private ReadinessFinding finding(String id, String message) {
        return new ReadinessFinding(
                id,
                Severity.CRITICAL,
                "stores." + name(),
                message,
                "install psql on PgBouncer's machine, use a login in admin_users, and name a"
                        + " writable file that lists every database",
                new LinkedHashMap<>());
    }

    @Override
    public ActionResult fence(String site, long epoch) {
        List<String> remarks = onlyPrimary().filter(site::equals).isPresent()
                ? onEach(pooler -> {
                    pooler.pause();
                    return " is paused";
                })
                : List.of();
        return store.fence(site, epoch).and(remarks);
    }

    /** Clients are not paused for a second, stale primary, and it does not count as their destination. */
    private Optional<String> onlyPrimary() {
        List<String> primaries = sites().stream().filter(store::isPrimary).toList();
        return primaries.size() == 1 ? Optional.of(primaries.getFirst()) : Optional.empty();
    }

    @Override
    public ActionResult unfence(String site, long epoch) {
        return store.unfence(site, epoch).and(resumeAt(site));
    }

    @Override
    public ActionResult promote(String site, long epoch) {
        return store.promote(site, epoch).and(resumeAt(site));
    }

    /** Also repoints a pooler that was unreachable during the failover. */
    @Override
    public ActionResult rejoin(String site, String primary) {
        List<String> remarks = store.isPrimary(primary) ? resumeAt(primary) : List.of();
        return store.rejoin(site, primary).and(remarks);
    }

    private List<String> resumeAt(String site) {
        PostgresServerSpec server = store.server(site);
        return onEach(pooler -> pooler.resumeAt(server) ? " routes clients to " + site : "");
    }

    /**
     * Acts on all poolers at once. One that is unreachable may be at a lost site, so that is a remark, which the checks
     * after the run follow up.
     *
     * @param action returns the end of a remark about the pooler; empty for none
     * @throws DataStoreException if a pooler answers and the action fails
     */
    private List<String> onEach(Function<PgBouncerConsole, String> action) {
        var remarks = new ConcurrentHashMap<PgBouncerConsole, String>();
        var failure = new AtomicReference<@Nullable DataStoreException>();
        Waits.concurrently(TIMEOUT, poolers, pooler -> {
            try {
                remarks.put(pooler, action.apply(pooler));
            } catch (DataStoreException e) {
                if (e.kind() != Kind.UNREACHABLE && e.kind() != Kind.TIME) {
                    failure.set(e);
                }
            }
        });
        DataStoreException failed = failure.get();
        if (failed != null) {
            // Not definite, whatever the cause: the data store or another pooler has changed.
            throw new DataStoreException(Kind.FAILED, String.valueOf(failed.getMessage()), failed);
        }
        return poolers.stream()
                .filter(pooler -> !"".equals(remarks.get(pooler)))
                .map(pooler -> pooler.pooler().name() + remarks.getOrDefault(pooler, " is unreachable"))
                .toList();
    }

    @Override
    public List<DataStoreCheck> audit(ExpectedState expected) {
        List<DataStoreCheck> checks = new ArrayList<>(store.audit(expected));
        onlyPrimary().ifPresent(site -> poolers.forEach(pooler -> checks.add(audit(pooler, site))));
        return checks;
    }

    private DataStoreCheck audit(PgBouncerConsole pooler, String site) {
        String name = pooler.pooler().name();
        try {
            List<String> wrong = pooler.notServing(store.server(site));
            return wrong.isEmpty()
                    ? new DataStoreCheck(
                            name(),
                            "pgbouncer",
                            DataStoreCheck.Result.PASSED,
                            name + " routes clients to " + site + ".")
                    : new DataStoreCheck(
                            name(),
                            "pgbouncer",
                            DataStoreCheck.Result.FAILED,
                            name + " has databases that are paused or not routed to " + site + ": "
                                    + String.join(", ", wrong) + ". Run headgate drill rejoin.");
        } catch (DataStoreException e) {
            return new DataStoreCheck(
                    name(),
                    "pgbouncer",
                    DataStoreCheck.Result.UNKNOWN,
                    e.getMessage() + " Run headgate drill rejoin when PgBouncer is reachable again.");
        }
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public List<String> sites() {
        return store.sites();
    }

    @Override
    public boolean isGuarded() {
        return store.isGuarded();
    }

    @Override
    public long epoch() {
        return store.epoch();
    }

    @Override
    public Optional<String> lastPromoted() {
        return store.lastPromoted();
    }

    @Override
    public ReplicationStatus standing(String site) {
        return store.standing(site);
    }

    @Override
    public List<String> undoProblems(String site) {
        return store.undoProblems(site);
    }

    @Override
    public ActionResult await(String site, ReplicationPosition position, Duration patience) {
        return store.await(site, position, patience);
    }

    @Override
    public List<String> repointStandbys(String primary) {
        return store.repointStandbys(primary);
    }

    @Override
    public Role settlePromotion(String site, long epoch) {
        return store.settlePromotion(site, epoch);
    }

    @Override
    public boolean hasTakenWrites(String site, ReplicationPosition since) {
        return store.hasTakenWrites(site, since);
    }

    @Override
    public boolean needsRejoinAfterRollback() {
        return store.needsRejoinAfterRollback();
    }

    @Override
    public Optional<InetSocketAddress> clientAddress(String site) {
        return store.clientAddress(site);
    }

    @Override
    public CopyEstimate estimate(String site, Path folder) {
        return store.estimate(site, folder);
    }

    @Override
    public DataStoreCopy fork(String site, CopyPlacement place, Consumer<CopyProgress> progress) {
        return store.fork(site, place, progress);
    }

    @Override
    public List<String> sweep(Path folder) {
        return store.sweep(folder);
    }

    @Override
    public void close() {
        store.close();
    }
}
