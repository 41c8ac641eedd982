package io.headgate.server.reference;

import static io.headgate.server.reference.ReferenceDeployment.progress;

import io.headgate.configuration.model.AdminConfig;
import io.headgate.server.console.ConsoleClient;
import io.headgate.server.testing.RunningStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code tests/reference --incidents} and {@code --on-call}: plants incidents under ordinary traffic, and follows the
 * console's links to their causes or leaves that to a person. Confined to the main thread.
 */
final class ReferenceIncidents {
    /** Including the overview. */
    private static final int MAX_PAGES = 4;

    /** The time for which ordinary traffic must raise no problem. It is also the baseline of a bad change. */
    private static final Duration QUIET = Duration.ofSeconds(40);

    private static final Pattern PROBLEMS = Pattern.compile("(?s)<section[^>]*data-key=\"Needs attention.*?</section>");

    private final ReferenceDeployment deployment;
    private final PortalTraffic traffic;
    private final String token = UUID.randomUUID().toString();
    private final ConsoleClient console;

    /** Adds the portal, its clients, a scanner and the console of east-1, and waits until nothing needs attention. */
    ReferenceIncidents(ReferenceDeployment deployment) throws Exception {
        this.deployment = deployment;
        progress("adding the portal and the console");
        traffic = new PortalTraffic();
        deployment.run("office", "blog-files && cp ../bin/portal.yaml .");
        deployment.run(
                "east-1",
                "echo 'admin: { bind: \"127.0.0.1:9901\", tokens: { on-call: { role: admin, sha256: \""
                        + AdminConfig.Token.hash(token) + "\" } } }' >>headgate.yaml");
        deployment.serve("console-relay", "east-1", "relay $HOME/console.sock 9901");
        deployment.serve("office-relay", "office", "relay 9901 $HOME/console.sock");
        apply("Add the portal");
        for (String host : List.of("www", "api")) {
            deployment.await(host, () -> traffic.serves("https://" + host + ".example.com/"));
            deployment.serve(
                    host + "-scanner",
                    "witness",
                    "curl -sk --rate 4/s --resolve %1$s:443:10.0.1.5 -o /dev/null 'https://%1$s/[1-99999999].php'"
                            .formatted(host + ".example.com"));
        }
        traffic.startClients();
        console = new ConsoleClient(9901).signIn(token);
        progress("checking that ordinary traffic raises no problem");
        awaitQuiet();
    }

    private void awaitQuiet() throws Exception {
        var since = new AtomicLong(System.nanoTime());
        var last = new AtomicReference<List<String>>(List.of());
        deployment.await("an overview without problems", () -> {
            List<String> problems =
                    problems().stream().map(row -> row.text().strip()).toList();
            if (!problems.isEmpty()) {
                since.set(System.nanoTime());
            }
            if (last.getAndSet(problems).size() != problems.size()) {
                problems.forEach(problem -> progress("  " + problem));
            }
            return System.nanoTime() - since.get() >= QUIET.toNanos();
        });
    }

    /** Plants the incidents without naming them, and waits until they have an effect. */
    void plantUnnamed(List<PlantedIncident> incidents) throws Exception {
        for (PlantedIncident incident : incidents) {
            plant(incident);
        }
        for (PlantedIncident incident : incidents) {
            deployment.await(
                    "the incidents to take effect", () -> problem(incident).isPresent());
        }
        progress("something is wrong. Find out what, with the console alone:");
    }

    void printAccess(int port) {
        System.out.println("  console: http://127.0.0.1:" + port + "/console/");
        System.out.println("  token:   " + token);
    }

    /** Plants each incident on top of the earlier ones, and prints the pages that lead to its cause. */
    boolean check(List<PlantedIncident> incidents) throws Exception {
        for (PlantedIncident incident : incidents) {
            progress("planting " + incident);
            plant(incident);
            deployment.await("the console to lead to " + incident, () -> {
                List<String> path = problem(incident).isPresent() ? pathToCause(incident) : List.of();
                if (!path.isEmpty()) {
                    progress("  " + String.join(" > ", path));
                }
                return !path.isEmpty();
            });
        }
        progress("the overview lists:");
        problems().forEach(problem -> System.out.println("  " + problem.text().strip()));
        System.out.println("PASSED");
        return true;
    }

    private void plant(PlantedIncident incident) throws Exception {
        switch (incident) {
            case SLOW_ENDPOINT -> traffic.slowDownOneEndpoint();
            case WRONG_JWKS -> change("9400/keys", "9400/jwks.json");
            case CUSTOMER_AT_LIMIT -> traffic.exceedOneCustomersLimit();
            case EXPIRED_INTERMEDIATE -> {
                deployment.run("office", "cp blog-expired.pem blog.pem");
                apply("Update the portal");
            }
            case BAD_CHANGE -> change("timeout: 5s", "timeout: 5ms");
            case SUBSCRIBER_DOWN -> deployment.kill("billing");
        }
    }

    private void change(String before, String after) throws IOException {
        Path file = Path.of("portal.yaml");
        Files.writeString(file, Files.readString(file).replace(before, after));
        apply("Update the portal");
    }

    /** Bypasses the staged rollout, which would roll a harmful change back. */
    private void apply(String message) throws IOException {
        RunningStore.Run run = RunningStore.headgate(
                "apply",
                "portal.yaml",
                "--carry",
                "--emergency",
                "--message",
                message,
                "--wait",
                "1m",
                "--timeout",
                "1m");
        if (run.exitCode() != 0) {
            throw new AssertionError("headgate apply failed: " + run.err());
        }
    }

    /** Returns the rows of the overview's list of problems, from all its pages. */
    private List<ConsoleClient.Page> problems() throws IOException, InterruptedException {
        List<ConsoleClient.Page> rows = new ArrayList<>();
        for (int number = 1; ; number++) {
            ConsoleClient.Page page = console.get("overview?problems=" + number);
            Matcher list = PROBLEMS.matcher(page.html());
            if (!list.find()) {
                return rows;
            }
            Stream.of(list.group().split("(?=<tr data-key)", -1))
                    .skip(1)
                    .forEach(row -> rows.add(new ConsoleClient.Page(page.status(), row, page.headers())));
            if (!list.group().contains("data-key=\"next\"")) {
                return rows;
            }
        }
    }

    private Optional<ConsoleClient.Page> problem(PlantedIncident incident) throws IOException, InterruptedException {
        return problems().stream()
                .filter(row -> row.text().contains(incident.symptom))
                .findFirst();
    }

    /** Searches breadth first from the links of the incident's problem. Returns no pages if none names the cause. */
    private List<String> pathToCause(PlantedIncident incident) throws IOException, InterruptedException {
        Deque<List<String>> paths = new ArrayDeque<>();
        problem(incident).ifPresent(row -> row.links().forEach(link -> paths.add(List.of("overview", link))));
        Set<String> seen = new HashSet<>();
        for (List<String> path = paths.poll(); path != null; path = paths.poll()) {
            String link = path.getLast();
            if (link.matches("(runbook|confirm|edit|tail).*") || !seen.add(link)) {
                continue;
            }
            ConsoleClient.Page page = console.get(link);
            if (incident.cause.matcher(page.text()).find()) {
                return path;
            }
            if (page.text().contains("Loading ")) {
                break;
            }
            for (String next : path.size() < MAX_PAGES ? page.links() : List.<String>of()) {
                paths.add(Stream.concat(path.stream(), Stream.of(next)).toList());
            }
        }
        return List.of();
    }
}
