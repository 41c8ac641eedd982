package io.headgate.server.reference;

import static io.headgate.server.reference.ReferenceDeployment.node;
import static io.headgate.server.reference.ReferenceDeployment.progress;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.json.JsonMapper;

/**
 * Gives a machine a wrong clock, clones it, or restores it from a snapshot. Checks that Headgate reports each of these,
 * and ends it as the operator would. Confined to the main thread.
 */
final class MachineFaults {
    /** The checks of {@code headgate cluster check} that the deployment passes whenever no fault is active. */
    private static final Set<String> CHECKS = Set.of(
            "members",
            "quorum",
            "site-loss",
            "nodes",
            "revision",
            "machine-certificates",
            "managed-certificates",
            "sealing-keys",
            "clocks");

    private static final String RESTORED = "restored from an old snapshot";

    private final ReferenceDeployment deployment;

    /** The part of a fault during which it is active and reported. */
    interface Hold {
        void run() throws Exception;
    }

    MachineFaults(ReferenceDeployment deployment) {
        this.deployment = deployment;
    }

    void wrongClock(String site, String days, Hold hold) throws Exception {
        deployment.setClock(site, days);
        awaitFinding(
                "clocks", site, "its clock is (probably wrong|\\d+s " + (days.startsWith("+") ? "ahead)" : "behind)"));
        hold.run();
        deployment.setClock(site, "+0");
    }

    /** Starts a clone with its own address in the node file, which must exit, and then one that needs no such edit. */
    void cloneMachine(String site, Hold hold) throws Exception {
        String machine = site + "-clone";
        copy(site, machine);
        String command = "clone %s %s %s "
                .formatted(node(site), ReferenceDeployment.nodeAddress(site), ReferenceDeployment.cloneAddress(site));
        deployment.expectFailure(
                command + "readdressed", deployment.begin(machine, command + "readdressed"), "is a clone");

        long reports = cloneReports(site);
        deployment.serve(machine, machine, command + "wildcard");
        deployment.await("a member to report the clone", () -> cloneReports(site) > reports);
        hold.run();
        deployment.kill(machine);
    }

    private long cloneReports(String site) throws IOException {
        long reports = 0;
        for (String other : SiteFault.SITES) {
            reports += deployment
                    .logLines(node(other))
                    .filter(line -> line.contains(ReferenceDeployment.cloneAddress(site)) && line.contains("clone"))
                    .count();
        }
        return reports;
    }

    /** Saves the files to which {@link #restore} returns a machine. */
    void takeSnapshot(String site) throws Exception {
        copy(site, site + "-snapshot");
    }

    /** Restores a machine, and then replaces it with the commands that its member's message names. */
    void restore(String site, Hold hold) throws Exception {
        String machine = node(site);
        deployment.killNode(site);
        deployment.run("office", "cd ../machines && rm -r %1$s && mv %2$s-snapshot %1$s".formatted(machine, site));
        deployment.startNode(site);
        awaitFinding("members", site, RESTORED + ".*headgate cluster remove.*headgate cluster join");
        hold.run();

        progress("  " + machine + " rejoins");
        deployment.killNode(site);
        deployment.run("office", "headgate cluster remove " + machine + " --timeout 1m");
        deployment.run(machine, "mkdir aside && mv headgate.yaml state/headgate aside");
        deployment.rejoin(site);
        deployment.run(machine, "rm -r aside");
    }

    /** Waits until {@code headgate cluster check} shows no trace of a fault. */
    void awaitHealthy(String when) throws Exception {
        deployment.await("cluster check to pass " + when, () -> {
            List<Finding> findings = findings();
            List<Finding> open = findings.stream()
                    .filter(finding -> CHECKS.contains(finding.id) && !finding.severity.equals("PASSED"))
                    .toList();
            if (!open.isEmpty()) {
                throw new IOException(open.toString());
            }
            return findings.stream().map(Finding::id).toList().containsAll(CHECKS);
        });
    }

    private record Finding(String id, String severity, String subject, String message) {}

    private void awaitFinding(String id, String site, String pattern) throws Exception {
        deployment.await(
                "cluster check to report " + node(site) + ": " + pattern,
                () -> findings().stream()
                        .anyMatch(finding -> finding.id.equals(id)
                                && finding.subject.endsWith(node(site))
                                && finding.message.matches("(?s).*" + pattern + ".*")));
    }

    private List<Finding> findings() throws IOException {
        String output = deployment.headgate("cluster check -o json", "10s").out();
        return new JsonMapper()
                .readTree(output).findParents("severity").stream()
                        .map(row -> new Finding(
                                row.path("id").asString(),
                                row.path("severity").asString(),
                                row.path("subject").asString(),
                                row.path("message").asString()))
                        .toList();
    }

    /** Copies a machine's files while its node is suspended, so that they are of one instant, as a disk image is. */
    private void copy(String site, String name) throws Exception {
        deployment.runSuspended(site, "cd ../machines && rm -rf %2$s && cp -a %1$s %2$s".formatted(node(site), name));
    }
}
