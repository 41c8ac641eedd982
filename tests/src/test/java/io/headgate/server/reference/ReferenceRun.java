package io.headgate.server.reference;

import static io.headgate.server.reference.ClientRequest.RESOLVING;
import static io.headgate.server.reference.ReferenceDeployment.progress;

import io.headgate.server.reference.ClientRequest.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Security;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One run inside the namespaces of {@link ReferenceCommand}: injects each fault, acts as the operator, waits for
 * recovery, and prints the verdict. Confined to the main thread.
 */
final class ReferenceRun {
    /** Half of the plan's write lease. An agent must survive a store outage that is shorter. */
    private static final long TOLERATED_STORE_OUTAGE_MILLIS = 7_500;

    private static final String ROW = "%-26s %-7s %9s %13s %13s %9s  %s";

    private final ReferenceDeployment deployment;
    private final ReferenceClients clients;
    private final ReferenceSteering steering;
    private final MachineFaults machines;
    private final CertificateProbe certificates;
    private final List<String> clientNames;
    private final List<ClientLogOracle.Disaster> disasters = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final List<String> table = new ArrayList<>();
    private String writer = "east";

    private ReferenceRun(ReferenceDeployment deployment, ReferenceClients clients, List<String> clientNames)
            throws IOException, GeneralSecurityException {
        this.deployment = deployment;
        this.clients = clients;
        this.clientNames = clientNames;
        machines = new MachineFaults(deployment);
        certificates = new CertificateProbe(Path.of("root.pem"));
        steering = new ReferenceSteering(deployment, new CatalogVisitors(Path.of("root.pem"), CatalogVisitors.HOST));
    }

