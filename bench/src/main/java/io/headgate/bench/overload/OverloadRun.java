package io.headgate.bench.overload;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.ScratchDirectory;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs one subject in a cgroup of one size: idle values, the load with its reloads and handover, idle values again. */
final class OverloadRun {
    private static final int SAMPLE_MILLIS = 200;
    private static final int PROGRESS_SECONDS = 5;
    private static final int MAX_RELOAD_INTERVAL_SECONDS = 60;
    private static final int IDLE_SAMPLES = 3;

    private static final int HANDOVER_TIMEOUT_SECONDS = 180;

    /** A short run is prolonged, so that the successor of a handover gets load too. */
    private static final int MIN_SECONDS_AFTER_HANDOVER = 10;

    private static final Pattern SUCCESSOR = Pattern.compile("process (\\d+) serves");

    private final OverloadSubject subject;
    private final int mebibytes;
    private final OverloadSettings settings;
    private final OverloadSite site;
    private final MemoryCgroup cgroup;
    private MemoryCgroup.Usage peak = new MemoryCgroup.Usage(0, OptionalLong.empty());

    /** The subject's main process, which a handover changes. */
    private long pid;

    private int lastSecond;
    private OverloadResult.Handover handover = OverloadResult.Handover.NONE;

    /** The command {@code headgate handover}, while it runs. */
    private @Nullable Process handoverCommand;

    private OverloadRun(
            OverloadSubject subject, int mebibytes, OverloadSettings settings, OverloadSite site, MemoryCgroup cgroup) {
        this.subject = subject;
        this.mebibytes = mebibytes;
        this.settings = settings;
        this.site = site;
        this.cgroup = cgroup;
        lastSecond = settings.seconds();
    }

    static OverloadResult measure(OverloadSubject subject, int mebibytes, OverloadSettings settings)
            throws IOException, InterruptedException {
        try (var scratch = ScratchDirectory.in(settings.scratch());
                var cgroup = MemoryCgroup.create(settings.parentCgroup(), (long) mebibytes << 20)) {
            scratch.deleteOnExit();
            var site = OverloadSite.create(scratch.path(), settings.clients());
            return new OverloadRun(subject, mebibytes, settings, site, cgroup).run();
        }
    }

    private Path log(String suffix) {
        return Objects.requireNonNullElse(settings.logs(), site.directory())
                .resolve(subject.name() + "-" + mebibytes + suffix + ".log");
    }

    private OverloadResult run() throws IOException, InterruptedException {
        try (var backend =
                ServerProcess.start("backend", OverloadBackend.launch(site.backendPorts()), log("-backend"))) {
            backend.awaitWords(OverloadBackend.LISTENING, ServerProcess.START_LIMIT);
            try (var server = ServerProcess.start(subject.name(), cgroup.confine(subject.configure(site)), log(""))) {
                server.awaitAnswer(site.httpPort(), RequestPlan.small(0).target());
                pid = server.pids().getFirst();
                warmUp();
                OverloadResult result = load(idleState());
                backend.requireAlive("a backend that runs to the end");
                return result;
            }
        }
    }

    /** Sends a few requests, so that the idle values include what the first request allocates. */
    private void warmUp() throws IOException, InterruptedException {
        try (var steady = new SteadyClient(site)) {
            TimeUnit.SECONDS.sleep(subject.warmUpSeconds());
            RequestTally requests = steady.stop().requests();
            if (requests.succeeded() == 0) {
                throw new BenchFailure(subject.name() + " fails without load: " + requests.describeFailures());
            }
        }
        TimeUnit.SECONDS.sleep(1);
    }

    /** Takes the least of a few samples of descriptors, which leaves out those that are open only for a moment. */
    private OverloadResult.IdleState idleState() throws IOException, InterruptedException {
        var samples = new ArrayList<OpenDescriptors>();
        while (samples.size() < IDLE_SAMPLES) {
            TimeUnit.MILLISECONDS.sleep(SAMPLE_MILLIS);
            samples.add(OpenDescriptors.of(cgroup.pids(), site.backendPorts()));
        }
        return new OverloadResult.IdleState(
                Collections.min(samples, Comparator.comparingInt(OpenDescriptors::otherCount)),
                subject.isPeer() ? MemoryMetrics.NONE : NodeProbes.scrape(site));
    }

    private OverloadResult load(OverloadResult.IdleState before) throws IOException, InterruptedException {
        boolean hasHttp3 = subject.hasHttp3();
        try (var crowd = new ClientCrowd(site, settings, hasHttp3);
                var steadyClient = new SteadyClient(site);
                var probes = new NodeProbes(site)) {
            if (!subject.isPeer()) {
                probes.start();
            }
            long startNanos = System.nanoTime();
            for (int second = 1; (second <= lastSecond || handoverCommand != null) && isAlive(); second++) {
                sampleUntil(startNanos + TimeUnit.SECONDS.toNanos(second));
                act(second);
                if (second % PROGRESS_SECONDS == 0) {
                    report(second + " s", probes.metrics(), describe(crowd.tally(), steadyClient.tally()));
                }
            }
            CrowdTally transfers = crowd.stop();
            long endNanos = System.nanoTime();
            SteadyClient.Result steady = steadyClient.stop();
            probes.stop();
            settle(endNanos);
            return new OverloadResult(
                    subject,
                    mebibytes,
                    cgroup.oomKills(),
                    !isAlive(),
                    wrongBodies(transfers, steady),
                    steady,
                    probes.dns(),
                    probes.ready(),
                    transfers,
                    handover,
                    peak,
                    before,
                    idleState());
        }
    }

