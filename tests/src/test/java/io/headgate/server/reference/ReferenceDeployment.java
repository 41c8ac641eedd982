package io.headgate.server.reference;

import io.headgate.failover.postgres.PostgresPair;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.torture.StorePrograms;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The processes of the reference deployment, started with the guide's commands. This class runs at the office, in the
 * copy of the example, and reaches the other machines through the script {@code on}. Confined to one thread.
 */
final class ReferenceDeployment {
    static final List<String> SITES = List.of("east", "west");

    static final String SECRETS = """
        (umask 077
         echo "whsec_$(openssl rand -base64 32)" > billing.secret
         openssl rand -hex 16 > postgres.password
         openssl rand -hex 16 > shop.password)
        """;
    static final String GUARD = "headgate drill guard /var/lib/postgresql/east orders east --lease 15s --user postgres";

    private static final Pattern JOIN = Pattern.compile("headgate cluster join \\S+ hg1-\\S+");

    /** The limit of every wait. It only catches hangs. */
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);

    private final Path logs;
    private final boolean hasAgents;

    /** The library that offsets the nodes' clocks; empty if they use the true time. */
    private String fakeTimeLibrary = "";

    /** The processes that should be running, by the name of their log. */
    private final Map<String, Process> services = new HashMap<>();

    ReferenceDeployment(Path logs, boolean hasAgents) {
        this.logs = logs;
        this.hasAgents = hasAgents;
    }

    static String other(String site) {
        return site.equals("east") ? "west" : "east";
    }

    static String nodeAddress(String site) {
        return "10." + SiteFault.SITES.indexOf(site) + ".1.5";
    }

    static String cloneAddress(String site) {
        return "10." + SiteFault.SITES.indexOf(site) + ".1.6";
    }

    static String databaseAddress(String site) {
        return "10." + SITES.indexOf(site) + ".1.20";
    }

    static String node(String site) {
        return site.equals("witness") ? site : site + "-1";
    }

    static void progress(String text) {
        System.out.printf("%tT %s%n", LocalTime.now(ZoneOffset.UTC), text);
    }

    /** Lets {@link #setClock} change the clocks of the nodes that start from now on. */
    void useFakeClocks() throws IOException {
        // The faketime program would stay as the parent, and not pass on signals.
        fakeTimeLibrary = output("faketime -m now printenv LD_PRELOAD").strip();
        for (String site : SiteFault.SITES) {
            setClock(site, "+0");
        }
    }

    /** Offsets the wall clock of a site's node by a signed number of days, within a second. */
    void setClock(String site, String days) throws IOException {
        Path next = Files.writeString(Path.of("next.clock"), days + "d\n");
        Files.move(next, Path.of(site + ".clock"), StandardCopyOption.ATOMIC_MOVE);
    }

    void start() throws Exception {
        progress("creating the cluster");
        createCluster();
        progress("starting PostgreSQL, the applications and Unbound");
        run("office", SECRETS);
        String createDatabase = "cat $OFFICE/postgres.password $OFFICE/shop.password | $OFFICE/create-database ";
        run("east-db", createDatabase + "east");
        run("west-db", createDatabase + "west " + databaseAddress("east"));
        for (String site : SITES) {
            startBesideDatabase(site);
        }
        serve("unbound", "office", "unbound -d -c unbound.conf");
        serve("billing", "office", "/usr/bin/python3 billing.py 10.3.1.10");
        progress("applying the configuration");
        await("both nodes", () -> Stream.of("east-1", "west-1").allMatch(output("headgate nodes")::contains));
        run("office", "headgate apply shop.yaml --carry --wait 0 --timeout 1m");
        await("the local CA", () -> succeeds("headgate certs root --context cluster >root.pem"));
        if (hasAgents) {
            await(
                    "east's write lease",
                    () -> Files.readString(log("east-agent")).contains("holds the write lease"));
        }
    }

    /** Each machine starts with an empty directory, and gets nothing from another but a token. */
    private void createCluster() throws Exception {
        String member = joinCommand("east-1", "headgate cluster init --address 10.0.1.5 --name east-1 --site east");
        startNode("east");
        await("the first member", () -> Files.readString(log("east-1")).contains(" store: "));
        String witness = joinCommand("east-1", "headgate cluster token create --role witness");
        String guard = joinCommand("east-1", "headgate cluster token create --role guard --uses 2");
        String client = joinCommand("east-1", "headgate cluster token create --role client");
        join("west", member);
        join("witness", witness);
        for (String site : SITES) {
            run(site + "-db", guard + " --name " + site + "-db --site " + site);
        }
        run("office", client + " --name office");
        awaitVoters();
    }

    private void join(String site, String command) throws Exception {
        run(node(site), command + " --name " + node(site) + " --site " + (site.equals("witness") ? "third" : site));
        startNode(site);
    }

    /** Adds a machine again that was removed, and has neither a node file nor data. */
    void rejoin(String site) throws Exception {
        String role = site.equals("witness") ? "witness" : "member";
        join(site, joinCommand("office", "headgate cluster token create --role " + role + " --timeout 1m"));
        awaitVoters();
    }

    private void awaitVoters() throws Exception {
        await("three voters", () -> headgate("store member list").out().split("voter", -1).length == 4);
    }

    /** Runs a command, and returns the join command that it prints, without the site. */
    private String joinCommand(String machine, String command) throws Exception {
        run(machine, command);
        return JOIN.matcher(Files.readString(log("commands")))
                .results()
                .toList()
                .getLast()
                .group();
    }

    void startNode(String site) throws IOException {
        String clock = fakeTimeLibrary.isEmpty() ? "" : fakeClock(site);
        serve(node(site), node(site), clock + "headgate run headgate.yaml --workers 1 --warm-up off");
    }

    /** Returns the prefix of a command whose wall clock, but not its monotonic clock, has a site's offset. */
    private String fakeClock(String site) {
        return "env LD_PRELOAD='" + fakeTimeLibrary + "' FAKETIME_TIMESTAMP_FILE=$OFFICE/" + site + ".clock"
                + " FAKETIME_CACHE_DURATION=1 FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 ";
    }

    private void startBesideDatabase(String site) throws IOException {
        String machine = site + "-db";
        serve(site + "-shop", machine, "/usr/bin/python3 $OFFICE/shop.py " + site + " " + databaseAddress(site));
        if (hasAgents) {
            serve(site + "-agent", machine, GUARD.replace("east", site));
        }
    }

    void killNode(String site) {
        kill(node(site));
    }

    void kill(String service) {
        Objects.requireNonNull(services.remove(service))
                .destroyForcibly()
                .onExit()
                .join();
    }

    void signalNode(String site, String signal) throws Exception {
        run(
                "office",
                "kill -" + signal + " "
                        + Objects.requireNonNull(services.get(node(site))).pid());
    }

    /** Runs a command at the office while a site's node is suspended. */
    void runSuspended(String site, String command) throws Exception {
        long id = Objects.requireNonNull(services.get(node(site))).pid();
        run("office", "trap 'kill -CONT %1$d' EXIT; kill -STOP %1$d && %2$s".formatted(id, command));
    }

    /** Kills every process of a site. Writes that are only in the page cache survive. */
    void powerOff(String site) throws Exception {
        services.keySet().removeIf(name -> name.startsWith(site));
        for (String machine : List.of(node(site), site + "-db")) {
            Await.until(TIMEOUT, () -> "the processes of " + machine + " to exit", () -> {
                String ids = StorePrograms.run("ip", "netns", "pids", machine);
                ids.lines()
                        .forEach(id -> ProcessHandle.of(Long.parseLong(id)).ifPresent(ProcessHandle::destroyForcibly));
                return ids.isBlank();
            });
        }
    }

    /** Boots a site. PostgreSQL starts at boot only where there are no agents. */
    void powerOn(String site) throws Exception {
        if (!hasAgents) {
            String data = "/var/lib/postgresql/" + site;
            run(
                    "office",
                    "ssh postgres@%s /usr/lib/postgresql/15/bin/pg_ctl start -D %s -l %s.log"
                            .formatted(databaseAddress(site), data, data));
        }
        startBesideDatabase(site);
        startNode(site);
    }

    /** Returns the first column of a query of a site's database, once it responds. */
    List<String> query(String site, String query) throws Exception {
        String url = "jdbc:postgresql://" + databaseAddress(site) + "/shop?sslmode=disable&socketTimeout=60";
        String password = Files.readString(Path.of("postgres.password")).strip();
        List<String> column = new ArrayList<>();
        await("PostgreSQL at " + site, () -> {
            try (Connection connection = DriverManager.getConnection(url, "postgres", password)) {
                column.addAll(PostgresPair.column(connection, query));
                return true;
            }
        });
        return column;
    }

    /** Returns the output of a command at the office. */
    String output(String command) throws IOException {
        return StorePrograms.run("sh", "-c", command);
    }

    /** Returns the bodies of the events that the subscriber has received. */
    List<String> delivered() throws IOException {
        return Files.readAllLines(log("billing"));
    }

    /** Returns the lines that a service has logged. */
    Stream<String> logLines(String service) throws IOException {
        return Files.readAllLines(log(service)).stream();
    }

    /** Polls a condition, which may fail meanwhile. Fails immediately if a service has exited. */
    void await(String description, Callable<Boolean> condition) throws Exception {
        long startNanos = System.nanoTime();
        long reports = 0;
        while (true) {
            services.forEach((name, process) -> {
                if (!process.isAlive()) {
                    throw new AssertionError(name + " exited with " + process.exitValue() + "; see " + log(name));
                }
            });
            String cause = "";
            try {
                if (condition.call()) {
                    return;
                }
            } catch (IOException | SQLException e) {
                cause = ": " + e.getMessage();
            }
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
            if (seconds > TIMEOUT.toSeconds()) {
                throw new AssertionError("timed out waiting for " + description + cause);
            }
            if (seconds / 20 > reports) {
                reports = seconds / 20;
                progress("  waiting for " + description);
            }
            Thread.sleep(500);
        }
    }

    /** Runs a shell command that must succeed. */
    void run(String machine, String command) throws Exception {
        finish(command, begin(machine, command));
    }

    boolean succeeds(String command) throws Exception {
        return exitCode(command, begin("office", command)) == 0;
    }

    /** Runs {@code headgate} at the office in this process, so that the start of a JVM does not compete with a load. */
    RunningStore.Run headgate(String arguments) throws IOException {
        return headgate(arguments, "1m");
    }

    RunningStore.Run headgate(String arguments, String timeout) throws IOException {
        String title = "%tT office$ headgate %s%n".formatted(LocalTime.now(ZoneOffset.UTC), arguments);
        RunningStore.Run run = RunningStore.headgate((arguments + " --timeout " + timeout).split(" ", -1));
        Files.writeString(log("commands"), title + run.out() + run.err(), StandardOpenOption.APPEND);
        return run;
    }

    Process begin(String machine, String command) throws IOException {
        return spawn("commands", machine, "echo \"$(date +%T) $0\"; " + command, machine + "$ " + command);
    }

    void finish(String command, Process process) throws InterruptedException {
        int exitCode = exitCode(command, process);
        if (exitCode != 0) {
            throw new AssertionError(command + " exited with " + exitCode + "; see " + log("commands"));
        }
    }

    /** Waits for a command that must exit with 1, and print the given text. */
    void expectFailure(String command, Process process, String text) throws IOException, InterruptedException {
        int exitCode = exitCode(command, process);
        String output = Files.readString(log("commands"));
        if (exitCode != 1
                || !output.substring(output.lastIndexOf("$ " + command)).contains(text)) {
            throw new AssertionError(command + " did not fail with \"" + text + "\"; see " + log("commands"));
        }
    }

    private int exitCode(String command, Process process) throws InterruptedException {
        if (!process.waitFor(COMMAND_TIMEOUT)) {
            throw new AssertionError(command + " did not finish; see " + log("commands"));
        }
        return process.exitValue();
    }

    /** Starts a process that must keep running. */
    void serve(String name, String machine, String command) throws IOException {
        services.put(name, spawn(name, machine, "exec " + command, name));
    }

    private Process spawn(String log, String machine, String script, String title) throws IOException {
        Process process = new ProcessBuilder("on", machine, "sh", "-c", script, title)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(log).toFile()))
                .start();
        process.getOutputStream().close();
        return process;
    }

    private Path log(String name) {
        return logs.resolve(name + ".log");
    }
}
