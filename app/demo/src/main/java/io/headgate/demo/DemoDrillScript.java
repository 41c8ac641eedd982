package io.headgate.demo;

import io.headgate.base.ErrorText;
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
import io.headgate.telemetry.ReadinessFinding;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;

/** The steps and expectations of {@code headgate demo drill}. Confined to one thread. */
final class DemoDrillScript {
    /** On a busy machine a slow response must not count as a client error. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(20);

    /** Likewise, a slow shop must not count as down: DNS would send clients to west before the failover. */
    private static final String HEALTH_SCHEDULE = "interval: 2s, timeout: 2s, unhealthy: 5, healthy: 1";

    /** Consecutive successful probes, of both clients together, that count as steady service. */
    private static final int STEADY_PROBES = 8;

    private final DemoSession session;
    private final DemoSites sites;
    private final DemoCluster cluster;
    private final Path reports;
    private final Path plan;
    private final Path log;
    private final List<Path> pages = new ArrayList<>();

    /** The number of probes from the start-up phase, whose errors do not count. */
    private int earlierProbes;

    DemoDrillScript(DemoSession session, DemoSites sites, Path reports) {
        this.session = session;
        this.sites = sites;
        this.reports = reports;
        cluster = sites.cluster();
        plan = session.directory().resolve("shop.yaml");
        log = session.directory().resolve("canary.jsonl");
    }

    /** Returns the reports that have been written. */
    List<Path> pages() {
        return List.copyOf(pages);
    }

    /** Plays the demo; without the rehearsals if requirements of the sandbox are {@code missing}. */
    void play(List<ReadinessFinding> missing) throws IOException, InterruptedException {
        DemoProcess east = shop("east", DemoSites.EAST, DemoSites.EAST);
        // The fault: west's settings were copied from east, including the address of the price service.
        DemoProcess faulty = shop("west", DemoSites.WEST, DemoSites.EAST);
        DemoProcess fixed = shop("west", DemoSites.WEST, DemoSites.WEST);
        session.say("A shop runs at two sites. East is the primary and takes orders; west is the standby.");
        if (!missing.isEmpty()) {
            session.say(noRehearsal(missing));
        }
        try (var nodes = new DemoNodes(session, cluster)) {
            nodes.begin(new DemoDrillFiles(sites, List.of()).front(HEALTH_SCHEDULE));
            east.start();
            (missing.isEmpty() ? faulty : fixed).start();
            nodes.awaitServing();
            try (Canary canary = Canary.start(probing(sites), vantage(sites), log)) {
                awaitServedAt("east");
                earlierProbes = CanaryLog.read(log).probes().size();
                if (missing.isEmpty()) {
                    rehearse(faulty, fixed);
                    awaitWestShop();
                    nodes.awaitServing();
                }
                expectNoErrors();
                session.say("\n3. Now for real: fail over while clients place orders.");
                drill("failover", "failover", fixed).expectSuccess("the failover succeeds");
                awaitServedAt("west");
                session.say("\n4. East's node and shop are stopped. The shop keeps serving at west:");
                nodes.all().getFirst().stop();
                east.stop();
                awaitServedAt("west");
                canary.stop();
                int _ = canary.audit();
                sumUp();
            }
        }
    }