    private boolean isAlive() throws IOException {
        return handoverCommand != null || cgroup.pids().contains(pid);
    }

    private void sampleUntil(long deadlineNanos) throws IOException, InterruptedException {
        while (deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.sleep(
                    Math.min(deadlineNanos - System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(SAMPLE_MILLIS)));
            peak = peak.max(cgroup.usage());
        }
    }

    private void settle(long endNanos) throws IOException, InterruptedException {
        for (int second = 1; second <= settings.settleSeconds() && isAlive(); second++) {
            sampleUntil(endNanos + TimeUnit.SECONDS.toNanos(second));
            // A scrape of a frozen node takes until its timeout, and must not prolong the wait.
            if (second % PROGRESS_SECONDS == 0 && System.nanoTime() - endNanos < (second + 1) * 1e9) {
                boolean canScrape =
                        !subject.isPeer() && settings.settleSeconds() - second >= SteadyClient.TIMEOUT_SECONDS;
                var descriptors = OpenDescriptors.of(cgroup.pids(), site.backendPorts());
                report(
                        second + " s after the load",
                        canScrape ? NodeProbes.scrape(site) : MemoryMetrics.NONE,
                        "descriptors " + descriptors.otherCount() + ", to the backend " + descriptors.backend());
            }
        }
    }

    private void act(int second) throws IOException, InterruptedException {
        int middle = settings.seconds() / 2;
        int reloadInterval = Math.min(MAX_RELOAD_INTERVAL_SECONDS, settings.seconds() / 5);
        if (handoverCommand != null && (!handoverCommand.isAlive() || second - middle > HANDOVER_TIMEOUT_SECONDS)) {
            endHandover(handoverCommand, second);
        }
        if (second == middle && subject instanceof OverloadHeadgate headgate) {
            say(second + " s", "handover");
            ServerLaunch launch = cgroup.confine(headgate.handover(pid));
            var command = new ProcessBuilder(launch.command())
                    .redirectErrorStream(true)
                    .redirectOutput(log("-handover").toFile());
            command.environment().putAll(launch.environment());
            handoverCommand = command.start();
        } else if ((second == middle || second % reloadInterval == 0) && second < settings.seconds() && isAlive()) {
            say(second + " s", "reload");
            subject.reload(site, pid);
        }
    }

    private void endHandover(Process command, int second) throws IOException {
        handoverCommand = null;
        lastSecond = Math.max(lastSecond, second + MIN_SECONDS_AFTER_HANDOVER);
        String output = Files.readString(log("-handover")).strip();
        Matcher successor = SUCCESSOR.matcher(output);
        if (successor.find()) {
            pid = Long.parseLong(successor.group(1));
        }
        if (command.isAlive() || !isAlive()) {
            handover = OverloadResult.Handover.FAILED;
            command.destroyForcibly();
        } else {
            handover = command.exitValue() == 0 ? OverloadResult.Handover.SUCCEEDED : OverloadResult.Handover.REFUSED;
        }
        say(
                second + " s",
                "handover " + OverloadReport.text(handover) + ": " + output.substring(output.lastIndexOf('\n') + 1));
    }

    private List<String> wrongBodies(CrowdTally transfers, SteadyClient.Result steady) throws IOException {
        var wrong = new ArrayList<>(steady.wrongBodies());
        transfers
                .countsBy(TransferOutcome.WRONG, key -> key.protocol() + " " + key.cause())
                .forEach((text, count) -> wrong.addAll(Collections.nCopies(count.intValue(), text)));
        for (String line : Files.readAllLines(log("-backend"))) {
            if (line.startsWith(OverloadBackend.WRONG_BODY)) {
                wrong.add(line.substring(OverloadBackend.WRONG_BODY.length()));
            }
        }
        return wrong;
    }

    private static String describe(CrowdTally crowd, RequestTally steady) {
        return "pace " + crowd.pacePercent() + "%, open " + crowd.openClients()
                + Arrays.stream(TransferOutcome.values())
                        .map(outcome -> ", " + outcome + " " + crowd.count(outcome))
                        .collect(Collectors.joining())
                + ", steady failures " + steady.failed();
    }

    private void report(String time, MemoryMetrics metrics, String details) throws IOException {
        MemoryCgroup.Usage usage = cgroup.usage();
        say(
                time,
                "anonymous %d MiB, sockets %s MiB, pressure %s, OOM kills %d, %s"
                        .formatted(
                                usage.anonymousBytes() >> 20,
                                OverloadReport.scaled(usage.socketBytes(), 1 << 20),
                                metrics.pressure(),
                                cgroup.oomKills(),
                                details));
        if (settings.isVerbose()) {
            metrics.samples().forEach((series, value) -> System.err.println("    " + series + " " + value.longValue()));
        }
    }

    private void say(String time, String text) {
        BenchProgress.say(subject.name() + " " + mebibytes + " MiB, " + time + ": " + text);
    }
}
