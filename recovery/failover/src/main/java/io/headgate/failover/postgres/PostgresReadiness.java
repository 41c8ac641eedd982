package io.headgate.failover.postgres;

import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.FailoverLedger;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The readiness checks of PostgreSQL with plain streaming replication. Confined to one thread. */
final class PostgresReadiness {
    private final String subject;
    private final DataStoreSpec.Postgres spec;
    private final FailoverLedger epochs;
    private final PostgresCluster cluster;
    private final PostgresSafety safety;
    private final FindingList findings;

    PostgresReadiness(String name, DataStoreSpec.Postgres spec, FailoverLedger epochs) {
        subject = "stores." + name;
        this.spec = spec;
        this.epochs = epochs;
        cluster = PostgresCluster.of(spec);
        safety = new PostgresSafety(cluster);
        findings = new FindingList(subject);
    }

    List<ReadinessFinding> findings(String from, String to) {
        List<ReadinessFinding> all = new ArrayList<>();
        PostgresFacts standby = facts(to);
        PostgresFacts primary = facts(from);
        if (standby != null
                && primary != null
                && !standby.server().is("standby")
                && !primary.server().is("standby")
                && standby.server().text("system").equals(primary.server().text("system"))) {
            findings.add(
                    "two-primaries",
                    Severity.CRITICAL,
                    "split brain: " + from + " and " + to + " both accept writes",
                    "run headgate drill rejoin --force, which stops the server that Headgate did not"
                            + " promote last");
        } else if (standby != null && primary != null) {
            PostgresFindings.of(subject, primary, standby, followers()).stream()
                    .filter(finding ->
                            !(spec.relaxesSynchronous() && finding.id().equals("synchronous-blocks")))
                    .forEach(all::add);
            for (PostgresNode node : cluster.nodes()) {
                if (!node.isMain() || node.name().equals(from) || node.name().equals(to)) {
                    machine(node, cluster.node(to));
                }
            }
            unlistedStandbys(primary, standby);
            archiveBacklog(cluster.node(from));
        }
        guards(from, to);
        all.addAll(findings.toList());
        return all.stream()
                .distinct()
                .sorted(Comparator.comparing(ReadinessFinding::severity).reversed())
                .toList();
    }

    private @Nullable PostgresFacts facts(String site) {
        try {
            return PostgresFacts.read(site, spec);
        } catch (DataStoreException e) {
            findings.add(
                    "unreachable",
                    Severity.CRITICAL,
                    String.valueOf(e.getMessage()),
                    "check that the server is running and reachable, and that it accepts the plan's" + " login");
            return null;
        }
    }

    /** Returns the application names of the additional standbys, which follow a new primary at once. */
    private List<String> followers() {
        String query =
                "SELECT current_setting('primary_conninfo') AS conninfo, current_setting('cluster_name') AS name";
        List<PostgresNode> additional =
                cluster.nodes().stream().filter(node -> !node.isMain()).toList();
        return cluster.queryEach(additional, session -> session.row(query)).values().stream()
                .map(row -> Stream.of(
                                Conninfo.ofSetting(row.text("conninfo")).get("application_name"), row.text("name"))
                        .filter(name -> !name.isEmpty())
                        .findFirst()
                        .orElse("walreceiver"))
                .toList();
    }