    private DemoProcess shop(String site, String address, String prices) {
        return session.process(site + "-shop", DemoDrillFiles.shop(sites, site, address, prices));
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
    private void awaitServedAt(String site) throws IOException, InterruptedException {
        int before = CanaryLog.read(log).probes().size();
        session.await(site + " serves " + STEADY_PROBES + " orders in a row", () -> {
            List<ProbeResult> probes = CanaryLog.read(log).probes();
            if (probes.size() < before + STEADY_PROBES) {
                return "only " + (probes.size() - before) + " orders have completed";
            }
            return probes.subList(probes.size() - STEADY_PROBES, probes.size()).stream()
                    .filter(probe -> !probe.passed() || !probe.site().equals(site))
                    .map(DemoDrillScript::describe)
                    .findFirst()
                    .orElse("");
        });
    }

    private static String describe(ProbeResult probe) {
        if (probe.passed()) {
            return "an order was served at " + probe.site();
        }
        return "an order failed: " + (probe.write().passed() ? probe.read() : probe.write()).problem();
    }

    private void awaitWestShop() throws IOException, InterruptedException {
        session.await("west's shop accepts connections", () -> {
            try (var _ = new Socket(DemoSites.WEST, sites.service())) {
                return "";
            } catch (IOException e) {
                return ErrorText.of(e);
            }
        });
    }

    private void rehearse(DemoProcess faulty, DemoProcess fixed) throws IOException, InterruptedException {
        session.say("\n1. Could west take over? Rehearse with copies of its proxy, shop and data in a sandbox:");
        Outcome first = drill("rehearse", "rehearsal-1", faulty);
        if (first.exitCode() == 0 || !first.output().contains("west depends on east")) {
            throw first.failure("the first rehearsal finds that west depends on east");
        }
        expectNoErrors();
        session.say("\nIt could not: west's shop gets its prices from east, which goes unnoticed while east is up.");
        session.say("Clients saw no errors during the rehearsal.");
        session.say("\n2. West's shop now uses its own price service. Rehearse again:");
        faulty.stop();
        fixed.start();
        drill("rehearse", "rehearsal-2", fixed).expectSuccess("the second rehearsal passes");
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

    private void expectNoErrors() throws IOException {
        List<ProbeResult> failed = CanaryLog.read(log).probes().stream()
                .skip(earlierProbes)
                .filter(probe -> !probe.passed())
                .toList();
        if (!failed.isEmpty()) {
            throw new DemoFailure(
                    "clients see no errors before the failover",
                    describe(failed.getFirst()) + "; " + failed.size() + " failed in total");
        }
    }

    /** The result of a drill command. */
    record Outcome(int exitCode, String output) {
        void expectSuccess(String expected) {
            if (exitCode != 0) {
                throw failure(expected);
            }
        }

        /** Returns a failure that quotes the command's verdict, or its last line if it has none. */
        DemoFailure failure(String expected) {
            String verdict = output.lines()
                    .filter(line -> line.matches("[A-Z]+: .*"))
                    .findFirst()
                    .orElseGet(() -> output.strip().lines().reduce("no output", (_, last) -> last));
            return new DemoFailure(expected, "exit code " + exitCode + ", " + verdict);
        }
    }

    /** Runs a drill command with a plan for this shop, and writes its report to {@code NAME.html}. */
    private Outcome drill(String subcommand, String name, DemoProcess shop) throws IOException, InterruptedException {
        Files.writeString(plan, plan(sites, shop));
        Path page = reports.resolve(name + ".html").toAbsolutePath();
        Files.deleteIfExists(page);
        session.say("$ headgate drill " + subcommand + " " + plan.getFileName() + " --report " + page);
        var transcript = new Transcript(session.out());
        var out = new PrintWriter(transcript, /* autoFlush= */ true);
        int exitCode = CommandSpecs.programWith("drill", DrillCommand.commandLine())
                .setOut(out)
                .setErr(out)
                .setExecutionExceptionHandler((e, _, _) -> {
                    if (!session.isInterrupted()) {
                        throw e;
                    }
                    return CommandLine.ExitCode.SOFTWARE;
                })
                .execute(
                        "drill",
                        subcommand,
                        plan.toString(),
                        "--endpoints",
                        cluster.endpoints(),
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
        if (session.isInterrupted()) {
            throw new InterruptedException();
        }
        return new Outcome(exitCode, transcript.text.toString());
    }

    /** Forwards a command's output and keeps a copy. Guarded by the lock of the PrintWriter around it. */
    private static final class Transcript extends Writer {
        private final PrintWriter out;
        private final StringBuilder text = new StringBuilder();

        Transcript(PrintWriter out) {
            this.out = out;
        }

        @Override
        public void write(char[] characters, int offset, int length) {
            text.append(characters, offset, length);
            out.write(characters, offset, length);
        }

        @Override
        public void flush() {
            out.flush();
        }

        @Override
        public void close() {}
    }

    private void sumUp() throws IOException {
        FailoverMeasurement measured = FailoverMeasurement.of(CanaryLog.read(log), FailoverFacts.of("east", "west"));
        Long rto = measured.rtoMillis();
        if (rto == null) {
            throw new DemoFailure("all clients reach west", "at least one client has no recovery in " + log);
        }
        if (!measured.lost().ids().isEmpty()) {
            throw new DemoFailure(
                    "no acknowledged order is lost",
                    "missing at west: " + measured.lost().ids());
        }
        session.say(String.format(
                Locale.ROOT,
                "%d orders were acknowledged and %s. It took %.1f s from the last one at east to the"
                        + " first at west; clients saw errors for %.0f s in total.",
                measured.lost().acknowledged(),
                measured.lost().unknown() == 0
                        ? "0 of them were lost"
                        : measured.lost().unknown() + " of them were not read back",
                rto / 1e3,
                measured.errorSeconds()));
    }
}
