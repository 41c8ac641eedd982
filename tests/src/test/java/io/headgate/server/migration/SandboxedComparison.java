package io.headgate.server.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.server.Main;
import io.headgate.server.migration.ImportComparison.Authentication;
import io.headgate.server.migration.ImportComparison.Result;
import io.headgate.server.migration.ImportComparison.Verdict;
import io.headgate.testkit.Await;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The first process of the sandbox, which runs one comparison. When it exits, the kernel ends both servers. */
final class SandboxedComparison {
    /** The file in the work directory that receives the verdict and, from its second line, the details. */
    static final String RESULT = "result.txt";

    private static final Path WORK = Path.of("/run/comparison");
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final int CONCURRENT_PROBES = 4;
    private static final Set<String> NOT_CONFIGURATION =
            Set.of("SOURCE", "ENV", "PATHS", "SEQUENCE", "CREDENTIALS", "UNHEALTHY", "DOWN", "headgate.yaml");

    private final Path directory;
    private final SourceServer server;
    private final Path installed;
    private final BackendNetwork network = new BackendNetwork();
    private final Queue<BackendRequest> recorded = new ConcurrentLinkedQueue<>();
    /** The number of health checks that each unhealthy endpoint has received. */
    private final Map<String, AtomicInteger> failedChecks = new HashMap<>();

    private SandboxedComparison(Path directory) {
        this.directory = directory;
        this.server = SourceServer.of(directory).orElseThrow();
        this.installed = server.mainFile().resolveSibling("");
    }

