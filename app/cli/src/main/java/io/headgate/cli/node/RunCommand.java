package io.headgate.cli.node;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.cli.CommandError;
import io.headgate.cli.CommandSpecs;
import io.headgate.cli.DurationConverter;
import io.headgate.component.config.EmbeddedMember;
import io.headgate.component.config.MemberConfig;
import io.headgate.component.config.NodeConfigWatcher;
import io.headgate.component.config.NodeFile;
import io.headgate.component.config.SecretFile;
import io.headgate.configuration.file.FileChangeDetector;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.handover.HandoverClient;
import io.headgate.handover.SystemdNotifier;
import io.headgate.kubernetes.node.KubernetesSettings;
import io.headgate.member.MemberAdmin;
import io.headgate.member.StoreMember;
import io.headgate.member.enrolment.MachineRenewal;
import io.headgate.node.ConfigProblemLogger;
import io.headgate.node.NodeRuntime;
import io.headgate.node.WitnessNode;
import io.headgate.node.warmup.WarmUpSettings;
import io.headgate.process.ControlQueue;
import io.headgate.process.ControlQueue.Order;
import io.headgate.process.EventFormat;
import io.headgate.process.EventWriter;
import io.headgate.process.GracefulShutdown;
import io.headgate.process.HeapTrimmer;
import io.headgate.process.LibraryLog;
import io.headgate.process.MaintenanceThread;
import io.headgate.process.ServiceLoaderWarmup;
import io.headgate.process.Signals;
import io.headgate.process.SystemdWatchdog;
import io.headgate.process.ThreadPriorities;
import io.headgate.proxy.io.IoTransport;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * {@code headgate run FILE}: serves until SIGTERM or SIGINT, then drains. It reloads the file atomically on SIGHUP and
 * when the file, or a certificate or key that it names, changes. A file with a {@code store} or {@code member} section
 * holds only local settings, and the rest comes from the shared configuration. {@link NodeRuntime} runs the node, or
 * {@link WitnessNode} if it only hosts the store. With {@code --kubernetes} the node also serves a cluster's Ingresses
 * and Gateways, and the file is optional.
 */
public final class RunCommand {
    private final CommandSpec spec;
    private final ControlQueue orders = new ControlQueue();
    private final EventLog events = new EventLog(InstantSource.system());
    private final SystemdNotifier manager = SystemdNotifier.of(System.getenv());

    private RunCommand(CommandSpec spec) {
        this.spec = spec;
    }

    /** Described by calls: see {@code Main}. */
    public static CommandLine commandLine() {
        CommandSpec spec = CommandSpecs.command(
                "run",
                "Serve a configuration file until SIGTERM, then drain connections. The file is"
                        + " reloaded on SIGHUP and whenever it, or a certificate or key that it refers to,"
                        + " changes.",
                called -> new RunCommand(called).call());
        spec.addPositional(PositionalParamSpec.builder()
                .paramLabel("FILE")
                .index("0")
                .arity("0..1")
                .type(Path.class)
                .description("The configuration file; optional with --kubernetes.")
                .build());
        CommandSpecs.add(
                spec,
                CommandSpecs.option(
                        "--workers",
                        "N",
                        Integer.class,
                        "Number of event loops (default: one per processor, if memory allows)."),
                CommandSpecs.option(
                        "--transport",
                        "NAME",
                        IoTransport.class,
                        "I/O transport: auto, epoll, io_uring or nio (default: auto)."),
                CommandSpecs.option(
                        "--site",
                        "SITE",
                        String.class,
                        "Site that this node is in; endpoints in that site are preferred (default: the first"
                                + " site in the file)."),
                CommandSpecs.option(
                        "--round-trips",
                        "FILE",
                        Path.class,
                        "Measure round-trip times to clients and write them to this file every minute, for"
                                + " headgate dns solve. Requires --site."),
                CommandSpecs.option(
                        "--log-format",
                        "FORMAT",
                        EventFormat.class,
                        "Format of events on standard error: text or json (default: text)."),
                CommandSpecs.option(
                        "--data",
                        "DIR",
                        Path.class,
                        "Data directory for state that survives restarts, such as the secret for sticky"
                                + " session cookies (default: $STATE_DIRECTORY, or else headgate in $XDG_STATE_HOME or"
                                + " ~/.local/state)."),
                CommandSpecs.option(
                        "--warm-up",
                        "WHEN",
                        WarmUpSettings.Mode.class,
                        "When to run synthetic traffic until the JIT compiler has compiled the data plane: handover"
                                + " (before taking over), always (also before reporting readiness after a start) or"
                                + " off (default: handover)."),
                CommandSpecs.option(
                                "--warm-up-timeout",
                                "DURATION",
                                Duration.class,
                                "Maximum duration of a warm-up, 1s to 5m (default: 1m).")
                        .converters(new DurationConverter()));
        KubernetesOptions.addTo(spec);
        spec.addOption(OptionSpec.builder("--rehearsal")
                .hidden(true)
                .description("Replace every issuer with the local CA. Rehearsals start their proxy with this.")
                .build());
        return new CommandLine(spec);
    }