    /** Checks a server's directory, whether it can restart, and whether it can replicate from the target. */
    private void machine(PostgresNode node, PostgresNode target) {
        Severity severity = node.isMain() ? Severity.CRITICAL : Severity.WARNING;
        try {
            PostgresFiles files = safety.verifyCluster(node);
            for (String problem : safety.restartProblems(node, files)) {
                findings.add(
                        "cannot-restart",
                        severity,
                        node.name() + " may not start again after a stop: " + problem,
                        "fix this first, because a rollback has to start the server");
            }
            if (!node.equals(target)) {
                new PostgresUpstream(cluster, spec.replication(), node, files, target)
                        .problem()
                        .ifPresent(problem -> findings.add(
                                "cannot-follow",
                                Severity.WARNING,
                                node.name() + " cannot open a replication connection to " + target.name()
                                        + ", so it could not rejoin: " + problem,
                                "add a replication rule for " + node.name() + " to pg_hba.conf at " + target.name()
                                        + ", and set max_wal_senders above 0"));
            }
        } catch (DataStoreException e) {
            String message = String.valueOf(e.getMessage());
            switch (e.kind()) {
                case REFUSED ->
                    findings.add(
                            "managed-server",
                            Severity.CRITICAL,
                            message,
                            "use a patroni or commands store in the plan");
                case SETUP ->
                    findings.add(
                            "wrong-server",
                            severity,
                            message,
                            "make host, port, data, configuration and run-by in the plan refer to the same"
                                    + " server");
                case UNREACHABLE, TIME, FAILED ->
                    findings.add(
                            "cannot-restart",
                            severity,
                            "could not check whether " + node.name() + " can restart: " + message,
                            "set run-by to a command that reaches the machine as PostgreSQL's OS user");
            }
        }
    }

    /** An archive command that hangs does not count as failing. */
    private void archiveBacklog(PostgresNode primary) {
        String query = "SELECT count(*) AS files FROM pg_ls_archive_statusdir()"
                + " WHERE name LIKE '%.ready' AND modification < now() - interval '10 s'";
        cluster.queryEach(List.of(primary), session -> session.row(query).number("files")).values().stream()
                .filter(files -> files > 0)
                .forEach(files -> findings.add(
                        "archive-behind",
                        Severity.WARNING,
                        primary.name() + " has " + files
                                + " WAL files that have waited more than 10 s to be archived, so a"
                                + " failover would leave a gap in the archive",
                        "check why archive_command is slow or hangs"));
    }

    /** Logical and backup clients are WAL senders too, so this is a note. */
    private void unlistedStandbys(PostgresFacts primary, PostgresFacts standby) {
        int unlisted = primary.replicas().size()
                + standby.replicas().size()
                - (cluster.nodes().size() - 1);
        if (unlisted > 0) {
            findings.add(
                    "unlisted-standby",
                    Severity.NOTE,
                    "the servers have " + unlisted
                            + " more replication connections than the plan has standbys,"
                            + " and those will not be repointed",
                    "list every standby under servers.SITE.standbys");
        }
    }

    /** Checks only what a promotion needs of its own site. */
    List<ReadinessFinding> promotion(String site) {
        findings.requireRunning(cluster.standingAlone(cluster.node(site)));
        if (spec.guardLease() != null) {
            agent(site);
        }
        return findings.toList();
    }

    private void guards(String from, String to) {
        if (spec.guardLease() == null) {
            findings.add(
                    "no-guard",
                    Severity.NOTE,
                    "no fencing agent stops " + from
                            + " in a network partition: an operator must confirm that it is down before " + to
                            + " takes over",
                    "run headgate drill guard on each database server, and set guard in the plan");
            return;
        }
        try {
            if (agent(from) && !epochs.known().guards().contains(from)) {
                missing("the fencing agent at " + from + " does not hold the write lease");
            }
            agent(to);
        } catch (DataStoreException e) {
            findings.add(
                    "guard-unknown",
                    Severity.CRITICAL,
                    String.valueOf(e.getMessage()),
                    "restore access to Headgate's store");
        }
    }

    /** Reports a site's missing agent. Returns whether one may be running. */
    private boolean agent(String site) {
        String problem = switch (epochs.agent(site)) {
            case NEVER_STARTED -> "no fencing agent was ever started at " + site;
            case STOPPED -> "the fencing agent at " + site + " is not running, or cannot reach Headgate's store";
            case RUNNING, UNKNOWN -> null;
        };
        if (problem != null) {
            missing(problem);
        }
        return problem == null;
    }

    private void missing(String message) {
        findings.add("guard-missing", Severity.CRITICAL, message, "run headgate drill guard on each database server");
    }
}