    /** Arguments: the case's directory, the number of requests, and an {@link Authentication}. */
    public static void main(String[] arguments) {
        if (ProcessHandle.current().pid() != 1 || !Files.isDirectory(WORK)) {
            throw new IllegalStateException("This program overwrites system files. Use ImportComparison to start it.");
        }
        try {
            Result result = new SandboxedComparison(Path.of(arguments[0]))
                    .run(Integer.parseInt(arguments[1]), Authentication.valueOf(arguments[2]));
            Files.writeString(WORK.resolve(RESULT), result.verdict() + "\n" + result.details());
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.out);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    /** Returns the environment variables of a case. */
    static Map<String, String> environment(Path directory) throws IOException {
        Map<String, String> variables = new HashMap<>();
        for (String line : optionalLines(directory.resolve("ENV"))) {
            variables.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
        return variables;
    }

    private static List<String> optionalLines(Path file) throws IOException {
        return Files.exists(file)
                ? Files.readAllLines(file).stream()
                        .filter(line -> !line.isBlank())
                        .toList()
                : List.of();
    }

    private Result run(int requests, Authentication authentication) throws Exception {
        SourceText source = copyConfiguration(authentication);
        Set<String> names = new LinkedHashSet<>(source.hostNames());
        source.endpoints().forEach(endpoint -> names.add(endpoint.replaceFirst(":\\d+$", "")));
        var fixtures = new SiteFixtures(names);
        for (String account : source.after("user|group")) {
            fixtures.account(account);
        }
        server.install(source, fixtures);

        Output translation = translate();
        Files.writeString(WORK.resolve("imported.yaml"), translation.out());
        Files.writeString(WORK.resolve("import.log"), translation.err());
        if (translation.out().isBlank()) {
            return new Result(Verdict.DIFFERENT, "the importer wrote nothing\n" + translation.err());
        }
        var imported = new ImportedConfig(translation.out());
        var generator = new ProbeGenerator(
                source,
                imported,
                optionalLines(directory.resolve("PATHS")),
                optionalLines(directory.resolve("CREDENTIALS")));
        createFiles(imported, fixtures);
        if (generator.usesClientCertificates()) {
            ProbeCertificate.createAll();
        }
        fixtures.fillDocumentRoots(generator.paths());
        startBackends(source, imported);

        Set<Integer> backendPorts = ProbeListener.openPorts();
        Path log = WORK.resolve("original.log");
        Process original = new ProcessBuilder(server.command())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (!awaitStart(original, log, backendPorts)) {
            return new Result(Verdict.BROKEN, server.name() + " did not start\n" + Files.readString(log));
        }
        List<ProbeListener> listeners = listeners(imported, backendPorts);
        List<ImportProbe> probes = isSequence()
                ? optionalLines(directory.resolve("SEQUENCE")).stream()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> ImportProbe.parse(listeners.getFirst(), line))
                        .toList()
                : generator.probes(listeners, requests);
        List<ProbeClient.Response> responses = send(probes);
        boolean mirrors = !source.find("(?m)^\\s*mirror /").isEmpty();
        if (mirrors) {
            // A copy may arrive after the response. On this signal, nginx finishes its copies and exits.
            new ProcessBuilder("sh", "-c", "kill -QUIT " + original.pid())
                    .start()
                    .waitFor();
            Await.until("the original to finish its copies", () -> !original.isAlive());
        }
        List<ProbeOutcome> before = outcomes(responses);
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Await.until("the original to exit", () -> ProbeListener.openPorts().equals(backendPorts));

        String problems = startHeadgate(ImportedConfig.withLocalIssuer(translation.out()));
        if (!problems.isEmpty()) {
            return new Result(Verdict.DIFFERENT, "Headgate did not start\n" + problems);
        }
        awaitCertificates(imported.managedNames(), generator.usesClientCertificates());
        responses = send(probes);
        if (mirrors) {
            int expected = before.stream()
                    .mapToInt(outcome -> outcome.forwarded().size())
                    .sum();
            try {
                Await.until("Headgate's copies", () -> recorded.size() >= expected);
            } catch (AssertionError _) {
                // The report names the requests that are missing.
            }
        }
        return judge(imported, translation.err(), probes, before, outcomes(responses));
    }

    private boolean isSequence() {
        return Files.exists(directory.resolve("SEQUENCE"));
    }

    /** Headgate is ready before its local CA has issued the certificates. */
    private static void awaitCertificates(List<ImportProbe> names, boolean presentsCertificate) throws Exception {
        ProbeCertificate certificate = presentsCertificate ? ProbeCertificate.ALICE : ProbeCertificate.NONE;
        var client = new ProbeClient(List.of(certificate));
        for (ImportProbe name : names) {
            Await.until(
                    START_TIMEOUT,
                    () -> "a certificate for " + name.host(),
                    () -> client.completesHandshake(name.presenting(certificate)));
        }
    }

    private SourceText copyConfiguration(Authentication authentication) throws IOException {
        var all = new StringBuilder();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                Path name = directory.relativize(file);
                if (NOT_CONFIGURATION.contains(name.toString())) {
                    continue;
                }
                Path copy = name.startsWith("root")
                        ? Path.of("/").resolve(directory.resolve("root").relativize(file))
                        : installed.resolve(name);
                String text = Files.readString(file, ISO_8859_1);
                text = authentication == Authentication.REMOVED ? server.withoutAuthentication(text) : text;
                Files.createDirectories(copy.resolveSibling(""));
                Files.writeString(copy, text, ISO_8859_1);
                if (text.startsWith("#!")) {
                    copy.toFile().setExecutable(true, /* ownerOnly= */ false);
                }
                all.append(text).append('\n');
            }
        }
        return SourceText.of(all.toString(), environment(directory));
    }

    private record Output(int exitCode, String out, String err) {}

    private Output translate() throws IOException {
        Path given = directory.resolve("headgate.yaml");
        return Files.exists(given)
                ? new Output(0, Files.readString(given), "")
                : headgate("import", server.name(), server.mainFile().toString());
    }

    private static Output headgate(String... arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        int exitCode = Main.commandLine(arguments)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new Output(exitCode, out.toString(), err.toString());
    }

    /** Creates what only the imported configuration names, such as placeholders for certificates. */
    private void createFiles(ImportedConfig imported, SiteFixtures fixtures) throws IOException {
        for (String file : imported.strings("listeners", "certificates")) {
            fixtures.certificate(installed.resolve(file));
        }
        for (String root : imported.strings("hosts", "root")) {
            fixtures.documentRoot(installed.resolve(root));
        }
        for (ProbeListener listener : imported.listeners()) {
            if (listener.isUnix()) {
                fixtures.parentOf(Path.of(listener.bind().substring("unix:".length())));
            }
        }
    }

    private void startBackends(SourceText source, ImportedConfig imported) throws IOException {
        var certificate = SiteFixtures.CERTIFICATE.toFile();
        SslContext tls = SslContextBuilder.forServer(certificate, certificate)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        "http/1.1",
                        "h2"))
                .build();
        var healthy = new EchoBackend.Health(200, String.join("\n", source.after("r?string|health_body")) + "\n");
        optionalLines(directory.resolve("UNHEALTHY"))
                .forEach(endpoint -> failedChecks.put(endpoint, new AtomicInteger()));
        Set<String> endpoints = new LinkedHashSet<>(source.endpoints());
        endpoints.addAll(imported.endpoints());
        List<String> down = optionalLines(directory.resolve("DOWN")).stream()
                .map(network::resolve)
                .toList();
        endpoints.removeIf(endpoint -> down.contains(network.resolve(endpoint)));
        network.start(
                endpoints,
                imported.listeners(),
                endpoint -> new EchoBackend(endpoint, tls, () -> check(endpoint, healthy), recorded::add));
    }

    private EchoBackend.Health check(String endpoint, EchoBackend.Health healthy) {
        AtomicInteger failures = failedChecks.get(endpoint);
        if (failures == null) {
            return healthy;
        }
        failures.incrementAndGet();
        return new EchoBackend.Health(503, "");
    }

    /** Returns false if the original exits instead. */
    private boolean awaitStart(Process original, Path log, Set<Integer> backendPorts) throws Exception {
        Await.until(
                START_TIMEOUT,
                () -> server.name() + " to start; see " + log.getFileName(),
                () -> !original.isAlive()
                        || (server.isReady(Files.readString(log, ISO_8859_1)) && isAccepting(backendPorts)));
        if (ProbeListener.openPorts().equals(backendPorts)) {
            return false;
        }
        // A server starts the second check of an endpoint only after it has acted on the first.
        Await.until(
                START_TIMEOUT,
                () -> "two health checks of each unhealthy endpoint: " + failedChecks,
                () -> failedChecks.values().stream().allMatch(failures -> failures.get() >= 2));
        return true;
    }

    /** Waits for the original to close an empty connection. It binds all its listeners before it accepts one. */
    private static boolean isAccepting(Set<Integer> backendPorts) throws IOException {
        for (InetSocketAddress address : ProbeListener.openAddresses()) {
            if (!backendPorts.contains(address.getPort())) {
                try (SocketChannel connection = SocketChannel.open(address)) {
                    connection.shutdownOutput().read(ByteBuffer.allocate(1));
                    return true;
                } catch (IOException _) {
                    // A reset comes from a listener that rejects the connection, or from one that has closed.
                    return ProbeListener.openAddresses().contains(address);
                }
            }
        }
        return false;
    }

    /** Returns the imported listeners, and one for each further port on which the original listens. */
    private static List<ProbeListener> listeners(ImportedConfig imported, Set<Integer> backendPorts)
            throws IOException {
        List<ProbeListener> listeners = new ArrayList<>(imported.listeners());
        for (int port : ProbeListener.openPorts()) {
            if (!backendPorts.contains(port) && listeners.stream().noneMatch(listener -> listener.port() == port)) {
                listeners.add(new ProbeListener(
                        ":" + port, /* tls= */ port % 1000 == 443, /* relays= */ true, /* proxyPeer= */ ""));
            }
        }
        return listeners;
    }

    /** Runs Headgate in this process, and returns the problems that prevent that. */
    private String startHeadgate(String yaml) throws Exception {
        String file =
                Files.writeString(installed.resolve("headgate.yaml"), yaml).toString();
        Output check = headgate("check", file);
        if (check.exitCode() != 0) {
            return check.out() + check.err();
        }
        String[] run = {"run", file, "--workers", "1", "--data", "/run/headgate-data"};
        Thread node = Thread.ofPlatform().start(() -> Main.commandLine(run).execute(run));
        Path log = WORK.resolve("headgate.log");
        Await.until(
                START_TIMEOUT,
                () -> "Headgate to start",
                () -> !node.isAlive() || Files.readString(log).contains(" ready"));
        return node.isAlive() ? "" : Files.readString(log);
    }

    private List<ProbeClient.Response> send(List<ImportProbe> probes) throws IOException, GeneralSecurityException {
        recorded.clear();
        var client = new ProbeClient(
                probes.stream().map(ImportProbe::certificate).distinct().toList());
        return IntStream.range(0, probes.size())
                .boxed()
                .gather(Gatherers.mapConcurrent(
                        isSequence() ? 1 : CONCURRENT_PROBES, id -> client.send(probes.get(id), id)))
                .toList();
    }

    /** Pairs each response with the requests that the backends have recorded for its probe. */
    private List<ProbeOutcome> outcomes(List<ProbeClient.Response> responses) {
        Map<String, List<BackendRequest>> byId = recorded.stream()
                .collect(Collectors.groupingBy(request -> request.headers().getOrDefault(EchoBackend.ID_HEADER, "")));
        return IntStream.range(0, responses.size())
                .mapToObj(id -> new ProbeOutcome(responses.get(id), byId.getOrDefault(String.valueOf(id), List.of())))
                .toList();
    }

    private Result judge(
            ImportedConfig imported,
            String importLog,
            List<ImportProbe> probes,
            List<ProbeOutcome> before,
            List<ProbeOutcome> after)
            throws IOException {
        var report = new DifferenceReport(
                new DeliberateDifferences(server, imported.balancedGroups(), imported.strings("pools", "cookie")));
        for (int i = 0; i < probes.size(); i++) {
            report.compare(probes.get(i), before.get(i), after.get(i));
        }
        Files.writeString(WORK.resolve("differences.txt"), report.text(Integer.MAX_VALUE, 10));
        String unsupported = findings(importLog, "unsupported|denied");
        Verdict verdict =
                report.isEmpty() ? Verdict.SAME : unsupported.isEmpty() ? Verdict.DIFFERENT : Verdict.REPORTED;
        String explanations = unsupported + findings(importLog, "differs");
        return new Result(verdict, report.text(8, 1) + (report.isEmpty() ? "" : explanations));
    }

    private static String findings(String importLog, String verdicts) {
        return importLog
                .lines()
                .filter(line -> line.matches("\\S+:\\d+: (" + verdicts + "): .*"))
                .map(line -> "  " + line + "\n")
                .collect(Collectors.joining());
    }
}
