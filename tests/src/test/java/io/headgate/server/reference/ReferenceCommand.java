package io.headgate.server.reference;

import io.headgate.server.testing.QuickJava;
import io.headgate.server.torture.StorePrograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code tests/reference}: runs the deployment of docs/guides/multi-site.md under faults.
 *
 * <p>This process only prepares a directory and starts {@link ReferenceRun} in new network, mount and process
 * namespaces. The example's addresses, ports and paths are therefore used unchanged, several copies can run at once,
 * and the kernel removes all processes and links however this process exits.
 */
@Command(
        name = "tests/reference",
        sortOptions = false,
        usageHelpWidth = 120,
        description = "Run two sites and a witness in network namespaces, inject faults, and check a client's log.",
        footer = {
            "",
            "Faults (SITE is east, west or witness; append @SECONDS for a duration other than the default):",
            "  cut:SITE            drop all packets to and from the site",
            "  split:SITE          the same, but clients still reach it",
            "  link:SITE:SITE      drop the packets between two sites",
            "  one-way:FROM:TO     drop them in one direction",
            "  kill:SITE           kill the site's node, then restart it",
            "  pause:SITE          suspend the site's node, then resume it",
            "  clock:SITE:DAYS     set the wall clock of the site's node off by +DAYS or -DAYS, then correct it",
            "  clone:SITE          run a copy of the site's node at another address, then stop it",
            "  restore:SITE        restore the site's node and member from an earlier snapshot, then rejoin",
            "  failover, failback  planned moves to west and to east",
            "  disaster:HOW        lose the writer's site by cut, split or power; drill disaster; it returns; rejoin",
            "",
            "Incidents: slow-endpoint, wrong-jwks, customer-at-limit, expired-intermediate,"
                    + " bad-change, subscriber-down",
            "",
            "Exit codes: 0 passed, 1 failed, 2 bad usage or a missing requirement."
        })
public final class ReferenceCommand implements Callable<Integer> {
    /** The required programs, as {@code tools/counterparts} names them. */
    static final List<String> PROGRAMS = List.of(
            "ip",
            "nft",
            "curl",
            "faketime",
            "openssl",
            "unbound",
            "pg_ctlcluster",
            "/usr/lib/python3/dist-packages/psycopg2");

    private static final Path ROOT = Path.of(System.getProperty("headgate.launcher", "../headgate"))
            .toAbsolutePath()
            .resolveSibling(".")
            .normalize();
    static final Path EXAMPLE = ROOT.resolve("docs/examples/multi-site");
    private static final String PATH = System.getenv("PATH") + ":/usr/sbin:/sbin";

