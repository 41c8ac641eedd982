package io.headgate.failover.postgres;

import io.headgate.failover.ActionResult;
import io.headgate.failover.CopyDirectories;
import io.headgate.failover.CopyEstimate;
import io.headgate.failover.CopyPlacement;
import io.headgate.failover.CopyProgress;
import io.headgate.failover.DataStoreCheck;
import io.headgate.failover.DataStoreCopy;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.ExpectedState;
import io.headgate.failover.FailoverLedger;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.ReplicationStatus;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.Waits;
import io.headgate.failover.WriterAssignment;
import io.headgate.telemetry.ReadinessFinding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL with plain streaming replication. Stateless: each call reads the current state. {@link PostgresSafety}
 * lists the rules that the actions keep.
 */
public final class PostgresDataStore implements PostgresBackedStore {
    private static final Duration PROMOTION_TIMEOUT = Duration.ofMinutes(2);

    private final String name;
    private final DataStoreSpec.Postgres spec;
    private final FailoverLedger epochs;
    private final PostgresCluster cluster;
    private final PostgresSafety safety;
    private final PostgresStandbys standbys;

    public PostgresDataStore(String name, DataStoreSpec.Postgres spec, FailoverLedger epochs) {
        this.name = name;
        this.spec = spec;
        this.epochs = epochs;
        cluster = PostgresCluster.of(spec);
        safety = new PostgresSafety(cluster);
        standbys = new PostgresStandbys(cluster, spec.replication());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> sites() {
        return spec.sites();
    }

    @Override
    public boolean isGuarded() {
        return hasGuards() && epochs.guarded().containsAll(sites());
    }

    /** With guards, only they start or promote a primary. */
    private boolean hasGuards() {
        return spec.guardLease() != null;
    }

    @Override
    public long epoch() {
        return epochs.known().writer().epoch();
    }

    @Override
    public Optional<String> lastPromoted() {
        return Optional.ofNullable(epochs.known().writer().site());
    }

    @Override
    public boolean isPrimary(String site) {
        return cluster.isPrimary(node(site));
    }

    @Override
    public PostgresServerSpec server(String site) {
        return spec.server(site);
    }

    private PostgresNode node(String site) {
        return new PostgresNode(site, spec.server(site));
    }

    @Override
    public ReplicationStatus standing(String site) {
        return cluster.standing(node(site));
    }

    @Override
    public List<ReadinessFinding> findings(String from, String to) {
        return new PostgresReadiness(name, spec, epochs).findings(from, to);
    }

    @Override
    public List<ReadinessFinding> promotionFindings(String site) {
        return new PostgresReadiness(name, spec, epochs).promotion(site);
    }

    @Override
    public List<String> undoProblems(String site) {
        PostgresNode node = node(site);
        try {
            return safety.restartProblems(node, safety.verifyCluster(node));
        } catch (DataStoreException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public ActionResult fence(String site, long epoch) {
        PostgresNode node = node(site);
        try {
            safety.verifyCluster(node);
        } catch (DataStoreException e) {
            if (e.isDefinite()) {
                throw e;
            }
            revoke(site, epoch);
            if (isGuarded()) {
                return ActionResult.of(site + " is unreachable, and its write lease has expired");
            }
            throw e;
        }
        revoke(site, epoch);
        PostgresControl before = node.look();
        if (before.isRunning() && before.isStandby() && !before.isFenced()) {
            return done(/* wasDone= */ true, null, site + " is a standby and accepts no writes", before);
        }
        if (before.isRunning() && before.isStandby()) {
            // It was started after an earlier fence, and has replayed its own WAL.
            return done(/* wasDone= */ true, cluster.status(node).position(), site + " is fenced", before);
        }
        if (before.isRunning()) {
            checkpoint(node);
        }
        PostgresControl after = new PostgresShutdown(cluster, node).stop();
        if (after.isStandby()) {
            node.setSignal(/* isStandby= */ true);
            return done(before.hasSignal(), null, site + " is a stopped standby", after);
        }
        node.markFenced();
        return after.isClean()
                ? done(before.hasSignal(), after.end(), site + " was shut down cleanly", after)
                : done(
                        before.hasSignal(),
                        null,
                        site + " was not shut down cleanly (cluster state: " + after.state() + ")",
                        after);
    }

    /** Records that a site must not write, and waits until its guard has given up or lost its lease. */
    private void revoke(String site, long epoch) {
        epochs.decide(writer -> writer.fenced(site, epoch));
        awaitGuard(site);
    }

    private void awaitGuard(String site) {
        Duration lease = spec.guardLease();
        if (lease != null) {
            Waits.require(
                    PostgresNode.STOP.plus(lease.multipliedBy(2)),
                    () -> !epochs.known().guards().contains(site),
                    () -> site + ": its fencing agent still holds the write lease");
        }
    }

    /** Shortens the shutdown checkpoint, during which clients have no primary. */
    private void checkpoint(PostgresNode node) {
        try (PostgresConnection session = cluster.open(node, PostgresCluster.CHECKPOINT_TIMEOUT)) {
            session.run("CHECKPOINT");
        } catch (DataStoreException _) {
            // The shutdown only takes longer.
        }
    }

    private static ActionResult done(
            boolean wasDone, @Nullable WalPosition position, String said, PostgresControl control) {
        var evidence = new LinkedHashMap<String, String>();
        for (String key :
                List.of("Database cluster state", "Latest checkpoint location", "Latest checkpoint's TimeLineID")) {
            evidence.put(key, control.figures().getOrDefault(key, ""));
        }
        return new ActionResult(wasDone, position == null ? null : position.position(), said, evidence);
    }

    @Override
    public ActionResult unfence(String site, long epoch) {
        PostgresNode node = node(site);
        rejectOtherPrimary(node);
        if (cluster.isPrimary(node)) {
            // The fence failed before it stopped the server, possibly because the plan names the wrong directory.
            epochs.beginPromotion(site, epoch, /* since= */ null);
            removeTemporarySettings(node);
            return new ActionResult(
                    /* wasDone= */ true,
                    awaitPrimary(node).position(),
                    site + " accepts writes again",
                    new LinkedHashMap<>());
        }
        WriterAssignment _ = epochs.known().writer().promoted(site, epoch, /* from= */ null); // Rejects an old epoch.
        var timeline = new PostgresTimeline(cluster, node, safety.verifyCluster(node));
        requireOwnGuard(site);
        PostgresControl control = new PostgresShutdown(cluster, node).awaitEnd();
        if (control.isStandby() && !control.isFenced()) {
            throw new DataStoreException(
                    Kind.REFUSED, "cannot unfence " + site + ": it is a standby, not a fenced primary");
        }
        boolean needsPromotion = !isServing(control)
                && (timeline.adoptAbandonedTimelines(control.end().timeline()) || control.isStandby());
        if (needsPromotion) {
            timeline.startAsStandby(control);
        }
        epochs.beginPromotion(site, epoch, /* since= */ null);
        if (needsPromotion) {
            promoteUnlessGuarded(node);
        } else if (!hasGuards() && !control.isRunning()) {
            node.setSignal(/* isStandby= */ false);
            node.start();
        }
        WalPosition position = awaitPrimary(node);
        timeline.finish();
        String said = site + " accepts writes again" + (needsPromotion ? ", on timeline " + position.timeline() : "");
        return done(/* wasDone= */ false, position, said, control);
    }

    private static boolean isServing(PostgresControl control) {
        return control.isRunning() && !control.isStandby();
    }

    /** An earlier call may have died between the promotion and this. */
    private void removeTemporarySettings(PostgresNode node) {
        try {
            new PostgresTimeline(cluster, node, safety.verifyCluster(node)).finish();
        } catch (DataStoreException _) {
            // The settings have no effect on a primary, and a rejoin removes them.
        }
    }

    private void requireOwnGuard(String site) {
        if (hasGuards() && !epochs.guarded().contains(site)) {
            throw new DataStoreException(
                    Kind.REFUSED,
                    "no fencing agent was ever started at " + site
                            + ", so it cannot become the primary. Run headgate drill guard there.");
        }
    }

    private void rejectOtherPrimary(PostgresNode node) {
        cluster.primary(cluster.others(node)).ifPresent(other -> {
            throw new DataStoreException(
                    Kind.REFUSED,
                    other.getKey().name() + " still accepts writes. Fence it before making " + node.name()
                            + " the primary.");
        });
    }

    private void promoteUnlessGuarded(PostgresNode node) {
        if (!hasGuards()) {
            // The caller waits, so that it can be interrupted.
            cluster.query(node, session -> session.rows("SELECT pg_promote(false) WHERE pg_is_in_recovery()"));
        }
    }

    /** Waits until a server accepts writes, and then lets tied traffic go there. */
    private WalPosition awaitPrimary(PostgresNode node) {
        Waits.require(
                PROMOTION_TIMEOUT,
                () -> cluster.isPrimary(node),
                () -> node.name() + " does not accept writes: "
                        + cluster.standingAlone(node).said()
                        + (hasGuards() ? ". Check that its fencing agent is running." : ""));
        epochs.endPromotion(node.name());
        return cluster.status(node).position();
    }

    @Override
    public ActionResult await(String site, ReplicationPosition position, Duration patience) {
        return cluster.awaitReplay(node(site), position, patience);
    }

    @Override
    public ActionResult promote(String site, long epoch) {
        PostgresNode node = node(site);
        ReplicationStatus before = cluster.standingAlone(node);
        if (before.role() != Role.PRIMARY && before.role() != Role.STANDBY) {
            throw new DataStoreException(Kind.REFUSED, "only a running standby can be promoted: " + before.said());
        }
        safety.verifyServer(node);
        requireOwnGuard(site);
        if (hasGuards()) {
            revokeOthers(site, epoch);
        } else {
            rejectOtherPrimary(node);
        }
        List<String> remarks = new ArrayList<>();
        if (before.role() == Role.STANDBY) {
            standbys.catchUp(node).ifPresent(remarks::add);
        }
        ReplicationPosition start = cluster.query(node, PromotionEvidence::start);
        WriterAssignment decided = epochs.beginPromotion(site, epoch, start);
        promoteUnlessGuarded(node);
        awaitPrimary(node);
        try (PostgresConnection session = cluster.open(node)) {
            if (spec.relaxesSynchronous() && SynchronousSuspension.suspendIfBlocked(session)) {
                remarks.add("synchronous replication is suspended until the standbys have rejoined");
            }
            return PromotionEvidence.describe(session, site, decided.since(), before.role() == Role.PRIMARY)
                    .and(remarks);
        }
    }

    private void revokeOthers(String site, long epoch) {
        WriterAssignment before = epochs.decide(writer -> {
            String other = writer.site();
            return other == null || other.equals(site) ? writer : writer.fenced(other, epoch);
        });
        if (!site.equals(before.site())) {
            sites().stream().filter(other -> !other.equals(site)).forEach(this::awaitGuard);
        }
    }

    @Override
    public List<String> repointStandbys(String primary) {
        return standbys.repoint(node(primary));
    }

    /**
     * A standby that was told to promote reports that it is in recovery until it has finished, and the request cannot
     * be withdrawn. So it is stopped, and its control file shows how far it came.
     */
    @Override
    public Role settlePromotion(String site, long epoch) {
        PostgresNode node = node(site);
        Role role = cluster.standingAlone(node).role();
        if (role == Role.PRIMARY) {
            return role;
        }
        if (!site.equals(epochs.known().writer().site())) {
            // No promotion was decided, unless the server has been fenced since.
            return role == Role.FENCED && !node.look().isStandby() ? role : Role.STANDBY;
        }
        safety.verifyCluster(node);
        if (hasGuards()) {
            revoke(site, epoch);
        }
        PostgresControl control = node.stopIfRunning();
        node.run("cancelling the promotion", node.script("rm -f \"$data/promote\""), PostgresNode.SHORT);
        if (control.isStandby()) {
            node.setSignal(/* isStandby= */ true);
        } else {
            node.markFenced();
        }
        revoke(site, epoch);
        return control.isStandby() ? Role.STANDBY : Role.FENCED;
    }

    @Override
    public boolean hasTakenWrites(String site, ReplicationPosition since) {
        PostgresNode node = node(site);
        try {
            return PromotionEvidence.hasWrites(cluster.status(node).position(), since);
        } catch (DataStoreException e) {
            // Only after a clean shutdown does the control file have the last transaction ID.
            PostgresControl stopped = node.look();
            if (stopped.isRunning() || !stopped.isClean()) {
                throw e;
            }
            return PromotionEvidence.hasWrites(stopped.end(), since);
        }
    }

    @Override
    public ActionResult rejoin(String site, String primary) {
        return standbys.rejoin(node(site), node(primary));
    }

    @Override
    public List<DataStoreCheck> audit(ExpectedState expected) {
        return new PostgresAudit(name, cluster, expected).run(isGuarded());
    }

    @Override
    public CopyEstimate estimate(String site, Path folder) {
        return new PostgresCopy(name, spec, epochs, site).estimate(folder);
    }

    @Override
    public DataStoreCopy fork(String site, CopyPlacement place, Consumer<CopyProgress> progress) {
        return new PostgresCopy(name, spec, epochs, site).make(place, progress);
    }

    @Override
    public List<String> sweep(Path folder) {
        return new CopyDirectories(name, folder)
                .sweep(copy -> new PostgresCopy(name, spec, epochs, sites().getFirst()).discard(copy));
    }

    @Override
    public void close() {
        // Each call has its own connections.
    }
}
