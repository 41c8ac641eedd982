package io.headgate.server.reference;

import static io.headgate.server.reference.ReferenceDeployment.SITES;
import static io.headgate.server.reference.ReferenceDeployment.progress;

import io.headgate.server.testing.RunningStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * {@code tests/reference --capacity}: moves the clients of autoscaled pools from east to west by a drain, by the loss
 * of east and by a drill, and counts the requests that the replicas reject. Confined to the main thread.
 *
 * <p>One pool has a reserve. Each move also has a pool of its own without one, because a pool that has had the load
 * needs minutes to shrink again.
 */
final class ReferenceCapacity {
    private static final List<String> POOLS = List.of("reserved", "drained", "lost", "drilled");
    private static final int MAX_REPLICAS = 10;

    /** 40 requests a second, of 200 ms each, keep two replicas fully busy. */
    private static final int NEEDED = 3;

    /** A pause of this machine can bunch requests so that a replica rejects a few. */
    private static final double TOLERATED = 0.02;

    /** The requests that west must serve after a move before it is judged: 15 seconds' worth. */
    private static final int SETTLED = 600;

    private static final Pattern SIZE = Pattern.compile("^(\\d+) replicas?, settled");
    private static final String ROW = "%-15s %-9s %8s %8s %7s %9s %7s";

    private final ReferenceDeployment deployment;
    private final Map<String, CatalogVisitors> visitors = new HashMap<>();
    private final List<String> table = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    /** One pool's totals at one moment. */
    private record Counts(String pool, int size, long arrived, long served, long rejected, long failed) {}

    private interface Move {
        void run() throws Exception;
    }

    ReferenceCapacity(ReferenceDeployment deployment) {
        this.deployment = deployment;
    }

    private static int firstPort(String pool) {
        return 9200 + 10 * POOLS.indexOf(pool);
    }

    /** East starts with enough replicas, because an overload at the start would stay in its windows. */
    private static int minReplicas(String site) {
        return site.equals("east") ? NEEDED : 1;
    }

    /** Returns the hosts, pools and scaling entries to add to shop.yaml. */
    static String configuration() {
        var hosts = new StringBuilder("hosts:\n");
        var pools = new StringBuilder("pools:\n");
        var scaling = new StringBuilder("scaling:\n");
        for (String pool : POOLS) {
            hosts.append("""
                      %1$s.example.com:
                        tls: local
                        dns: { policy: failover, sites: [east, west], ttl: 5s }
                        routes: [{ pool: %1$s }]
                    """.formatted(pool));
            pools.append("  %s:\n    health: { http: /healthz, interval: 1s, timeout: 1s }\n    endpoints:\n"
                    .formatted(pool));
            for (String site : SITES) {
                String address = ReferenceDeployment.databaseAddress(site);
                pools.append("      %s: %s\n"
                        .formatted(
                                site,
                                IntStream.range(0, MAX_REPLICAS)
                                        .mapToObj(i -> "'" + address + ":" + (firstPort(pool) + i) + "'")
                                        .toList()));
                scaling.append("""
                          %1$s-%2$s:
                            pool: %1$s
                            site: %2$s
                            min-replicas: %7$d
                            max-replicas: %3$d
                            reserve: %4$b
                            replica: { requests: 4 }
                            behavior: { evaluate: 5s }
                            actuator: { exec: { command: [shared/scale, "%5$s", "%6$d", "{to}"] } }
                        """.formatted(
                                pool,
                                site,
                                MAX_REPLICAS,
                                pool.equals("reserved"),
                                address,
                                firstPort(pool),
                                minReplicas(site)));
            }
        }
        return hosts.append(pools).append(scaling).toString();
    }

