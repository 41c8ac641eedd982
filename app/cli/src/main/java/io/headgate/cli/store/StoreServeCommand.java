package io.headgate.cli.store;

import io.headgate.base.ErrorText;
import io.headgate.cli.CommandSpecs;
import io.headgate.cli.StoreLoginOptions;
import io.headgate.cli.StoreTlsOptions;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.etcd.EtcdLogin;
import io.headgate.handover.HandoverClient;
import io.headgate.handover.SystemdNotifier;
import io.headgate.member.AnonymousAccess;
import io.headgate.member.MemberBindException;
import io.headgate.member.MemberSettings;
import io.headgate.member.MemberValues;
import io.headgate.member.StandaloneMember;
import io.headgate.member.StoreEndpoint;
import io.headgate.member.StoreMember;
import io.headgate.member.StoreText;
import io.headgate.process.HandoverCoordinator;
import io.headgate.process.HandoverRequestListener;
import io.headgate.process.HeapTrimmer;
import io.headgate.process.Signals;
import io.headgate.process.SystemdWatchdog;
import io.headgate.process.ThreadPriorities;
import io.headgate.store.MemberStatus;
import io.headgate.telemetry.DisplayText;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code headgate store serve}: runs a store member, alone or in a cluster, until SIGTERM. */
final class StoreServeCommand {
    private final CommandSpec spec;
    private final MemberOptions folder;
    private final StoreTlsOptions tls;
    private final StoreLimits limits;
    private final URI client;
    private final @Nullable URI advertised;
    private final URI peer;
    private final @Nullable URI reached;
    private final @Nullable URI join;
    private final @Nullable EtcdLogin joinLogin;
    private final @Nullable StoreEndpoint metrics;
    private final boolean allowsAnonymous;

    private StoreServeCommand(CommandSpec spec) {
        this.spec = spec;
        ParseResult given = spec.commandLine().getParseResult();
        folder = new MemberOptions(given);
        tls = new StoreTlsOptions(given);
        limits = new StoreLimits(given);
        client = given.matchedOptionValue("--listen-client", URI.create("http://127.0.0.1:2379"));
        advertised = given.matchedOptionValue("--advertise-client", null);
        peer = given.matchedOptionValue("--listen-peer", URI.create("http://127.0.0.1:2380"));
        reached = given.matchedOptionValue("--advertise-peer", null);
        join = given.matchedOptionValue("--join", null);
        joinLogin = joinLogin(given);
        metrics = given.matchedOptionValue("--listen-metrics", null);
        allowsAnonymous = given.matchedOptionValue("--allow-anonymous", AnonymousAccess.isAllowedByEnvironment());
    }

