package io.headgate.failover.patroni;

import io.headgate.failover.ActionResult;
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
import io.headgate.failover.postgres.FindingList;
import io.headgate.failover.postgres.PostgresAudit;
import io.headgate.failover.postgres.PostgresBackedStore;
import io.headgate.failover.postgres.PostgresCluster;
import io.headgate.failover.postgres.PostgresCopy;
import io.headgate.failover.postgres.PostgresDataStore;
import io.headgate.failover.postgres.PostgresNode;
import io.headgate.failover.postgres.PostgresStatus;
import io.headgate.failover.postgres.PromotionEvidence;
import io.headgate.telemetry.ReadinessFinding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * PostgreSQL under Patroni. Headgate reads the servers by SQL and changes them only through Patroni's REST API, so it
 * needs no shell on their machines. It never asks Patroni to reinitialize a member, which would delete its data.
 */
public final class PatroniDataStore implements PostgresBackedStore {
    /** A rollback must not wait long for a site that cannot deliver its WAL. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(30);

    /** Patroni may have to rewind a member. */
    private static final Duration REJOIN_TIMEOUT = Duration.ofMinutes(10);

    private final String name;
    private final DataStoreSpec.Patroni spec;
    private final FailoverLedger epochs;
    private final PatroniSites sites;
    private final PatroniTopology topology;

