package io.headgate.cli.node;

import io.headgate.cli.ConfigCommit;
import io.headgate.cli.DurationConverter;
import io.headgate.cli.StoreClient;
import io.headgate.configuration.error.ConfigRefused;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.DurationRange;
import io.headgate.fleet.config.ConfigEditor.Signature;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.config.SharedConfiguration;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.NodeSecrets;
import io.headgate.fleet.secrets.SharedSecrets;
import io.headgate.node.config.SecretFile;
import io.headgate.proxy.upstream.Pool.Persistence.SignedCookie;
import io.headgate.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code headgate secret rotate}: has another secret used, of all nodes of a store or of a node with a file of its own.
 */
@Command(
        name = "rotate",
        description = {
            "Draw another secret and have it used as soon as every node knows it. The one before is accepted until its"
                    + " clients' cookies have ended: no client loses its endpoint, and nodes go on hearing one another."
        },
        mixinStandardHelpOptions = true)
final class SecretRotateCommand implements Callable<Integer> {
    private static final DurationRange KEEP = new DurationRange(Duration.ofSeconds(1), Duration.ofDays(365));
    private static final DurationRange WAIT = new DurationRange(Duration.ZERO, Duration.ofHours(1));
    private static final int POLL_MILLIS = 50;

    @Mixin
    private StoreClient client = new StoreClient();

    @Option(
            names = "--keep-old",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description =
                    "How long cookies of the one before are accepted; unless given, as long as the configuration lets"
                            + " a client keep one. With --data 1d.")
    private @Nullable Duration keep;

    @Option(
            names = "--now",
            description =
                    "Use it at once, and accept no other: clients with a cookie get an endpoint anew, and nodes that"
                            + " are without the store are not heard until they have it back.")
    private boolean isNow;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "Of the node with a configuration file that runs with this folder, instead of those of a store.")
    private @Nullable Path data;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description =
                    "How long to wait until every node uses it; 30s unless given, 0 for not at all. The nodes go on"
                            + " without this command.")
    private Duration wait = Duration.ofSeconds(30);

    @Override
    public Integer call() throws InterruptedException {
        client.check("--wait", wait, WAIT);
        Duration given = keep;
        if (given != null) {
            client.check("--keep-old", given, KEEP);
            if (isNow) {
                return client.failed("--keep-old with --now (expected: one of them)");
            }
        }
        Path folder = data;
        return folder == null
                ? client.withStore(this::rotate)
                : rotate(folder, given == null ? SignedCookie.SESSION : given);
    }

    private int rotate(Path folder, Duration keepOld) {
        Signature signature = ConfigCommit.signed("");
        String drawn = SharedSecrets.drawn(new SecureRandom());
        try {
            NodeSecrets now = new SecretFile(folder, _ -> {})
                    .change(known -> isNow
                            ? known.replace(drawn, signature.time(), signature.author())
                            : withRoom(known)
                                    .begin(drawn, signature.time(), signature.author(), keepOld)
                                    .useNext(Instant.now()));
            client.print(now.summary() + "\n", SecretCommand.Overview.of(now, List.of()));
            return CommandLine.ExitCode.OK;
        } catch (ConfigRefused refused) {
            return client.failed(refused.reasons().toArray(String[]::new));
        } catch (IOException e) {
            return client.failed(String.valueOf(e.getMessage()));
        }
    }

    /** Without those that are over. */
    private static NodeSecrets withRoom(NodeSecrets known) {
        NodeSecrets left = known.at(Instant.now());
        if (left.old().size() >= NodeSecrets.MOST_OLD) {
            throw new ConfigRefused(List.of(left.summary() + " (expected: at most " + NodeSecrets.MOST_OLD
                    + " old ones; the last ends by itself, --now ends all)"));
        }
        return left;
    }

    private int rotate(Store store) throws InterruptedException {
        var shared = new SharedSecrets(store);
        Optional<NodeSecrets> there = shared.find();
        if (there.isEmpty()) {
            return client.failed(SecretCommand.NONE);
        }
        Signature signature = ConfigCommit.signed("");
        List<String> older = NodeReport.all(store).stream()
                .filter(node -> node.secrets() == null)
                .map(NodeReport::node)
                .toList();
        if (!older.isEmpty()) {
            String why = String.join(", ", older) + ": of an older release, which learns no other secret while it runs";
            if (!isNow) {
                return client.failed(why + " (expected: this release on every node, or --now)");
            }
            client.warn(why + " (expected: this release there soon: it goes on with the one before)");
        }
        Duration keepOld = keep == null ? longestCookie(store) : keep;
        String drawn = SharedSecrets.drawn(new SecureRandom());
        NodeSecrets begun = shared.change(there.get().used().hex(), known -> {
            if (isNow) {
                return known.replace(drawn, signature.time(), signature.author());
            }
            // Who was interrupted asks again.
            return known.next() != null
                    ? known
                    : withRoom(known).begin(drawn, signature.time(), signature.author(), keepOld);
        });
        client.warn(begun.summary() + (isNow ? "; clients with a cookie get an endpoint anew" : ""));
        return await(store, shared, begun);
    }

    /**
     * Takes the steps that are due, as nodes do, and says who has taken which, until all use the newest one or time is
     * up.
     */
    private int await(Store store, SharedSecrets shared, NodeSecrets begun) throws InterruptedException {
        long number = begun.newest();
        long deadlineNanos = System.nanoTime() + wait.toNanos();
        Set<String> told = new HashSet<>();
        NodeSecrets known = begun;
        while (true) {
            List<NodeReport> nodes = NodeReport.all(store);
            known = shared.step(known, nodes, Instant.now());
            Set<String> missing = known.missing(nodes);
            boolean isUsedByAll = known.next() == null;
            for (NodeReport node : nodes) {
                NodeSecrets.Known its = node.secrets();
                boolean isUsing = its != null && its.uses() == number;
                isUsedByAll &= isUsing || its == null;
                if (isUsing && told.add(node.node())) {
                    client.warn(node.node() + " uses secret " + number);
                }
            }
            if (isUsedByAll) {
                return SecretCommand.print(client, store);
            }
            if (deadlineNanos - System.nanoTime() <= 0) {
                if (wait.isZero()) {
                    return CommandLine.ExitCode.OK;
                }
                return client.failed(
                        missing.isEmpty()
                                ? "secret " + number + " is not used by all yet (headgate secret status says by whom)"
                                : "secret " + number + " is not used yet: " + String.join(", ", missing)
                                        + " would not know it (expected: that they reach the store; the others use it"
                                        + " as soon as they do, or have ended)");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** How long a client may keep a cookie, by the pools that there are. */
    private static Duration longestCookie(Store store) {
        var shared = new SharedConfiguration(store);
        ConfigRevision newest = shared.newest();
        Duration longest = SignedCookie.SESSION;
        var pools =
                newest.ids().stream().filter(id -> id.kind().equals("pools")).toList();
        for (var text : shared.texts(newest, pools).entrySet()) {
            Object pool = ConfigObjects.plain(ConfigObjects.member(text.getKey().toString(), text.getValue())
                    .value());
            if (pool instanceof Map<?, ?> keys
                    && keys.get("persistence") instanceof Map<?, ?> persistence
                    && persistence.get("ttl") instanceof String ttl) {
                Duration its = DurationRange.parse(ttl);
                longest = its != null && its.compareTo(longest) > 0 ? its : longest;
            }
        }
        return longest;
    }
}