    private @Nullable EtcdLogin joinLogin(ParseResult given) {
        String user = given.matchedOptionValue(StoreLoginOptions.USER, null);
        Path passwordFile = given.matchedOptionValue(StoreLoginOptions.PASSWORD_FILE, null);
        if (!given.hasMatchedOption("--join") && (user != null || passwordFile != null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    StoreLoginOptions.USER + " and " + StoreLoginOptions.PASSWORD_FILE + " require --join");
        }
        try {
            return StoreLoginOptions.login(user, passwordFile);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    /** Described by calls: see {@code Main}. */
    static CommandLine commandLine() {
        CommandSpec spec = CommandSpecs.command(
                "serve",
                "Run a store member that serves the etcd v3 API. Without options, runs a durable single-member store"
                        + " on loopback. Give all members of a new cluster the same --cluster. Start a member that"
                        + " was added to an existing cluster with --join.",
                called -> new StoreServeCommand(called).serve());
        MemberOptions.describe(spec);
        StoreTlsOptions.describe(spec);
        StoreLimits.describe(spec);
        CommandSpecs.add(
                spec,
                CommandSpecs.option(
                        "--listen-client",
                        "URL",
                        URI.class,
                        "URL to listen on for clients (default: http://127.0.0.1:2379). https:// needs --cert and"
                                + " --key."),
                OptionSpec.builder("--allow-anonymous")
                        .type(boolean.class)
                        .description(
                                "Give clients on other machines full access without --client-ca or authentication, and"
                                        + " accept --peer-ca system (default: $" + AnonymousAccess.VARIABLE + ")."),
                CommandSpecs.option(
                        "--advertise-client", "URL", URI.class, "Client URL to advertise (default: --listen-client)."),
                CommandSpecs.option(
                        "--listen-peer",
                        "URL",
                        URI.class,
                        "URL to listen on for other members (default: http://127.0.0.1:2380). https:// needs"
                                + " --peer-cert, --peer-key and --peer-ca."),
                CommandSpecs.option(
                        "--advertise-peer",
                        "URL",
                        URI.class,
                        "Peer URL to advertise to other members (default: --listen-peer)."),
                CommandSpecs.option(
                        "--join",
                        "URL",
                        URI.class,
                        "Client URL of a member of the cluster to join. Run `member add` first."),
                CommandSpecs.option(
                        StoreLoginOptions.USER,
                        "NAME",
                        String.class,
                        "Log in as this user for --join, if the cluster has authentication enabled."),
                CommandSpecs.option(
                        StoreLoginOptions.PASSWORD_FILE, "FILE", Path.class, "File with that user's password."),
                CommandSpecs.option(
                                "--listen-metrics",
                                "HOST:PORT",
                                StoreEndpoint.class,
                                "Serve /metrics, /health and /ready on this loopback address (default: off).")
                        .converters(new StoreEndpoint.Converter()));
        return new CommandLine(spec.addOption(CommandSpecs.version()));
    }

    private int serve() throws InterruptedException {
        check();
        PrintWriter err = spec.commandLine().getErr();
        CountDownLatch stop = new CountDownLatch(1);
        EventLog events = new EventLog(InstantSource.system());
        var manager = SystemdNotifier.of(System.getenv());
        try (var _ = new SystemdWatchdog(manager);
                var served = new StandaloneMember(() -> start(err), admin(metrics), events, stop::countDown)) {
            if (!open(served)) {
                return CommandLine.ExitCode.SOFTWARE;
            }
            StoreMember member = Objects.requireNonNull(served.member());
            err.println(StoreText.sizes(member));
            String ready = "member " + folder.name() + " serves clients on " + member.clientAddress()
                    + (metrics == null ? "" : ", metrics on " + served.url() + "/metrics");
            err.println("ready: " + ready);
            err.flush();
            ThreadPriorities.lowerCompilersSoon();
            manager.ready(ready);
            Signals.on("TERM", stop::countDown);
            Signals.on("INT", stop::countDown);
            List<String> arguments = spec.root().commandLine().getParseResult().originalArgs();
            try (var _ = HeapTrimmer.start();
                    var _ = HandoverRequestListener.open(new HandoverCoordinator(served, arguments, events, manager))) {
                stop.await();
            }
            Exception failure = served.failure();
            if (failure != null) {
                return failed(err, failure);
            }
            StoreMember last = served.member();
            if (last != null && last.member().removed().isDone()) {
                return failed(err, removedFrom(last));
            }
        } catch (IOException | RuntimeException e) {
            return failed(err, e);
        }
        return CommandLine.ExitCode.OK;
    }

    /** Opens the member, when a process before this one has closed it. False if that one goes on. */
    private static boolean open(StandaloneMember served) throws IOException {
        try (HandoverClient before = HandoverClient.of(System.getenv())) {
            if (before != null && !before.serves((_, _) -> {}, served::open)) {
                return false;
            }
            if (served.member() == null) {
                served.open();
            }
            return true;
        }
    }

    private static @Nullable AdminConfig admin(@Nullable StoreEndpoint where) {
        return where == null
                ? null
                : AdminConfig.onLoopback(SourcePosition.wholeFile("--listen-metrics"), where.address());
    }

    private String removedFrom(StoreMember member) {
        MemberStatus status = member.member().status();
        return "member " + StoreText.id(status.memberId()) + " was permanently removed from cluster "
                + StoreText.id(status.clusterId()) + ". You can delete " + folder.path()
                + ". To rejoin, run headgate store member add and start with an empty data directory.";
    }

    private StoreMember start(PrintWriter err) throws IOException {
        var start = new MemberSettings(
                folder.origin(),
                client,
                advertised == null ? client : advertised,
                peer,
                reached == null ? peer : reached,
                join,
                tls.forClients(),
                tls.betweenMembers(),
                tls.asClient(),
                joinLogin,
                limits.settings(),
                limits.progressInterval(),
                limits.requestLimits(),
                allowsAnonymous);
        try {
            return start.start(folder.path(), fatal -> {
                try {
                    failed(err, fatal);
                } finally {
                    // Also when there is no memory for words.
                    Runtime.getRuntime().halt(CommandLine.ExitCode.SOFTWARE);
                }
            });
        } catch (MemberBindException e) {
            throw e.naming("--listen-client", "--listen-peer");
        }
    }

    private static int failed(PrintWriter err, Exception failure) {
        Throwable cause = failure.getCause();
        Throwable why = failure instanceof UncheckedIOException && cause != null ? cause : failure;
        return failed(err, ErrorText.of(why));
    }

    private static int failed(PrintWriter err, String why) {
        err.println(DisplayText.text("headgate store serve: " + why));
        err.flush();
        HandoverClient.reportFailure(System.getenv(), why);
        return CommandLine.ExitCode.SOFTWARE;
    }

    private void check() {
        List<String> problems = new ArrayList<>();
        checkUrl(problems, "--listen-client", client);
        checkUrl(problems, "--listen-peer", peer);
        checkUrl(problems, "--advertise-client", advertised);
        checkUrl(problems, "--advertise-peer", reached);
        checkUrl(problems, "--join", join);
        if (join != null && folder.cluster() != null) {
            problems.add(
                    "--join and --cluster cannot be used together. Use --cluster for a new cluster, and --join for a"
                            + " member that was added to an existing one.");
        }
        folder.problems(problems, peer, join != null);
        problems.addAll(limits.problems());
        if (problems.isEmpty()) {
            problems.addAll(tls.problems("https".equals(client.getScheme()), "https".equals(peer.getScheme())));
            checkLoopback(
                    problems, "--listen-client", client, "--cert and --key, and --client-ca to authenticate clients");
            checkLoopback(problems, "--listen-peer", peer, "--peer-cert, --peer-key and --peer-ca");
            if (!allowsAnonymous && AnonymousAccess.trustsPublicCas(peer, tls.betweenMembers())) {
                problems.add(
                        "--peer-ca: system would admit any holder of a public certificate as a member. Name the file"
                                + " of your own CA. " + AnonymousAccess.HOW_TO_ALLOW);
            }
            StoreEndpoint wanted = metrics;
            if (wanted != null && !MemberValues.isLoopback(wanted.host())) {
                problems.add("--listen-metrics: " + wanted
                        + " is not a loopback address. The metrics listener has no authentication; use an"
                        + " address such as 127.0.0.1:2381.");
            }
        }
        if (!problems.isEmpty()) {
            throw new ParameterException(spec.commandLine(), String.join("\n", problems));
        }
    }

    private static void checkUrl(List<String> problems, String option, @Nullable URI url) {
        if (url != null && !MemberValues.isUrl(url)) {
            problems.add(option + ": " + url + " (expected: http://HOST:PORT or https://HOST:PORT)");
        }
    }

    private static void checkLoopback(List<String> problems, String option, URI url, String files) {
        if ("http".equals(url.getScheme()) && !MemberValues.isLoopback(url.getHost())) {
            problems.add(option + ": " + url
                    + " would accept remote connections in plain text. Use a loopback address, or https:// with "
                    + files + ".");
        }
    }
}