    /** Prints the table, and returns whether every move had its expected outcome. */
    boolean run() throws Exception {
        progress("adding the autoscaled pools");
        for (String site : SITES) {
            String address = ReferenceDeployment.databaseAddress(site);
            deployment.serve(site + "-replicas", site + "-db", "replicas " + address);
            // A shared configuration may run only the programs in a node's node.files.
            deployment.run(site + "-1", "install -D $OFFICE/../bin/scale shared/scale");
            // The exec actuator assumes that min-replicas are running.
            for (String pool : POOLS) {
                deployment.await(
                        "the first replicas",
                        () -> deployment.succeeds(
                                "scale %s %d %d".formatted(address, firstPort(pool), minReplicas(site))));
            }
        }
        Files.writeString(Path.of("scaled.yaml"), configuration());
        headgate("apply scaled.yaml --emergency --wait 1m");
        visit("reserved");
        visit("drained");
        deployment.await("the reserve at west", () -> size("reserved-west") >= NEEDED);

        measure("drain", "drained", "west", () -> headgate("drain site east --force --wait 1m"));
        headgate("undrain site east --wait 1m");

        visit("lost");
        measure("loss of east", "lost", "west", () -> deployment.run("office", "network cut east"));
        deployment.run("office", "network heal");
        deployment.await(
                "east to be undrained",
                () -> !deployment.headgate("get sites/east -o json").out().contains("drain"));

        visit("drilled");
        deployment.await(
                "drill ready",
                () -> deployment.headgate("drill ready plan.yaml").exitCode() == 0);
        headgate("drill preview plan.yaml");
        measure(
                "drill failover",
                "drilled",
                "west",
                () -> deployment.run("office", "headgate drill failover plan.yaml --yes"));
        headgate("why scaling drilled-west");
        measure(
                "drill failback",
                "drilled",
                "east",
                () -> deployment.run("office", "headgate drill failback plan.yaml --yes"));

        System.out.println();
        System.out.println(ROW.formatted("MOVE", "RESERVE", "BEFORE", "AFTER", "SERVED", "REJECTED", "FAILED"));
        table.forEach(System.out::println);
        System.out.println(violations.isEmpty() ? "PASSED" : "FAILED: " + String.join("\nFAILED: ", violations));
        return violations.isEmpty();
    }

    private void headgate(String arguments) throws IOException {
        RunningStore.Run run = deployment.headgate(arguments);
        if (run.exitCode() != 0) {
            throw new AssertionError("headgate " + arguments + " failed: " + run.err());
        }
    }

    /** Starts a pool's clients, which DNS sends to east. */
    private void visit(String pool) throws Exception {
        var its = new CatalogVisitors(Path.of("root.pem"), pool + ".example.com");
        visitors.put(pool, its);
        deployment.await(pool + " at both sites", () -> size(pool + "-east") > 0 && size(pool + "-west") > 0);
        its.start();
    }

    /** Returns the settled size of a scaling entry; 0 during a change. */
    private int size(String entry) {
        Matcher size = SIZE.matcher(RunningStore.headgate("why", "scaling", entry, "--timeout", "1m")
                .out());
        return size.find() ? Integer.parseInt(size.group(1)) : 0;
    }

    private Counts counts(String pool, String site) {
        CatalogVisitors its = Objects.requireNonNull(visitors.get(pool));
        return new Counts(
                pool,
                size(pool + "-" + site),
                its.served(site),
                its.served("east") + its.served("west"),
                its.rejected(),
                its.failed());
    }

    /** Waits for the end of a change of the size, which the reserve makes whenever the other site's load varies. */
    private Counts settledCounts(String pool, String site) throws Exception {
        var last = new AtomicReference<Counts>();
        deployment.await(pool + " to settle at " + site, () -> {
            Counts now = counts(pool, site);
            last.set(now);
            return now.size() > 0;
        });
        return Objects.requireNonNull(last.get());
    }

    /** Waits until a site serves a pool's clients, with enough replicas and without rejecting any. */
    private void awaitService(String pool, String site, int requests) throws Exception {
        var since = new AtomicReference<>(counts(pool, site));
        deployment.await(site + " to serve the clients of " + pool, () -> {
            Counts first = Objects.requireNonNull(since.get());
            Counts now = counts(pool, site);
            if (now.size() < NEEDED || now.rejected() - first.rejected() > TOLERATED * requests) {
                since.set(now);
                return false;
            }
            return now.arrived() - first.arrived() >= requests;
        });
    }

    private void measure(String name, String leanPool, String to, Move move) throws Exception {
        List<String> pools = List.of("reserved", leanPool);
        for (String pool : pools) {
            awaitService(pool, ReferenceDeployment.other(to), SETTLED / 3);
        }
        progress(name);
        List<Counts> before = new ArrayList<>();
        for (String pool : pools) {
            before.add(settledCounts(pool, to));
        }
        move.run();
        awaitService(leanPool, to, SETTLED);
        for (Counts first : before) {
            judge(name, first, counts(first.pool(), to));
        }
    }

    private void judge(String move, Counts before, Counts after) {
        boolean hasReserve = before.pool().equals("reserved");
        long served = after.served() - before.served();
        long rejected = after.rejected() - before.rejected();
        table.add(ROW.formatted(
                move, hasReserve, before.size(), after.size(), served, rejected, after.failed() - before.failed()));
        progress("  " + table.getLast());
        boolean isPrepared = hasReserve || move.startsWith("drill");
        if (isPrepared == rejected > TOLERATED * served) {
            violations.add("%s: pool %s rejected %d requests and served %d (expected: %s)"
                    .formatted(
                            move, before.pool(), rejected, served, isPrepared ? "hardly any rejected" : "an overload"));
        }
        if (hasReserve && before.size() < NEEDED) {
            violations.add(
                    move + ": the reserve was " + before.size() + " replicas (expected: at least " + NEEDED + ")");
        }
    }
}
