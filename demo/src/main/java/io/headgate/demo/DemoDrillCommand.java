package io.headgate.demo;

import io.headgate.cli.CommandError;
import io.headgate.cli.CommandSpecs;
import io.headgate.cli.drill.DrillCommand;
import io.headgate.probe.Canary;
import io.headgate.probe.CanaryLog;
import io.headgate.probe.CanarySpec;
import io.headgate.probe.FailoverFacts;
import io.headgate.probe.FailoverMeasurement;
import io.headgate.probe.NameResolution;
import io.headgate.probe.ProbeResult;
import io.headgate.probe.ValueExtractor;
import io.headgate.probe.VantagePoint;
import io.headgate.process.TemporaryDirectory;
import io.headgate.sandbox.Sandbox;
import io.headgate.telemetry.ReadinessFinding;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code headgate demo drill}: a shop at two sites, where the standby site has a fault that is invisible while the
 * primary site is up. A rehearsal finds the fault; then the shop fails over and the primary site is switched off. Nodes
 * and shops are separate processes, and the drills are the ordinary commands.
 */
@Command(
        name = "drill",
        description = "Rehearse and then run the failover of a sample shop at two sites. The rehearsal finds a"
                + " hidden fault.",
        mixinStandardHelpOptions = true)
final class DemoDrillCommand implements Callable<Integer> {
    private static final Duration SHOP_TIMEOUT = Duration.ofMinutes(2);

    /** On a busy machine a slow response must not count as a client error. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(20);

    /** Likewise, a slow shop must not count as down: DNS would send clients to west before the failover. */
    private static final String HEALTH_SCHEDULE = "interval: 2s, timeout: 2s, unhealthy: 5, healthy: 1";

