package io.headgate.demo;

import io.headgate.cli.CommandError;
import io.headgate.cli.DurationConverter;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.demo.LoopbackHttpServer.Request;
import io.headgate.demo.LoopbackHttpServer.Response;
import io.headgate.process.Signals;
import io.headgate.process.TemporaryDirectory;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code headgate demo}: runs two sites with two backends and one node each, a witness and clients, then kills and
 * restarts parts of them by a script while showing live metrics. The nodes are separate {@code headgate run} processes;
 * only the backends and clients run in the demo's process.
 */
@Command(
        name = "demo",
        description = "Run two sites and a witness on this machine under load, and watch a site fail and recover.",
        subcommands = {DemoDeliveryCommand.class, DemoDrillCommand.class},
        mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer> {
    private static final IntRange PORTS = new IntRange(0, 65_535);
    /** With fewer, a short step would not show who carries what. */
    private static final IntRange RATES = new IntRange(50, 5_000);
    /** In the shortest, a node has the time to start again. */
    private static final DurationBounds DURATIONS = new DurationBounds(Duration.ofSeconds(15), Duration.ofHours(1));
    /**
     * Backends' ports are below those that systems give to clients: such a client might take the port of a dead
     * backend.
     */
    static final IntRange BACKEND_PORTS = new IntRange(9_001, 9_999);

    private static final Pattern CONTROL = Pattern.compile("/(?<part>[a-z]+(-[0-9])?)/(?<order>start|stop)");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long to run, 15s..1h (default: 30s). A busy machine may need up to 150s more.")
    private Duration duration = Duration.ofSeconds(30);

    @Option(names = "--rate", paramLabel = "N", description = "Requests per second, 50..5000 (default: 200).")
    private int rate = 200;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "The proxy's port, 0 for any free one (default: 8080, or a free port if that is taken).")
    private @Nullable Integer port;

    @Option(
            names = "--no-script",
            description = "Run no scripted failures; stop and start backends and nodes yourself.")
    private boolean noScript;

    private final BlockingQueue<DemoRequest> orders = new LinkedBlockingQueue<>();
    private final List<DemoBackend> backends = new ArrayList<>();
    private final List<DemoNode> nodes = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        String misuse = misuse();
        if (!misuse.isEmpty()) {
            spec.commandLine().getErr().println(misuse);
            return CommandLine.ExitCode.USAGE;
        }
        boolean terminal = isTerminal();
        PrintWriter out = spec.commandLine().getOut();
        try (DemoScreen screen = terminal ? new DemoScreen.Live(out) : new DemoScreen.Lines(out)) {
            return play(screen, terminal) ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
        } catch (IOException e) {
            return CommandError.say(spec, "demo: " + e.getMessage());
        } finally {
            backends.forEach(DemoBackend::stop);
        }
    }

    @SuppressWarnings("SystemConsoleNull") // never null in JDK 22 to 24; since JDK 25 again null without a terminal
    private static boolean isTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    private String misuse() {
        if (!DURATIONS.contains(duration)) {
            return "--duration: " + DurationBounds.format(duration) + " (expected: " + DURATIONS + ")";
        }
        if (!RATES.contains(rate)) {
            return "--rate: " + rate + " (expected: " + RATES + ")";
        }
        Integer wanted = port;
        return wanted != null && !PORTS.contains(wanted) ? "--port: " + wanted + " (expected: " + PORTS + ")" : "";
    }

    private boolean play(DemoScreen screen, boolean terminal) throws IOException, InterruptedException {
        DemoSites sites = DemoSites.find(port, /* hasLayer4= */ true);
        startBackends();
        try (var folder = TemporaryDirectory.create("headgate-demo-")) {
            nodes.addAll(sites.write(folder.path(), sites.front(backends)));
            Files.writeString(folder.path().resolve("hello.yaml"), DemoSites.CHANGE);
            boolean asPromised = false;
            try (var started = new DemoNodes(nodes)) {
                asPromised = play(screen, terminal, sites, started, folder.path());
            } finally {
                if (!asPromised) {
                    folder.keep();
                    screen.say("The nodes' logs are in " + folder.path() + "/*.log");
                }
            }
            return asPromised;
        }
    }

    private boolean play(DemoScreen screen, boolean terminal, DemoSites sites, DemoNodes started, Path folder)
            throws IOException, InterruptedException {
        screen.say("Starting three nodes that share one configuration: the sites east and west, and a witness.");
        Signals.on("INT", () -> orders.add(new DemoRequest.Stop()));
        Signals.on("TERM", () -> orders.add(new DemoRequest.Stop()));
        BooleanSupplier isStopped = () -> orders.peek() instanceof DemoRequest.Stop;
        started.begin(folder.resolve("front.yaml"), sites.endpoints(), isStopped, screen::say);
        started.awaitServing(isStopped);
        try (var control = LoopbackHttpServer.start("demo-control", /* port= */ 0, this::control);
                var _ = terminal ? TerminalKeys.listen(this::key) : null) {
            greet(screen, sites, folder, control.port(), terminal);
            try (var load = new DemoLoad(
                    List.of(resolver(sites, StubResolver.Network.EAST), resolver(sites, StubResolver.Network.WEST)),
                    sites.web(),
                    sites.hasLayer4() ? sites.layer4() : null,
                    rate)) {
                Path change = folder.resolve("hello.yaml");
                Runnable changing = () -> Thread.ofVirtual()
                        .start(() -> DemoNodes.apply(change, "--wait", "0s", "--endpoints", sites.endpoints())
                                .said()
                                .forEach(this::say));
                List<DemoStep> script = noScript ? List.of() : DemoStep.SCRIPT;
                return new DemoRunner(screen, changing, load, backends, nodes, script, orders).play(duration);
            }
        }
    }

    private StubResolver resolver(DemoSites sites, StubResolver.Network network) {
        var east = new InetSocketAddress(DemoSites.EAST, sites.dns());
        var west = new InetSocketAddress(DemoSites.WEST, sites.dns());
        return new StubResolver(
                network,
                network == StubResolver.Network.EAST ? List.of(east, west) : List.of(west, east),
                DemoSites.NAME,
                to -> say("DNS now sends clients of " + network.site() + " to "
                        + (to.equals(east.getAddress()) ? "east" : "west")));
    }

    private void greet(DemoScreen screen, DemoSites sites, Path folder, int controlPort, boolean keys) {
        screen.say("");
        screen.say(rate + " requests/s over " + DemoLoad.CONNECTIONS + " connections for "
                + DurationBounds.format(duration) + ", half from each site's clients.");
        screen.say(
                "  request  curl http://" + DemoSites.EAST + ":" + sites.web() + "/    (west: " + DemoSites.WEST + ")");
        screen.say("  resolve  dig @" + DemoSites.EAST + " -p " + sites.dns() + " " + DemoSites.NAME + " +subnet="
                + StubResolver.Network.WEST.cidr());
        screen.say("  change   headgate apply --endpoints " + sites.endpoints() + " " + folder.resolve("front.yaml"));
        String admin = DemoSites.WEST + ":" + sites.admin();
        screen.say("  console  http://" + admin + "/console/    (token: " + sites.token() + ")");
        screen.say("  inspect  HEADGATE_TOKEN=" + sites.token() + " headgate status --admin " + admin);
        screen.say("  break    curl -X POST http://127.0.0.1:" + controlPort + "/east/stop    (or start, or east-1"
                + (keys ? "; or press 1..7 here, q to quit)" : ")"));
        screen.say("");
    }

    // Ports.

    private void startBackends() throws IOException {
        int next = BACKEND_PORTS.min();
        for (String site : List.of("east", "west")) {
            for (int i = 1; i <= 2; i++) {
                DemoBackend backend = startOnFreePort(site + "-" + i, site, next);
                backends.add(backend);
                next = backend.port() + 1;
            }
        }
    }

    private static DemoBackend startOnFreePort(String name, String site, int firstPort) throws IOException {
        for (int candidate = firstPort; BACKEND_PORTS.contains(candidate); candidate++) {
            var backend = new DemoBackend(name, site, candidate);
            try {
                backend.start();
                return backend;
            } catch (IOException _) {
                // Taken: the next one.
            }
        }
        throw new IOException("no free port for " + name + " (expected: one in " + BACKEND_PORTS + ")");
    }

    // Orders from elsewhere.

    private void say(String line) {
        orders.add(new DemoRequest.Say(line));
    }

    private void key(int key) {
        List<DemoPart> parts = DemoPart.all(backends, nodes);
        if (key == 'q') {
            orders.add(new DemoRequest.Stop());
        } else if (key >= '1' && key < '1' + parts.size()) {
            orders.add(new DemoRequest.Toggle(parts.get(key - '1')));
        }
    }

    private Response control(Request request) {
        var path = CONTROL.matcher(request.path());
        if (!path.matches()) {
            return new Response(404, "expected: POST /PART/stop or /PART/start\n");
        }
        if (!request.method().equals("POST")) {
            return new Response(405, request.method() + " (expected: POST)\n");
        }
        for (DemoPart part : DemoPart.all(backends, nodes)) {
            if (part.name().equals(path.group("part"))) {
                boolean up = path.group("order").equals("start");
                if (part.running() != up) {
                    orders.add(new DemoRequest.Toggle(part));
                }
                return new Response(200, part.name() + (up ? " is starting\n" : " is stopping\n"));
            }
        }
        return new Response(404, path.group("part") + " (expected: a backend or a node)\n");
    }
}