    /** Runs the node. A successor that fails to start also sends the reason to {@code headgate handover}. */
    private int call() throws InterruptedException {
        try {
            int exitCode = start();
            if (exitCode != CommandLine.ExitCode.OK) {
                HandoverClient.reportFailure(System.getenv(), NodeRuntime.problems(events));
            }
            return exitCode;
        } catch (RuntimeException | Error failure) {
            HandoverClient.reportFailure(System.getenv(), ErrorText.of(failure));
            throw failure;
        }
    }

    /** Reports a failure that precedes the event log. */
    private int fail(String... lines) {
        int exitCode = CommandError.say(spec, lines);
        HandoverClient.reportFailure(System.getenv(), String.join("\n", lines));
        return exitCode;
    }

    private int start() throws InterruptedException {
        // The signal of a log rotation must not end a node that has no logs yet, or a witness.
        Signals.on("USR1", () -> {});
        ServiceLoaderWarmup.readJars();
        ParseResult given = spec.commandLine().getParseResult();
        boolean isController = KubernetesOptions.isEnabled(spec);
        if (!isController && !given.hasMatchedPositional(0)) {
            throw new MissingParameterException(
                    spec.commandLine(), spec.positionalParameters().getFirst(), "Missing required parameter: 'FILE'");
        }
        Path file = given.matchedPositionalValue(0, NodeRuntime.Settings.NO_FILE);
        int workers = given.hasMatchedOption("--workers")
                ? given.matchedOptionValue("--workers", 0)
                : DefaultWorkers.ofThisProcess().count();
        String site = given.matchedOptionValue("--site", null);
        Path roundTrips = given.matchedOptionValue("--round-trips", null);
        if (roundTrips != null && site == null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--round-trips requires --site, which names the site that the measurements belong to");
        }
        NodeConfigWatcher own = null;
        var seen = new FileChangeDetector();
        switch (NodeFile.read(file, seen::opening).orElse(null)) {
            case NodeFile.Result.Valid(var node, var warnings) -> {
                own = new NodeConfigWatcher(file, node, seen, events);
                warnings.forEach(new ConfigProblemLogger(file, events)::report);
            }
            case NodeFile.Result.Invalid(var problems) -> {
                return fail(problems.stream().map(ConfigProblem::toString).toArray(String[]::new));
            }
            case null -> {}
        }
        EventFormat logFormat = given.matchedOptionValue("--log-format", EventFormat.TEXT);
        Path data = given.matchedOptionValue(
                "--data", SecretFile.defaultDirectory(System.getenv(), System.getProperty("user.home", "")));
        if (workers < 1 || workers > DefaultWorkers.MAX) {
            throw new ParameterException(
                    spec.commandLine(), "--workers: " + workers + " (expected: 1.." + DefaultWorkers.MAX + ")");
        }
        if (isController && own != null && !own.atStart().isEdge()) {
            return fail(file + ": this node only hosts the store, so it cannot run with --kubernetes");
        }
        KubernetesSettings kubernetes;
        try {
            kubernetes = isController ? new KubernetesOptions.Reader(spec).settings() : null;
        } catch (IOException e) {
            return fail("cannot access Kubernetes: " + ErrorText.of(e));
        }
        var settings = new NodeRuntime.Settings(
                file,
                kubernetes,
                workers,
                given.matchedOptionValue("--transport", IoTransport.AUTO),
                site,
                roundTrips,
                data,
                given.hasMatchedOption("--rehearsal"),
                warmUp(given),
                spec.root().commandLine().getParseResult().originalArgs());
        // What is left to say belongs to the end, too, and has to come to one.
        try (var watchdog = new SystemdWatchdog(manager);
                var end = new GracefulShutdown(manager, events);
                var _ = new EventWriter(events, spec.commandLine().getErr(), logFormat);
                var _ = HeapTrimmer.startForNode()) {
            LibraryLog.tellTo(events);
            if (!given.hasMatchedOption("--workers")
                    && (own == null || own.atStart().isEdge())) {
                DefaultWorkers.ofThisProcess()
                        .reduction()
                        .ifPresent(message -> events.publish(NodeEvent.Kind.PROBLEM, message));
            }
            return run(settings, own, end, watchdog);
        } finally {
            LibraryLog.tellTo(null);
        }
    }