    /** Consecutive successful probes, of both clients together, that count as steady service. */
    private static final int STEADY_PROBES = 8;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "The proxy's port, 0 for any free one (default: 8080, or a free port if that is taken).")
    private @Nullable Integer port;

    @Option(
            names = "--reports",
            paramLabel = "DIR",
            description = "Directory for the HTML reports (default: a new temporary directory, which is kept).")
    private @Nullable Path reports;

    private final List<Path> pages = new ArrayList<>();

    /** Deviations from the expected course of the demo. */
    private final List<String> broken = new ArrayList<>();

    /** The number of probes from the start-up phase, whose errors do not count. */
    private int earlierProbes;

    @Override
    public Integer call() throws InterruptedException {
        try (var folder = TemporaryDirectory.create("headgate-drill-")) {
            try {
                play(folder.path());
            } catch (IOException e) {
                broken.add("demo drill: " + e.getMessage());
            }
            if (!pages.isEmpty()) {
                say("\nReports to open in a browser:");
                pages.forEach(page -> say("  " + page));
            }
            if (broken.isEmpty()) {
                return CommandLine.ExitCode.OK;
            }
            folder.keep();
            broken.add("The demo did not go as planned. The logs are in " + folder.path() + "/*.log");
            return CommandError.say(spec, broken.toArray(String[]::new));
        } catch (IOException e) {
            return CommandError.say(spec, "demo drill: " + e.getMessage());
        }
    }

    private void say(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(text);
        out.flush();
    }

    private void play(Path folder) throws IOException, InterruptedException {
        DemoSites sites = DemoSites.find(port, /* hasLayer4= */ false);
        var east = new DemoProcess(
                DemoDrillFiles.shop(sites, "east", DemoSites.EAST, DemoSites.EAST), folder.resolve("east-shop.log"));
        // The fault: west's settings were copied from east, including the address of the price service.
        var faulty = new DemoProcess(
                DemoDrillFiles.shop(sites, "west", DemoSites.WEST, DemoSites.EAST), folder.resolve("west-shop.log"));
        var fixed = new DemoProcess(
                DemoDrillFiles.shop(sites, "west", DemoSites.WEST, DemoSites.WEST), folder.resolve("west-shop.log"));
        List<DemoNode> nodes = sites.write(folder, new DemoDrillFiles(sites, List.of()).front(HEALTH_SCHEDULE));
        Path plan = folder.resolve("shop.yaml");
        say("A shop runs at two sites. East is the primary and takes a steady stream of orders; west is the standby.");
        try (var started = new DemoNodes(nodes)) {
            begin(started, folder, sites);
            east.start();
            faulty.start();
            started.awaitServing(() -> false);
            Path log = folder.resolve("canary.jsonl");
            try (Canary canary = Canary.start(probing(sites), vantage(sites), log)) {
                awaitServedAt("east", log);
                earlierProbes = CanaryLog.read(log).probes().size();
                rehearse(sites, plan, started, faulty, fixed, log);
                say("\n3. Now for real: fail over while clients place orders.");
                if (drill("failover", "failover", plan, sites) != 0) {
                    throw new IOException("the failover failed, so east stays on. Its report has the cause.");
                }
                awaitServedAt("west", log);
                say("\n4. East's node and shop are stopped. The shop keeps serving at west:");
                nodes.getFirst().stop();
                east.stop();
                awaitServedAt("west", log);
                canary.stop();
                int _ = canary.audit();
                sumUp(log);
            }
        } finally {
            List.of(east, faulty, fixed).forEach(DemoProcess::stop);
        }
    }

    /** Starts the nodes; their output is shown only if they fail. */
    private void begin(DemoNodes started, Path folder, DemoSites sites) throws IOException, InterruptedException {
        List<String> said = new ArrayList<>();
        try {
            started.begin(folder.resolve("front.yaml"), sites.endpoints(), () -> false, said::add);
        } catch (IOException e) {
            said.forEach(this::say);
            throw e;
        }
    }

    private static CanarySpec probing(DemoSites sites) {
        CanarySpec usual = CanarySpec.of("shop", "http://" + DemoSites.NAME + ":" + sites.web() + "/orders");
        return new CanarySpec(
                usual.name(),
                usual.write().within(PROBE_TIMEOUT),
                usual.read().within(PROBE_TIMEOUT),
                new ValueExtractor.Field("site"),
                usual.interval(),
                usual.keepers());
    }

    private static VantagePoint vantage(DemoSites sites) {
        return VantagePoint.ofMachine()
                .with(new NameResolution.NameServers(List.of(
                        new InetSocketAddress(DemoSites.EAST, sites.dns()),
                        new InetSocketAddress(DemoSites.WEST, sites.dns()))));
    }

    /** Waits until new probes succeed at {@code site} several times in a row. */
    private static void awaitServedAt(String site, Path log) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + SHOP_TIMEOUT.toNanos();
        int before = CanaryLog.read(log).probes().size();
        while (deadlineNanos - System.nanoTime() > 0) {
            List<ProbeResult> probes = CanaryLog.read(log).probes();
            if (probes.size() >= before + STEADY_PROBES
                    && probes.subList(probes.size() - STEADY_PROBES, probes.size()).stream()
                            .allMatch(probe -> probe.passed() && probe.site().equals(site))) {
                return;
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
        throw new IOException(
                "clients were not served steadily at " + site + " within " + SHOP_TIMEOUT.toSeconds() + " s");
    }

    /** Waits until west's shop accepts connections. */
    private static void awaitShop(DemoSites sites) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + SHOP_TIMEOUT.toNanos();
        while (deadlineNanos - System.nanoTime() > 0) {
            try (var _ = new Socket(DemoSites.WEST, sites.service())) {
                return;
            } catch (IOException _) {
                TimeUnit.MILLISECONDS.sleep(100);
            }
        }
        throw new IOException("west's shop did not start within " + SHOP_TIMEOUT.toSeconds() + " s");
    }

    private void rehearse(
            DemoSites sites, Path plan, DemoNodes started, DemoProcess faulty, DemoProcess fixed, Path log)
            throws IOException, InterruptedException {
        List<ReadinessFinding> missing = Sandbox.missing();
        if (missing.isEmpty()) {
            say("\n1. Could west take over? Rehearse with copies of its proxy, shop and data in a sandbox:");
            Files.writeString(plan, plan(sites, faulty));
            if (drill("rehearse", "rehearsal-1", plan, sites) == 0) {
                throw new IOException("the first rehearsal passed, but it should have found the fault");
            }
            say("\nIt could not: west's shop gets its prices from east, which goes unnoticed while east is up. Client"
                    + " errors during the rehearsal: " + errors(log) + ".");
            say("\n2. West's shop now uses its own price service. Rehearse again:");
        } else {
            say(noRehearsal(missing));
        }
        faulty.stop();
        fixed.start();
        Files.writeString(plan, plan(sites, fixed));
        if (missing.isEmpty() && drill("rehearse", "rehearsal-2", plan, sites) != 0) {
            throw new IOException("the second rehearsal failed although the fault is fixed");
        }
        awaitShop(sites);
        started.awaitServing(() -> false);
        expect("clients saw errors before the failover (expected: none)", errors(log) == 0);
    }

    /** Explains why the rehearsals are skipped, naming each missing program with its package. */
    static String noRehearsal(List<ReadinessFinding> missing) {
        var text = new StringBuilder("\nThere is no rehearsal, because this machine cannot run the sandbox:\n");
        missing.forEach(finding -> text.append("  " + finding.message() + ". Fix: " + finding.expected() + "\n"));
        return text.append("The demo fixes the fault that a rehearsal would find, and continues.")
                .toString();
    }

    private static String plan(DemoSites sites, DemoProcess shop) {
        List<String> words = new ArrayList<>(shop.command());
        words.add("--alone");
        return new DemoDrillFiles(sites, words).plan();
    }

    private long errors(Path log) throws IOException {
        return CanaryLog.read(log).probes().stream()
                .skip(earlierProbes)
                .filter(probe -> !probe.passed())
                .count();
    }

    /** Runs a drill command that writes its report to {@code NAME.html}, and returns its exit code. */
    private int drill(String subcommand, String name, Path plan, DemoSites sites) throws IOException {
        Path directory =
                reports == null ? Files.createTempDirectory("headgate-reports-") : Files.createDirectories(reports);
        reports = directory;
        Path page = directory.resolve(name + ".html").toAbsolutePath();
        Files.deleteIfExists(page);
        say("$ headgate drill " + subcommand + " " + plan.getFileName() + " --report " + page);
        PrintWriter out = spec.commandLine().getOut();
        int exitCode = CommandSpecs.programWith("drill", DrillCommand.commandLine())
                .setOut(out)
                .setErr(out)
                .execute(
                        "drill",
                        subcommand,
                        plan.toString(),
                        "--endpoints",
                        sites.endpoints(),
                        "--timeout",
                        "30s",
                        "--folder",
                        plan.resolveSibling("drills").toString(),
                        "--report",
                        page.toString(),
                        "--force",
                        "--yes");
        if (Files.exists(page)) {
            pages.add(page);
        }
        return exitCode;
    }

    private void expect(String otherwise, boolean isSo) {
        if (!isSo) {
            broken.add(otherwise);
        }
    }

    private void sumUp(Path log) throws IOException {
        FailoverMeasurement measured = FailoverMeasurement.of(CanaryLog.read(log), FailoverFacts.of("east", "west"));
        Long rto = measured.rtoMillis();
        expect("not all clients reached west", rto != null);
        expect(
                measured.lost().ids().size() + " orders were lost (expected: none)",
                measured.lost().ids().isEmpty());
        say(String.format(
                Locale.ROOT,
                "%d orders were acknowledged and %d of them were lost. It took %.1f s from the last one at east to the"
                        + " first at west; clients saw errors for %.0f s in total.",
                measured.lost().acknowledged(),
                measured.lost().ids().size(),
                rto == null ? Double.NaN : rto / 1e3,
                measured.errorSeconds()));
    }
}
