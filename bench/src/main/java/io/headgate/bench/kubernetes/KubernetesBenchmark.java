package io.headgate.bench.kubernetes;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.ComparisonReport;
import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.harness.RoundRunner;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.process.ServerProcess;
import io.headgate.bench.proxy.NginxHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The command {@code bench/kubernetes}. */
public final class KubernetesBenchmark {
    private static final Set<String> OPTIONS = Set.of(
            "crds", "routes", "changes", "rounds", "seconds", "warmup", "subjects", "headgate-args", "variant", "out");
    private static final String FEW_ROUTES = "few-routes";
    private static final String MANY_ROUTES = "many-routes";
    private static final int BACKEND_PORT = 8080;
    private static final int BACKEND_CONNECTIONS = 4096;

    /** Below the ports that {@link BenchPorts} returns. All ports are free in the benchmark's network namespace. */
    private static final int FIRST_GATEWAY_PORT = 10_000;

    private final BenchArguments arguments;
    private final RoundRunner rounds;
    private final int routes;
    private final int changes;
    private final List<ControllerSubject> subjects;
    private final GatewayApiCrds crds;
    private final CpuClock clock;
    private final List<RunningGateway> gateways = new ArrayList<>();

    private KubernetesBenchmark(BenchArguments arguments) throws IOException, InterruptedException {
        this.arguments = arguments;
        rounds = new RoundRunner(
                arguments,
                arguments.number("rounds", /* minimum= */ 1, 3),
                arguments.number("seconds", /* minimum= */ 1, 6));
        routes = arguments.number("routes", /* minimum= */ 1, 5000);
        changes = arguments.number("changes", /* minimum= */ 1, 1000);
        subjects = BenchSubject.<ControllerSubject>select(
                arguments,
                BenchOutput.root(),
                List.of(new TraefikController()),
                "headgate,traefik",
                HeadgateController::new);
        crds = GatewayApiCrds.read(arguments.text("crds", ""));
        clock = CpuClock.ofThisMachine();
    }

    public static void main(String[] commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, arguments -> new KubernetesBenchmark(arguments).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        if (!PrivateNetwork.isEntered()) {
            // Installing programs and building Headgate need the machine's network.
            Prerequisites.require(Set.of("etcd", "ip", "kube-apiserver", "nginx", "openssl", "traefik"));
            BenchSubject.versions(subjects);
            System.exit(PrivateNetwork.run(KubernetesBenchmark.class, arguments.commandLine()));
        }
        PrivateNetwork.configure();
        BenchProgress.say("starting the API server");
        try (var scratch = ScratchDirectory.in(Path.of(System.getProperty("java.io.tmpdir")));
                var backend = startBackend(Files.createDirectory(scratch.path().resolve("backend")));
                var cluster =
                        new ControlPlane(Files.createDirectory(scratch.path().resolve("cluster")))) {
            cluster.await("/readyz", "ok");
            backend.requireAlive("a running backend");
            crds.install(cluster);
            try {
                startSubjects(cluster, scratch.path());
                return measure();
            } finally {
                gateways.forEach(RunningGateway::close);
            }
        }
    }

    private static ServerProcess startBackend(Path folder) throws IOException {
        String server = "server { listen %s:%d; %s }\n"
                .formatted(PrivateNetwork.POD_ADDRESS, BACKEND_PORT, BenchRoute.BACKEND_RESPONSE);
        return ServerProcess.start(
                "backend", NginxHttp.foreground(folder, BACKEND_CONNECTIONS, server), folder.resolve("log"));
    }

    private void startSubjects(ControlPlane cluster, Path scratch) throws IOException, InterruptedException {
        for (var subject : subjects) {
            String namespace = "subject-" + gateways.size();
            var placement = new ControllerSubject.Placement(
                    Files.createDirectory(scratch.resolve(namespace)),
                    cluster.kubeconfig(),
                    namespace,
                    FIRST_GATEWAY_PORT + gateways.size());
            gateways.add(new RunningGateway(cluster, subject, placement, BACKEND_PORT));
            gateways.getLast().awaitStart();
            BenchProgress.say(subject.name() + " serves its first route");
        }
    }

    private boolean measure() throws IOException, InterruptedException {
        var propagations = new ArrayList<>(measurePropagation());
        var requests = new ArrayList<>(measureRequests(FEW_ROUTES));
        var churns = new ArrayList<RouteChurn>();
        for (var gateway : gateways) {
            String name = gateway.subject().name();
            BenchProgress.say(name + " gets " + routes + " routes");
            gateway.fill(routes);
            BenchProgress.say(name + " serves them all, and gets " + changes + " changes");
            churns.add(RouteChurn.measure(gateway, changes, clock));
        }
        propagations.addAll(measurePropagation());
        requests.addAll(measureRequests(MANY_ROUTES));
        return report(new ControllerReport(propagations, churns), requests);
    }

    private List<RoundMeasurement> measureRequests(String row) throws IOException, InterruptedException {
        awaitRest();
        return RequestCost.measure(row, gateways, rounds, clock);
    }

    private List<RoutePropagation> measurePropagation() throws IOException, InterruptedException {
        List<RoutePropagation> all =
                gateways.stream().map(RoutePropagation::new).toList();
        for (int round = 1; round <= rounds.count(); round++) {
            for (int i = 0; i < all.size(); i++) {
                awaitRest();
                RoutePropagation propagation = all.get(i);
                propagation.measure(gateways.get(i), rounds.seconds());
                BenchProgress.say(String.format(
                        Locale.ROOT,
                        "new routes, %s, round %d of %d: median %.1f ms so far",
                        propagation.subject().name(),
                        round,
                        rounds.count(),
                        propagation.quantileMillis(0.5)));
            }
        }
        return all;
    }

    private void awaitRest() throws IOException, InterruptedException {
        for (var gateway : gateways) {
            gateway.server().awaitRest(clock);
        }
    }

    private boolean report(ControllerReport report, List<RoundMeasurement> requests)
            throws IOException, InterruptedException {
        var versions = new ArrayList<>(BenchSubject.versions(subjects));
        versions.add("kube-apiserver: " + ControlPlane.version());
        var comparison = new ComparisonReport("request", List.of(FEW_ROUTES, MANY_ROUTES), subjects, requests);
        var problems = new ArrayList<>(report.problems());
        problems.addAll(comparison.problems());
        BenchOutput.print(
                "kubernetes",
                arguments,
                versions,
                List.of(report.propagationTable(), report.churnTable(), comparison.table()),
                problems);
        var csv = new ArrayList<>(List.of(RoundMeasurement.CSV_HEADER));
        requests.stream().map(RoundMeasurement::csv).forEach(csv::add);
        BenchOutput.writeCsv("kubernetes", arguments, csv);
        return problems.isEmpty();
    }
}