    private WarmUpSettings warmUp(ParseResult given) {
        Duration timeout = given.matchedOptionValue("--warm-up-timeout", WarmUpSettings.DEFAULT.timeout());
        DurationConverter.check(spec, "--warm-up-timeout", timeout, WarmUpSettings.TIMEOUT);
        return new WarmUpSettings(given.matchedOptionValue("--warm-up", WarmUpSettings.DEFAULT.mode()), timeout);
    }

    private int run(
            NodeRuntime.Settings settings,
            @Nullable NodeConfigWatcher own,
            GracefulShutdown end,
            SystemdWatchdog watchdog)
            throws InterruptedException {
        try (EmbeddedMember member = own == null ? null : member(own.atStart(), settings.data());
                var _ = own == null || member != null
                        ? null
                        : MachineRenewal.start(own.atStart().store().credentials())) {
            return own != null && member != null && !own.atStart().isEdge()
                    ? keepStore(settings.file(), own, member, end)
                    : new NodeRuntime(settings, own, member, orders, end, manager, watchdog, events).run();
        } catch (IOException e) {
            events.publish(NodeEvent.Kind.PROBLEM, ErrorText.of(e));
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private @Nullable EmbeddedMember member(NodeFile node, Path data) throws IOException {
        MemberConfig its = node.member();
        if (its == null) {
            return null;
        }
        EmbeddedMember member = new EmbeddedMember(node, its, data, events, () -> orders.give(Order.CLOSE_MEMBER));
        if (HandoverClient.isNamed(System.getenv())) {
            // Another process has it.
            return member;
        }
        member.open();
        if (Files.isDirectory(data)) {
            // The store is there, unless the file says otherwise, and may have brought the folder along.
            PrivateFiles.restrictIfUnused(data);
        }
        return member;
    }

    /** What a node does that is a member and no edge, until it is told to stop. */
    private int keepStore(Path file, NodeConfigWatcher own, EmbeddedMember member, GracefulShutdown end)
            throws IOException, InterruptedException {
        StoreMember running = member.running();
        if (running == null) {
            return CommandLine.ExitCode.SOFTWARE;
        }
        try (MemberAdmin admin = MemberAdmin.start(own.atStart().admin(), running, events)) {
            events.publish(NodeEvent.Kind.READY, own.atStart().summary());
            manager.ready(own.atStart().summary());
            orders.takeSignals();
            ThreadPriorities.lowerCompilersSoon();
            var witness = new WitnessNode(own, file, admin, events);
            try (var upkeep = new MaintenanceThread(witness::loadIfChanged, new TaskSupervisor())) {
                while (true) {
                    switch (orders.take()) {
                        case STOP -> {
                            end.begin(Duration.ZERO);
                            events.publish(NodeEvent.Kind.STOPPED, "the other members continue to run the store");
                            return CommandLine.ExitCode.OK;
                        }
                        case CLOSE_MEMBER -> {
                            return CommandLine.ExitCode.SOFTWARE;
                        }
                        case RELOAD -> upkeep.add(witness::load);
                        case FOLLOW, REFILL, READY, LEAVE -> {}
                    }
                }
            }
        }
    }
}
