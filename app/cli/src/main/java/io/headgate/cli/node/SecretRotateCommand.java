package io.headgate.cli.node;

import io.headgate.base.ErrorText;
import io.headgate.cli.ConfigCommit;
import io.headgate.cli.DurationConverter;
import io.headgate.cli.StoreClientOptions;
import io.headgate.component.config.SecretFile;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.fleet.secrets.SecretRepository;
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
            "Generate a new secret and activate it as soon as every node has it. The previous"
                    + " secret is accepted until its cookies have expired, so clients keep their endpoints"
                    + " and nodes keep communicating."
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
            description = "How long to accept cookies signed with the previous secret (default: the longest"
                    + " cookie lifetime in the configuration; 1d with --data).")
    private @Nullable Duration keep;

    @Option(
            names = "--now",
            description = "Activate the new secret immediately and reject all others. Clients with a cookie are"
                    + " assigned an endpoint again, OIDC users have to log in again, and messages from nodes that"
                    + " cannot reach the store are ignored until they reconnect.")
    private boolean isNow;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Rotate the secret in this data directory of a standalone node, instead of the one in"
                    + " a store.")
    private @Nullable Path data;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "How long to wait for every node to use the new secret; 0 does not wait (default:"
                    + " 30s). The rotation continues after this command exits.")
    private Duration wait = Duration.ofSeconds(30);

    @Override
    public Integer call() throws InterruptedException {
        client.check("--wait", wait, WAIT);
        Duration given = keep;
        if (given != null) {
            client.check("--keep-old", given, KEEP);
            if (isNow) {
                return client.failed("--keep-old and --now cannot be used together");
            }
        }
        Path folder = data;
        return folder == null
                ? client.withStore(this::rotate)
                : rotate(folder, given == null ? SignedCookie.SESSION : given);
    }

    private int rotate(Path folder, Duration keepOld) {
        Attribution signature = ConfigCommit.signed("");
        String drawn = SecretRepository.generate(new SecureRandom());
        try {
            FleetSecrets now = new SecretFile(folder, _ -> {})
                    .change(known -> isNow
                            ? known.replace(drawn, signature.time(), signature.author())
                            : withRoom(known, signature)
                                    .begin(drawn, signature.time(), signature.author(), keepOld)
                                    .useNext(Instant.now()));
            client.print(now.summary() + "\n", SecretCommand.Overview.of(now, List.of()));
            return CommandLine.ExitCode.OK;
        } catch (ConfigRejectedException refused) {
            return client.failed(refused.reasons().toArray(String[]::new));
        } catch (IOException e) {
            return client.failed(ErrorText.of(e));
        }
    }

    /** Without those that are over. */
    private static FleetSecrets withRoom(FleetSecrets known, Attribution signature) {
        FleetSecrets left = known.at(Instant.parse(signature.time()));
        if (left.old().size() >= FleetSecrets.MAX_OLD) {
            throw new ConfigRejectedException(List.of(left.summary() + ". At most " + FleetSecrets.MAX_OLD
                    + " old secrets can be accepted. Wait for one to expire, or use --now to revoke them" + " all."));
        }
        return left;
    }

    private int rotate(Store store) throws InterruptedException {
        var shared = new SecretRepository(store);
        Optional<FleetSecrets> there = shared.find();
        if (there.isEmpty()) {
            return client.failed(SecretCommand.NONE);
        }
        Attribution signature = client.attribution("");
        List<String> older = NodeReport.all(store).stream()
                .filter(node -> node.secrets() == null)
                .map(NodeReport::node)
                .toList();
        if (!older.isEmpty()) {
            String why = String.join(", ", older)
                    + ": an older release is running, which cannot load a new secret without a restart";
            if (!isNow) {
                return client.failed(why + ". Upgrade every node first, or use --now.");
            }
            client.warn(why + ". Upgrade soon: that release keeps using the previous secret.");
        }
        Duration keepOld = keep == null ? longestCookie(store) : keep;
        String drawn = SecretRepository.generate(new SecureRandom());
        FleetSecrets begun = shared.change(there.get().used().hex(), known -> {
            if (isNow) {
                return known.replace(drawn, signature.time(), signature.author());
            }
            // Running the command again after an interruption resumes the pending rotation.
            return known.next() != null
                    ? known
                    : withRoom(known, signature).begin(drawn, signature.time(), signature.author(), keepOld);
        });
        client.warn(begun.summary()
                + (isNow ? "; clients with a cookie are assigned an endpoint again, and OIDC sessions end" : ""));
        return await(store, shared, begun);
    }

    /**
     * Performs the rotation steps that are due, as nodes do, and reports each node's progress, until all nodes use the
     * newest secret or the timeout expires.
     */
    private int await(Store store, SecretRepository shared, FleetSecrets begun) throws InterruptedException {
        long number = begun.newest();
        long deadlineNanos = System.nanoTime() + wait.toNanos();
        Set<String> told = new HashSet<>();
        FleetSecrets known = begun;
        while (true) {
            List<NodeReport> nodes = NodeReport.all(store);
            known = shared.step(known, nodes, client.clock().instant());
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
                                ? "secret " + number
                                        + " is not used by every node yet. Run headgate secret status to see"
                                        + " which nodes use it."
                                : "secret " + number + " is not active yet: waiting for " + String.join(", ", missing)
                                        + " to receive it from the store. It becomes active once those nodes reach"
                                        + " the store or have stopped.");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Returns how long a client may keep a cookie of the newest configuration. */
    private static Duration longestCookie(Store store) {
        var shared = new ConfigRepository(store);
        ConfigRevision newest = shared.newest();
        Duration longest = SignedCookie.SESSION;
        var owners = newest.ids().stream()
                .filter(id -> id.kind().equals("pools") || id.kind().equals("authenticators"))
                .toList();
        for (var text : shared.texts(newest, owners).entrySet()) {
            Duration its = cookieLifetime(
                    ConfigObjects.plain(ConfigObjects.member(text.getKey().toString(), text.getValue())
                            .value()));
            longest = its != null && its.compareTo(longest) > 0 ? its : longest;
        }
        return longest;
    }

    /** Returns the lifetime that a pool or an authenticator sets for its cookies, or null. */
    static @Nullable Duration cookieLifetime(@Nullable Object object) {
        Object lifetime = switch (object) {
            case Map<?, ?> pool when pool.get("persistence") instanceof Map<?, ?> persistence -> persistence.get("ttl");
            case Map<?, ?> authenticator
            when authenticator.get("oidc") instanceof Map<?, ?> oidc -> oidc.get("session-lifetime");
            case null, default -> null;
        };
        return lifetime instanceof String text ? DurationBounds.parse(text) : null;
    }
}