    public PatroniDataStore(String name, DataStoreSpec.Patroni spec, FailoverLedger epochs) {
        this.name = name;
        this.spec = spec;
        this.epochs = epochs;
        sites = new PatroniSites(spec, new PatroniApi(spec.access()));
        topology = spec.hasStandbyCluster() ? new PatroniStandbyClusters(sites) : new PatroniSingleCluster(sites);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> sites() {
        return spec.sites();
    }

    /** A leader that cannot renew its key demotes itself, but the key is valid only within one cluster. */
    @Override
    public boolean isGuarded() {
        return !spec.hasStandbyCluster();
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
        return sites.isPrimary(site);
    }

    @Override
    public PostgresServerSpec server(String site) {
        return node(site).server();
    }

    private PostgresNode node(String site) {
        return sites.read(site).node();
    }

    @Override
    public ReplicationStatus standing(String site) {
        spec.members(site);
        try {
            PostgresStatus status = sites.sql().status(node(site));
            PostgresStatus primary = !status.isStandby()
                    ? null
                    : sites.others(site).stream()
                            .flatMap(other -> sites.status(other).stream())
                            .filter(other -> !other.isStandby())
                            .findFirst()
                            .orElse(null);
            return status.standing(site, primary);
        } catch (DataStoreException e) {
            return ReplicationStatus.unreachable(site, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<ReadinessFinding> findings(String from, String to) {
        return new PatroniReadiness("stores." + name, sites).findings(from, to);
    }

    @Override
    public List<ReadinessFinding> promotionFindings(String site) {
        var findings = new FindingList("stores." + name);
        try {
            findings.requireRunning(sites.sql().status(node(site)).standing(site, /* primary= */ null));
        } catch (DataStoreException e) {
            findings.requireRunning(ReplicationStatus.unreachable(site, String.valueOf(e.getMessage())));
        }
        return findings.toList();
    }

    @Override
    public ActionResult fence(String site, long epoch) {
        sites.verify();
        epochs.decide(writer -> writer.fenced(site, epoch));
        PostgresStatus before = sites.sql().status(node(site));
        if (before.isStandby() && sites.others(site).stream().anyMatch(sites::isPrimary)) {
            return new ActionResult(
                    /* wasDone= */ true,
                    /* position= */ null,
                    site + " is a standby and accepts no writes",
                    new LinkedHashMap<>());
        }
        for (String other : sites.others(site)) {
            if (sites.status(other)
                    .filter(its -> !its.isStandby() && its.timeline() == before.timeline())
                    .isPresent()) {
                throw new DataStoreException(
                        Kind.REFUSED,
                        site + " and " + other + " have both written timeline " + before.timeline()
                                + ", which Patroni cannot rewind. Stop Patroni at " + site
                                + ", move its data directories aside, add"
                                + " standby_cluster with patronictl edit-config, and start it again.");
            }
        }
        String said = before.isStandby() ? site + " is a standby" : topology.demote(site);
        return new ActionResult(
                before.isStandby(), sites.sql().status(node(site)).position().position(), said, new LinkedHashMap<>());
    }

    @Override
    public ActionResult unfence(String site, long epoch) {
        boolean wasPrimary = sites.isPrimary(site);
        if (!wasPrimary) {
            sites.verify();
            rejectOtherPrimary(site);
        }
        epochs.beginPromotion(site, epoch, /* since= */ null);
        if (!wasPrimary) {
            if (spec.hasStandbyCluster()) {
                sites.others(site).forEach(other -> catchUpWithLaterTimeline(site, other));
            }
            topology.promote(site);
        }
        epochs.endPromotion(site);
        return new ActionResult(
                wasPrimary,
                sites.sql().status(node(site)).position().position(),
                site + " accepts writes again",
                new LinkedHashMap<>());
    }

    /** A site that branches off after an abandoned promotion keeps one line of history in the WAL archive. */
    private void catchUpWithLaterTimeline(String site, String other) {
        long own = sites.status(site).map(PostgresStatus::timeline).orElse(0L);
        sites.status(other).filter(status -> status.timeline() > own).ifPresent(status -> {
            try {
                await(site, status.position().position(), CATCH_UP_TIMEOUT);
            } catch (DataStoreException _) {
                // The other site has no writes of its own. The checks after the run report the timelines.
            }
        });
    }

    private void rejectOtherPrimary(String site) {
        if (spec.hasStandbyCluster()) {
            sites.others(site).stream().filter(sites::isPrimary).findFirst().ifPresent(other -> {
                throw new DataStoreException(
                        Kind.REFUSED,
                        other + " still accepts writes. Fence it before making " + site + " the primary.");
            });
        }
    }

    @Override
    public ActionResult await(String site, ReplicationPosition position, Duration patience) {
        return sites.sql().awaitReplay(node(site), position, patience);
    }

    @Override
    public ActionResult promote(String site, long epoch) {
        sites.verify();
        rejectOtherPrimary(site);
        boolean wasPrimary = sites.isPrimary(site);
        ReplicationPosition start = sites.sql().query(node(site), PromotionEvidence::start);
        WriterAssignment decided = epochs.beginPromotion(site, epoch, start);
        topology.promote(site);
        epochs.endPromotion(site);
        return sites.sql()
                .query(node(site), session -> PromotionEvidence.describe(session, site, decided.since(), wasPrimary));
    }

    @Override
    public Role settlePromotion(String site, long epoch) {
        if (!site.equals(epochs.known().writer().site())) {
            return sites.isPrimary(site) ? Role.PRIMARY : Role.STANDBY;
        }
        topology.settle(site);
        return standing(site).role();
    }

    @Override
    public boolean hasTakenWrites(String site, ReplicationPosition since) {
        return PromotionEvidence.hasWrites(sites.sql().status(node(site)).position(), since);
    }

    @Override
    public ActionResult rejoin(String site, String primary) {
        sites.verify();
        PostgresNode upstream = node(primary);
        if (sites.sql().status(upstream).isStandby() || sites.isPrimary(site)) {
            throw new DataStoreException(
                    Kind.REFUSED, primary + " must be the only primary before " + site + " can rejoin");
        }
        topology.follow(site, primary);
        BooleanSupplier streams = () -> sites.sql().isStreaming(nodeOfLiveMember(site), upstream);
        boolean wasDone = streams.getAsBoolean();
        Waits.require(
                REJOIN_TIMEOUT, streams, () -> site + " is not streaming from " + primary + ". See Patroni's log.");
        return new ActionResult(
                wasDone, /* position= */ null, site + " streams from " + primary, new LinkedHashMap<>());
    }

    /** A lost member stays in the cluster's list until its key expires, so its own API must answer. */
    private PostgresNode nodeOfLiveMember(String site) {
        JsonNode cluster = sites.api().get(spec.members(site).values(), "/cluster");
        return PatroniSite.parse(site, spec.members(site).keySet(), cluster).node();
    }

    @Override
    public List<DataStoreCheck> audit(ExpectedState expected) {
        PostgresCluster cluster = sites.everyMember();
        Set<String> absent = new TreeSet<>();
        spec.members().values().forEach(members -> absent.addAll(members.keySet()));
        cluster.nodes().forEach(node -> absent.remove(node.name()));
        List<DataStoreCheck> checks = new ArrayList<>(new PostgresAudit(name, cluster, expected).run(isGuarded()));
        if (!absent.isEmpty()) {
            checks.add(new DataStoreCheck(
                    name,
                    "members",
                    DataStoreCheck.Result.UNKNOWN,
                    "Patroni does not report " + String.join(", ", absent) + "."
                            + (isGuarded() ? "" : " Make sure that no second primary runs or starts there.")));
        }
        return checks;
    }

    private PostgresCopy copy(String site) {
        List<String> answering = sites().stream()
                .filter(each -> each.equals(site) || sites.tryRead(each).isPresent())
                .toList();
        return new PostgresCopy(name, sites.asPostgres(answering), epochs, site);
    }

    @Override
    public CopyEstimate estimate(String site, Path folder) {
        return copy(site).estimate(folder);
    }

    @Override
    public DataStoreCopy fork(String site, CopyPlacement place, Consumer<CopyProgress> progress) {
        return copy(site).make(place, progress);
    }

    /** Removing a copy needs no server. */
    @Override
    public List<String> sweep(Path folder) {
        var servers = new LinkedHashMap<String, PostgresServerSpec>();
        sites().forEach(site -> servers.put(site, PostgresServerSpec.withoutShell(site, 5432)));
        var local = new DataStoreSpec.Postgres(
                servers, spec.login(), spec.replication(), spec.copies(), /* guardLease= */ null);
        return new PostgresDataStore(name, local, epochs).sweep(folder);
    }

    @Override
    public void close() {
        sites.api().close();
    }
}
