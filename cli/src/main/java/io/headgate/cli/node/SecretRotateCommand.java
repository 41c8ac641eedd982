package io.headgate.cli.node;

import io.headgate.cli.ConfigCommit;
import io.headgate.cli.DurationConverter;
import io.headgate.cli.StoreClientOptions;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.fleet.secrets.SecretRepository;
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

/** {@code headgate secret rotate}: replaces the secret of all nodes of a store, or of one standalone node. */
@Command(
        name = "rotate",
        description = {
            "Draw another secret and have it used as soon as every node knows it. The one before is accepted until its"
                    + " clients' cookies have ended: no client loses its endpoint, and nodes go on hearing one another."
        },
        mixinStandardHelpOptions = true)
final class SecretRotateCommand implements Callable<Integer> {
    private static final DurationBounds KEEP = new DurationBounds(Duration.ofSeconds(1), Duration.ofDays(365));
    private static final DurationBounds WAIT = new DurationBounds(Duration.ZERO, Duration.ofHours(1));
    private static final int POLL_MILLIS = 50;

    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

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
        Attribution signature = ConfigCommit.signed("");
        String drawn = SecretRepository.drawn(new SecureRandom());
        try {
            FleetSecrets now = new SecretFile(folder, _ -> {})
                    .change(known -> isNow
                            ? known.replace(drawn, signature.time(), signature.author())
                            : withRoom(known)
                                    .begin(drawn, signature.time(), signature.author(), keepOld)
                                    .useNext(Instant.now()));
            client.print(now.summary() + "\n", SecretCommand.Overview.of(now, List.of()));
            return CommandLine.ExitCode.OK;
        } catch (ConfigRejectedException refused) {
            return client.failed(refused.reasons().toArray(String[]::new));
        } catch (IOException e) {
            return client.failed(String.valueOf(e.getMessage()));
        }
    }

    /** Without those that are over. */
    private static FleetSecrets withRoom(FleetSecrets known) {
        FleetSecrets left = known.at(Instant.now());
        if (left.old().size() >= FleetSecrets.MOST_OLD) {
            throw new ConfigRejectedException(List.of(left.summary() + " (expected: at most " + FleetSecrets.MOST_OLD
                    + " old ones; the last ends by itself, --now ends all)"));
        }
        return left;
    }

    private int rotate(Store store) throws InterruptedException {
        var shared = new SecretRepository(store);
        Optional<FleetSecrets> there = shared.find();
        if (there.isEmpty()) {
            return client.failed(SecretCommand.NONE);
        }
        Attribution signature = ConfigCommit.signed("");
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
        String drawn = SecretRepository.drawn(new SecureRandom());
        FleetSecrets begun = shared.change(there.get().used().hex(), known -> {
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
    private int await(Store store, SecretRepository shared, FleetSecrets begun) throws InterruptedException {
        long number = begun.newest();
        long deadlineNanos = System.nanoTime() + wait.toNanos();
        Set<String> told = new HashSet<>();
        FleetSecrets known = begun;
        while (true) {
            List<NodeReport> nodes = NodeReport.all(store);
            known = shared.step(known, nodes, Instant.now());
            Set<String> missing = known.missing(nodes);
            boolean isUsedByAll = known.next() == null;
            for (NodeReport node : nodes) {
                FleetSecrets.Known its = node.secrets();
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
        var shared = new ConfigRepository(store);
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
                Duration its = DurationBounds.parse(ttl);
                longest = its != null && its.compareTo(longest) > 0 ? its : longest;
            }
        }
        return longest;
    }
}