    @Option(names = "--seed", paramLabel = "N", description = "Seed of the faults or incidents (default: a new one).")
    private long seed = new Random().nextInt(1_000_000);

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "Approximate duration of the faults (default: 10). Five or more include a disaster.")
    private int minutes = 10;

    @Option(names = "--faults", paramLabel = "FAULT", split = ",", description = "Inject these faults instead.")
    private List<String> given = new ArrayList<>();

    @Option(
            names = "--rollouts",
            paramLabel = "CHANGE",
            arity = "0..*",
            split = ",",
            description = "Instead of faults, roll out these harmful or harmless changes under load (default: all).")
    private @Nullable List<String> rollouts;

    @Option(
            names = "--incidents",
            paramLabel = "INCIDENT",
            arity = "0..*",
            split = ",",
            description = "Instead of faults, plant these incidents (default: all),"
                    + " and check that the console leads to each cause.")
    private @Nullable List<String> incidents;

    @Option(
            names = "--on-call",
            paramLabel = "INCIDENT",
            arity = "0..*",
            split = ",",
            description = "Plant these incidents (default: two or three by --seed)"
                    + " without naming them, print the console's address and token, and keep running until Ctrl-C.")
    private @Nullable List<String> onCall;

    @Option(names = "--capacity", description = "Instead of faults, move the load of autoscaled pools to another site.")
    private boolean capacity;

    @Option(names = "--dnssec", description = "Sign the zone, and let the clients' resolver validate every answer.")
    private boolean dnssec;

    @Option(names = "--without-agents", description = "Run PostgreSQL without fencing agents.")
    private boolean withoutAgents;

    @Option(names = "--keep", description = "Inject only --faults, then keep the deployment running until Ctrl-C.")
    private boolean keep;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    boolean help;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new ReferenceCommand()).execute(arguments));
    }

    static boolean canCreateNamespaces() {
        try {
            StorePrograms.run("unshare", "--mount", "--net", "--pid", "--fork", "true");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> names;
        try {
            names = steps().stream().map(Object::toString).toList();
            checkRequirements();
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        if (onCall != null && onCall.isEmpty()) {
            System.out.println("seed " + seed);
        } else if (given.isEmpty() && !keep && rollouts == null && !capacity && !hasIncidents()) {
            System.out.println("seed " + seed + ": --faults " + String.join(",", names));
        }
        Path logs = Files.createTempDirectory(Files.createDirectories(ROOT.resolve("tests/target/reference")), "");
        System.out.println("logs: " + logs);
        return run(logs, names);
    }

    private boolean hasIncidents() {
        return incidents != null || onCall != null;
    }

    /** Returns the faults, the changes or the incidents of this run. */
    private List<?> steps() {
        if (Stream.of(!given.isEmpty(), rollouts != null, incidents != null, onCall != null, capacity)
                        .filter(isGiven -> isGiven)
                        .count()
                > 1) {
            throw new IllegalArgumentException(
                    "--faults, --rollouts, --incidents, --on-call and --capacity cannot be combined");
        }
        if (onCall != null) {
            return onCall.isEmpty() ? PlantedIncident.random(seed) : PlantedIncident.parse(onCall);
        }
        if (incidents != null) {
            return PlantedIncident.parse(incidents);
        }
        if (rollouts != null) {
            return WebsiteChange.parse(rollouts);
        }
        return keep || capacity || !given.isEmpty()
                ? SiteFaultSchedule.parse(given)
                : SiteFaultSchedule.generate(seed, minutes, !withoutAgents);
    }

    private static void checkRequirements() {
        if (!canCreateNamespaces()) {
            throw new IllegalStateException("Cannot create network namespaces. Run this as root on Linux.");
        }
        List<String> missing = PROGRAMS.stream()
                .filter(program -> Stream.of(PATH.split(":", -1))
                        .noneMatch(directory -> Files.exists(Path.of(directory).resolve(program))))
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException(
                    "Programs are missing. Run: tools/counterparts install " + String.join(" ", missing));
        }
    }

    private int run(Path logs, List<String> steps) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("headgate-reference");
        populate(directory);
        var command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL"));
        command.addAll(List.of("unshare", "--mount", "--net", "--ipc", "--pid", "--mount-proc", "--kill-child"));
        command.addAll(environment(directory));
        command.addAll(List.of(directory + "/bin/init", directory.toString()));
        command.addAll(List.of(System.getProperty("java.home") + "/bin/java", "@" + directory + "/java-options"));
        command.addAll(List.of(
                "-Dagents=" + !withoutAgents,
                "-Dkeep=" + (keep || onCall != null),
                "-Drollouts=" + (rollouts != null)));
        command.add("-Dincidents=" + hasIncidents());
        command.add("-Ddnssec=" + dnssec);
        command.add("-Dcapacity=" + capacity);
        command.add("-Doncall=" + (onCall != null));
        if (onCall != null || (keep && incidents != null)) {
            command.add("-Dconsole=" + exposeConsole(directory));
        }
        command.add(ReferenceRun.class.getName());
        command.add(logs.toString());
        command.addAll(steps);
        Process namespaces =
                new ProcessBuilder(command).redirectErrorStream(true).start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> remove(namespaces, directory, logs)));
        try (BufferedReader output = namespaces.inputReader();
                var copy = new PrintWriter(Files.newBufferedWriter(logs.resolve("run.log")), /* autoFlush= */ true)) {
            script(
                    directory.resolve("enter"),
                    "nsenter -t %1$d -m -n -i --pid=/proc/%1$d/ns/pid_for_children %2$s \"${@:-bash}\""
                            .formatted(namespaces.pid(), quoted(environment(directory))));
            output.lines().forEach(line -> {
                System.out.println(line);
                copy.println(line);
            });
            return namespaces.waitFor();
        } finally {
            remove(namespaces, directory, logs);
        }
    }

    /** Relays a free loopback port of this machine to the console, until this process exits. Returns the port. */
    private static String exposeConsole(Path directory) throws IOException {
        Process relay = new ProcessBuilder(
                        "setpriv", "--pdeathsig", "KILL", directory + "/bin/relay", "0", directory + "/console.sock")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return Objects.requireNonNull(relay.inputReader().readLine(), "the relay's port");
    }

    private void populate(Path directory) throws IOException {
        // PostgreSQL's user has to reach the copies of a rehearsal.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
        Path scripts = ROOT.resolve("tests/src/test/resources/io/headgate/server/reference");
        StorePrograms.run("cp", "-R", scripts.toString(), directory + "/bin");
        StorePrograms.run("cp", "-R", EXAMPLE.toString(), directory + "/office");
        if (dnssec) {
            Path shop = directory.resolve("office/shop.yaml");
            Files.writeString(shop, ReferenceSigning.configuration(Files.readString(shop)));
        }
        if (withoutAgents) {
            Path plan = directory.resolve("office/plan.yaml");
            Files.writeString(plan, Files.readString(plan).replaceFirst(" *guard: .*\n", ""));
        }
        // Performance data is named after the process id, which two copies can share.
        Path options = Files.writeString(
                directory.resolve("java-options"),
                Files.readString(ROOT.resolve("release/java-options"))
                        + "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -XX:-BytecodeVerificationRemote\n"
                        + "\"-Djava.io.tmpdir=%1$s\" \"-Duser.home=%1$s\" -cp \"%2$s\"\n"
                                .formatted(directory, System.getProperty("java.class.path")));
        script(directory.resolve("bin/headgate"), quoted(QuickJava.headgate(List.of("@" + options))) + " \"$@\"");
    }

    /** Returns the prefix of a command that runs with the operator's settings and none of the caller's. */
    private static List<String> environment(Path directory) {
        String office = directory + "/office";
        return List.of(
                "env",
                "-i",
                "-C",
                office,
                "OFFICE=" + office,
                "HOME=" + directory,
                "PATH=" + directory + "/bin:" + PATH,
                "TERM=" + System.getenv().getOrDefault("TERM", "dumb"),
                "LC_ALL=C.UTF-8",
                "TZ=UTC",
                "XDG_RUNTIME_DIR=/run",
                "XDG_STATE_HOME=/var/lib/postgresql/state");
    }

    private static String quoted(List<String> words) {
        return words.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private static void script(Path file, String command) throws IOException {
        Files.writeString(file, "#!/bin/sh\nexec " + command + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private static synchronized void remove(Process namespaces, Path directory, Path logs) {
        while (namespaces.isAlive()) {
            // Once process 1 has exited, so have all others, and nothing writes to the directory.
            namespaces.children().forEach(ProcessHandle::destroy);
            namespaces
                    .onExit()
                    .completeOnTimeout(namespaces, 1, TimeUnit.SECONDS)
                    .join();
        }
        try {
            for (String site : ReferenceDeployment.SITES) {
                Path log = directory.resolve("postgresql/" + site + ".log");
                if (Files.exists(log)) {
                    Files.move(log, logs.resolve(site + "-postgres.log"));
                }
            }
            StorePrograms.run("rm", "-rf", directory.toString());
        } catch (IOException e) {
            System.err.println("cannot remove " + directory + ": " + e.getMessage());
        }
    }
}
