package io.headgate.server.fleet;

import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.etcd.EtcdStore;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.Store;
import io.headgate.store.Subscription;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import io.headgate.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The client process of {@code bench/fleet}. Reads commands from standard input, each a word and a number, and prints
 * {@code done} and a number after each. Exits when the input ends or a command fails.
 */
final class LightweightFleet {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** The nodes share their cores, unlike real ones, so they cannot all start at the same instant. */
    private static final Duration START_INTERVAL = Duration.ofMillis(100);

    private final String prefix;
    private final Path directory;
    private final List<URI> members;
    private final Store store;
    private final List<LightweightNode> nodes = new ArrayList<>();

    /** Every lease under which one of this process's nodes has reported. */
    private final Set<Long> leases = ConcurrentHashMap.newKeySet();

    private final Thread leaseWatcher;
    private LightweightLimits.@Nullable LimitResult lastLimit;

    private LightweightFleet(String prefix, Path directory, List<URI> members) throws IOException {
        this.prefix = prefix;
        this.directory = directory;
        this.members = members;
        store = EtcdStore.connect(members, /* tls= */ null, LIMIT);
        KeyRange own = KeyRange.prefix(Bytes.of(NodeReport.KEYS.from().text() + prefix));
        Subscription reports =
                store.watch(new WatchRequest(own, 0, /* previous= */ false, /* puts= */ true, /* deletes= */ false));
        leaseWatcher = Thread.ofVirtual().start(() -> collectLeases(reports));
    }

    /** Takes the prefix of the nodes' names, their directory, and the members' client URLs */
    public static void main(String[] arguments) {
        try (var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            var fleet = new LightweightFleet(
                    arguments[0],
                    Path.of(arguments[1]),
                    Stream.of(arguments).skip(2).map(URI::create).toList());
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", 2);
                System.out.println("done " + fleet.execute(words[0], Integer.parseInt(words[1])));
            }
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    private long execute(String command, int number) throws Exception {
        return switch (command) {
            case "start" -> start(number);
            case "apply" -> apply(number);
            case "await-nodes" -> await(command, node -> node.nodes().size() == number);
            case "await-revision" -> await(command, node -> node.revision() == number);
            case "await-reports" ->
                await(command, node -> node.nodes().stream().allMatch(report -> report.revision() == number));
            case "await-lost" -> awaitLost(number);
            case "lost-leases" -> lostLeases();
            case "global-limit" -> {
                lastLimit = LightweightLimits.runGlobalLimit(nodes, number);
                yield lastLimit.worstPercent();
            }
            case "negotiation" -> Objects.requireNonNull(lastLimit).negotiationMillis();
            case "quota" -> LightweightLimits.quotaDelayMillis(nodes, directory, number);
            default -> throw new IllegalArgumentException("unknown command: " + command);
        };
    }

    private int start(int count) throws IOException, InterruptedException {
        while (nodes.size() < count) {
            List<URI> rotated = new ArrayList<>(members);
            Collections.rotate(rotated, nodes.size());
            nodes.add(new LightweightNode(prefix + nodes.size(), rotated, directory));
            Thread.sleep(START_INTERVAL);
        }
        return count;
    }

    private long apply(int revision) {
        var objects = ConfigFiles.objects("bench", LightweightNode.configuration("revision " + revision));
        return new ConfigEditor(new ConfigRepository(store), ConfigFiles.elsewhere(directory))
                .apply(
                        new EditRequest(objects, Set.of(), /* isWhole= */ false, /* base= */ null, /* force= */ false),
                        new Attribution(Instant.now().toString(), "bench", ""))
                .after()
                .number();
    }

    private int await(String command, Predicate<LightweightNode> condition) throws Exception {
        List<LightweightNode> waiting = new ArrayList<>(nodes);
        Await.until(LIMIT, () -> command + " on the last " + waiting.size() + " nodes", () -> {
            waiting.removeIf(condition);
            return waiting.isEmpty();
        });
        return nodes.size();
    }

    private int awaitLost(int count) throws Exception {
        Await.until(
                LIMIT,
                () -> "the registry has the time of each loss",
                () -> NodeRegistry.absent(store).stream()
                                .filter(entry -> !entry.since().isEmpty())
                                .count()
                        == count);
        return count;
    }

    private int lostLeases() {
        if (!leaseWatcher.isAlive()) {
            throw new IllegalStateException("the watch that counts the leases has ended");
        }
        nodes.stream()
                .flatMap(node -> node.outages().stream())
                .collect(Collectors.groupingBy(message -> message, Collectors.counting()))
                .forEach((message, count) -> System.out.println(count + " times: the store " + message));
        return leases.size() - nodes.size();
    }

    private void collectLeases(Subscription reports) {
        try {
            while (reports.next() instanceof Watch.Polled.Events polled
                    && !polled.events().isEmpty()) {
                polled.events().forEach(event -> leases.add(event.current().lease()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