    /** Takes the directory for logs, then the faults, the changes or the incidents. */
    public static void main(String[] arguments) throws Exception {
        // Only Unbound caches.
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
            System.out.println("FAILED: " + (failure instanceof AssertionError ? failure.getMessage() : failure));
            System.exit(1);
        });
        Path logs = Path.of(arguments[0]);
        boolean hasAgents = Boolean.getBoolean("agents");
        var deployment = new ReferenceDeployment(logs, hasAgents);
        List<String> steps = Stream.of(arguments).skip(1).toList();
        if (steps.stream().anyMatch(step -> step.startsWith(SiteFault.Kind.CLOCK.word() + ":"))) {
            deployment.useFakeClocks();
        }
        deployment.start();
        boolean isSigned = Boolean.getBoolean("dnssec");
        if (isSigned) {
            ReferenceSigning.startValidating(deployment);
        }
        // Only agents can protect a client that ignores DNS from a node that has not yet learned of a promotion.
        List<String> names = hasAgents ? List.of(RESOLVING, "east", "west") : List.of(RESOLVING);
        var run = new ReferenceRun(
                deployment, new ReferenceClients(Path.of("root.pem"), logs.resolve("client.log")), names);
        run.awaitFirstResponses();
        boolean hasPassed;
        Integer consolePort = Integer.getInteger("console");
        if (Boolean.getBoolean("incidents")) {
            run.startClients();
            var incidents = new ReferenceIncidents(deployment);
            boolean isOnCall = Boolean.getBoolean("oncall");
            if (isOnCall) {
                incidents.plantUnnamed(PlantedIncident.parse(steps));
            }
            if (consolePort != null) {
                incidents.printAccess(consolePort);
            }
            hasPassed = isOnCall || incidents.check(PlantedIncident.parse(steps));
        } else if (Boolean.getBoolean("capacity")) {
            hasPassed = new ReferenceCapacity(deployment).run();
        } else if (Boolean.getBoolean("rollouts")) {
            // The shop's clients add hosts with little traffic, which must not cause a rollback.
            run.startClients();
            hasPassed = new ReferenceRollouts(deployment, logs).run(WebsiteChange.parse(steps));
        } else {
            hasPassed = steps.isEmpty()
                    || run.test(steps.stream().map(SiteFault::parse).toList());
        }
        if (isSigned) {
            hasPassed &= ReferenceSigning.check(deployment, logs);
        }
        if (Boolean.getBoolean("keep")) {
            progress("ready; Ctrl-C removes everything. For a shell at the office, or to run a command there:");
            System.out.println("  " + Path.of("").toAbsolutePath().resolveSibling("enter") + " [COMMAND...]");
            new CountDownLatch(1).await();
        }
        System.exit(hasPassed ? 0 : 1);
    }

    private void awaitFirstResponses() throws Exception {
        for (String client : clientNames.reversed()) {
            for (Kind kind : Kind.values()) {
                deployment.await(
                        "the first " + kind + " through " + client,
                        () -> clients.send(client, kind, "start").isAcknowledged());
            }
        }
    }

    private void startClients() {
        for (Kind kind : Kind.values()) {
            clientNames.forEach(client -> clients.start(client, kind));
        }
    }

    private boolean test(List<SiteFault> faults) throws Exception {
        startClients();
        try {
            certificates.start("shop.example.com");
            certificates.start("events.example.com");
            steering.start();
            certificates.start(CatalogVisitors.HOST);
            takeSnapshots(faults, SiteFault.SITES);
            awaitService(clientNames, "before the first fault");
            for (int i = 0; i < faults.size(); i++) {
                progress("%d/%d %s (writer: %s)".formatted(i + 1, faults.size(), faults.get(i), writer));
                measure(faults.get(i));
                if (faults.get(i).kind() == SiteFault.Kind.RESTORE) {
                    takeSnapshots(
                            faults.subList(i + 1, faults.size()), faults.get(i).arguments());
                }
            }
            steering.finish(writer);
            clients.stop();
            progress("checking deliveries, limits and rows");
            deployment.await(
                    "all events",
                    () -> oracle().missing(Kind.EVENT, Set.copyOf(deployment.delivered()))
                            .isEmpty());
            // The absence of wrong 429s means something only if both limits are enforced.
            for (String key : List.of("trial", "crawler")) {
                deployment.await(
                        "a 429 for the key " + key,
                        () -> Stream.generate(() -> clients.send(RESOLVING, Kind.WRITE, key))
                                .limit(5)
                                .anyMatch(request -> request.status() == 429));
            }
        } catch (AssertionError | IOException | SQLException e) {
            progress("stopping: " + e.getMessage());
            violations.add(String.valueOf(e.getMessage()));
            clients.stop();
            deployment.run("office", "network heal");
        }
        certificates.stop();
        deployment.succeeds("headgate history");
        return report();
    }

    /** Takes a snapshot of each of these sites that a later fault restores, and lets the store move on from it. */
    private void takeSnapshots(List<SiteFault> later, List<String> sites) throws Exception {
        for (String site : sites) {
            if (later.stream()
                    .anyMatch(fault -> fault.kind() == SiteFault.Kind.RESTORE
                            && fault.arguments().contains(site))) {
                machines.takeSnapshot(site);
                awaitService(clientNames, "after the snapshot of " + site);
            }
        }
    }

    private void measure(SiteFault fault) throws Exception {
        String before = writer;
        List<String> started = primaryStart();
        long fromMillis = clients.nowMillis();
        inject(fault);
        long endedMillis = clients.nowMillis();
        awaitService(clientNames, "after " + fault);
        awaitReplication();
        long toMillis = clients.nowMillis();
        steering.checkWriter(writer, "after " + fault);
        machines.awaitHealthy("after " + fault);
        awaitCertificates("after " + fault);
        ClientLogOracle oracle = oracle();
        boolean hasRestarted = writer.equals(before) && !primaryStart().equals(started);
        if (hasRestarted
                && oracle.longestWithoutQuorumMillis(writer, fromMillis, toMillis) < TOLERATED_STORE_OUTAGE_MILLIS) {
            violations.add(fault + ": the primary was stopped although its site reached a quorum");
        }
        if (!writer.equals(before)) {
            oracle.prematureWrites(writer, fromMillis).ifPresent(violation -> violations.add(fault + ": " + violation));
        }
        String writes = seconds(oracle.outageMillis(Kind.WRITE, fromMillis, toMillis));
        String events = seconds(oracle.outageMillis(Kind.EVENT, fromMillis, toMillis));
        progress("  recovered; writes failed for " + writes + ", events for " + events);
        table.add(ROW.formatted(
                fault,
                before,
                seconds(endedMillis - fromMillis),
                writes,
                events,
                seconds(toMillis - endedMillis),
                hasRestarted ? "primary restarted" : ""));
    }

    private void inject(SiteFault fault) throws Exception {
        String arguments = String.join(" ", fault.arguments());
        switch (fault.kind()) {
            case CUT, SPLIT, LINK, ONE_WAY -> {
                deployment.run("office", "network " + fault.kind().word() + " " + arguments);
                hold(fault);
                deployment.run("office", "network heal");
            }
            case KILL -> {
                deployment.killNode(arguments);
                hold(fault);
                deployment.startNode(arguments);
            }
            case PAUSE -> {
                deployment.signalNode(arguments, "STOP");
                hold(fault);
                deployment.signalNode(arguments, "CONT");
            }
            case CLOCK ->
                machines.wrongClock(
                        fault.arguments().getFirst(), fault.arguments().getLast(), () -> hold(fault));
            case CLONE ->
                machines.cloneMachine(arguments, () -> {
                    hold(fault);
                    awaitService(clientNames, "beside the clone");
                    steering.checkWriter(writer, "beside the clone");
                });
            case RESTORE -> machines.restore(arguments, () -> hold(fault));
            case FAILOVER, FAILBACK -> {
                deployment.run("office", "headgate drill " + fault.kind().word() + " plan.yaml --yes");
                writer = ReferenceDeployment.other(writer);
            }
            case DISASTER -> disaster(arguments, fault.seconds());
        }
    }

    /** Keeps a fault active for its duration and, if it spares the writer, until clients are served in spite of it. */
    private void hold(SiteFault fault) throws Exception {
        long sinceMillis = clients.nowMillis();
        TimeUnit.SECONDS.sleep(fault.seconds());
        if (fault.spares(writer)) {
            awaitService(List.of(RESOLVING), "during " + fault, sinceMillis);
        }
        if (fault.kind() == SiteFault.Kind.CUT && fault.arguments().contains(ReferenceDeployment.other(writer))) {
            steering.checkHealth(writer, "during " + fault);
        }
    }

    private void disaster(String how, int secondsUntilRejoin) throws Exception {
        String lost = writer;
        String survivor = ReferenceDeployment.other(lost);
        long replicatedMillis = awaitReplication();
        boolean losesPower = how.equals("power");
        deployment.run("office", "network " + (losesPower ? "cut" : how) + " " + lost);
        if (losesPower) {
            deployment.powerOff(lost);
        }
        // While west is the writer, a drill has drained east, and the last undrained site is never drained.
        if (lost.equals("east")) {
            deployment.await(
                    "the automatic drain of east",
                    () -> deployment
                            .output("headgate get sites/east -o json")
                            .matches("(?s).*drain\\W+(true|since).*"));
        }
        progress("  " + lost + " is lost: drill disaster");
        Set<String> received = rows(survivor);
        String command = "headgate drill disaster plan.yaml --yes --lost " + lost;
        Process drill = deployment.begin("office", command);
        deployment.await("the promotion", () -> !drill.isAlive() || isPrimary(survivor));
        disasters.add(new ClientLogOracle.Disaster(lost, replicatedMillis, received, clients.nowMillis()));
        writer = survivor;
        if (how.equals("split")) {
            // Clients still reach a name server that missed the move. The report must tell the operator to stop it.
            deployment.expectFailure(command, drill, "finished, but " + lost + "-1 may still send clients");
            deployment.killNode(lost);
        } else {
            deployment.finish(command, drill);
        }
        awaitService(List.of(RESOLVING), "without " + lost);
        steering.checkHealth(survivor, "without " + lost);

        progress("  " + lost + " returns, and rejoins in " + secondsUntilRejoin + " s");
        deployment.run("office", "network heal");
        if (losesPower) {
            deployment.powerOn(lost);
        } else if (how.equals("split")) {
            deployment.startNode(lost);
        }
        TimeUnit.SECONDS.sleep(secondsUntilRejoin);
        awaitService(clientNames, "after the return of " + lost);
        deployment.run("office", "headgate drill rejoin plan.yaml --yes --force");
        if (lost.equals("west")) {
            deployment.run("office", "headgate undrain site west --wait 0");
        }
    }

    private void awaitService(List<String> names, String when) throws Exception {
        awaitService(names, when, clients.nowMillis());
    }

    private void awaitService(List<String> names, String when, long sinceMillis) throws Exception {
        for (String client : names) {
            for (Kind kind : Kind.values()) {
                deployment.await(
                        kind + " requests through " + client + " " + when,
                        () -> oracle().isServed(client, kind, sinceMillis));
            }
        }
    }

    /** Waits until both nodes present certificates again, without which none could be invalid. */
    private void awaitCertificates(String when) throws Exception {
        int seen = certificates.log().size();
        for (String site : ReferenceDeployment.SITES) {
            String node = ReferenceDeployment.node(site);
            deployment.await(
                    "a certificate from " + node + " " + when,
                    () -> certificates.log().stream()
                            .skip(seen)
                            .anyMatch(served -> served.machine().equals(node)));
        }
    }

    /** Waits until the standby has the rows that the primary has now, and returns the time of the call. */
    private long awaitReplication() throws Exception {
        long nowMillis = clients.nowMillis();
        Set<String> rows = rows(writer);
        String standby = ReferenceDeployment.other(writer);
        deployment.await(
                "replication to " + standby,
                () -> !isPrimary(standby) && rows(standby).containsAll(rows));
        return nowMillis;
    }

    private boolean isPrimary(String site) throws Exception {
        return deployment.query(site, "SELECT pg_is_in_recovery()").contains("f");
    }

    private List<String> primaryStart() throws Exception {
        return deployment.query(writer, "SELECT pg_postmaster_start_time()");
    }

    private Set<String> rows(String site) throws Exception {
        return Set.copyOf(deployment.query(site, "SELECT id FROM orders"));
    }

    private ClientLogOracle oracle() {
        return new ClientLogOracle(clients.log());
    }

    private boolean report() throws Exception {
        System.out.println();
        table.addFirst(ROW.formatted("FAULT", "WRITER", "DURATION", "WRITE OUTAGE", "EVENT OUTAGE", "RECOVERY", ""));
        table.forEach(row -> System.out.println(row.stripTrailing()));
        ClientLogOracle oracle = oracle();
        Set<String> rows = rows(writer);
        List<String> deliveries = deployment.delivered();
        Set<String> delivered = Set.copyOf(deliveries);
        List<ClientRequest> lost = oracle.missing(Kind.WRITE, rows);
        long unreplicated = lost.stream()
                .filter(write -> disasters.stream().anyMatch(disaster -> disaster.mayLose(write)))
                .count();
        System.out.printf(
                "%nwrites: %d acknowledged, %d lost by asynchronous replication in a disaster, %d lost otherwise%n",
                oracle.acknowledged(Kind.WRITE).size(), unreplicated, lost.size() - unreplicated);
        System.out.printf(
                "events: %d acknowledged, %d not delivered, %d repeated deliveries%n",
                oracle.acknowledged(Kind.EVENT).size(),
                oracle.missing(Kind.EVENT, delivered).size(),
                deliveries.size() - delivered.size());
        System.out.println(steering.summary());
        List<ServedCertificate> served = certificates.log();
        System.out.printf(
                "certificates: %d handshakes, %d different chains%n",
                served.size(),
                served.stream().map(ServedCertificate::chain).distinct().count());
        violations.addAll(oracle.violations(rows, delivered, disasters));
        violations.addAll(ClientLogOracle.invalidCertificates(served, certificates.root()));
        System.out.println(violations.isEmpty() ? "PASSED" : "FAILED: " + String.join("\nFAILED: ", violations));
        return violations.isEmpty();
    }

    private static String seconds(long millis) {
        return Math.ceilDiv(millis, 1000) + " s";
    }
}
