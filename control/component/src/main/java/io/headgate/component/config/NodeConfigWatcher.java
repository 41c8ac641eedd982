package io.headgate.component.config;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.admin.AdminEndpoint;
import io.headgate.base.ErrorText;
import io.headgate.configuration.ReloadListener;
import io.headgate.configuration.file.AllowedDirectories;
import io.headgate.configuration.file.ExposurePolicy;
import io.headgate.configuration.file.FileChangeDetector;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.dns.wire.IpAddress;
import io.headgate.fleet.NodeOverrides;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Watches a node's local file and reloads its admin endpoint, access log and addresses. The node's identity, store and
 * membership are fixed for the life of the process; changing them logs a warning. Confined to one thread at a time.
 */
public final class NodeConfigWatcher {
    private final Path file;
    private final EventLog events;
    private final NodeFile atStart;
    private final FileChangeDetector seen;

    /** Written by the thread that calls {@link #load}, read by any thread. */
    private volatile NodeFile now;

    /** @param seen what was opened when {@code atStart} was read */
    public NodeConfigWatcher(Path file, NodeFile atStart, FileChangeDetector seen, EventLog events) {
        this.file = file;
        this.atStart = atStart;
        this.seen = seen;
        this.events = events;
        now = atStart;
    }

    /** Returns the node file as read at start-up, which determines the node's identity. */
    public NodeFile atStart() {
        return atStart;
    }

    /** What the file said when it was accepted last. */
    public NodeFile now() {
        return now;
    }

    /** Returns {@link #now} as a shared configuration is read with it. */
    public NodeOverrides overrides() {
        return new Overrides(now, atStart);
    }

    /** The member writes its backups where {@code atStart} puts them, so that directory stays protected too. */
    private record Overrides(NodeFile now, NodeFile atStart) implements NodeOverrides {
        @Override
        public @Nullable InetSocketAddress gossip() {
            return atStart.gossip();
        }

        @Override
        public @Nullable AllowedDirectories files() {
            return now.files();
        }

        @Override
        public ExposurePolicy exposure() {
            return now.exposure().withBackupDirectories(atStart.exposure().backupDirectories());
        }

        @Override
        public List<IpAddress> addresses() {
            return now.addresses();
        }

        @Override
        public @Nullable SealingKeys sealingKeys() {
            return now.sealingKeys();
        }

        @Override
        public Mapping over(Mapping shared) {
            return now.over(shared);
        }
    }

    /** Whether it, or a file that its admin endpoint needs, is another than when it was read last. */
    public boolean hasChanged() {
        return seen.haveChanged();
    }

    /**
     * Reloads the node file. Its admin access rules apply immediately, even if other changes do not: a token that is
     * removed from the file is revoked.
     *
     * @param refusals receives the reasons if the file is rejected
     * @param revision the revision that stays active in that case; 0 if there is none
     * @return whether the file was accepted
     */
    public boolean load(AdminEndpoint endpoint, ReloadListener refusals, long revision) {
        seen.forget();
        return switch (NodeFile.read(file, seen::opening).orElse(null)) {
            case NodeFile.Result.Valid(var next, var warnings) -> {
                warnings.forEach(refusals::report);
                yield accept(next, endpoint, refusals, revision);
            }
            case NodeFile.Result.Invalid(var problems) -> {
                problems.forEach(refusals::report);
                refusals.refused(problems.stream().map(ConfigProblem::toString).toList(), revision);
                yield false;
            }
            case null -> {
                refusals.refused(
                        List.of(file + ": the file is unreadable or is not a node file. A node file must have a"
                                + " store or member key."),
                        revision);
                yield false;
            }
        };
    }

    private boolean accept(NodeFile next, AdminEndpoint endpoint, ReloadListener refusals, long revision) {
        List<String> fixed = atStart.identityChanges(next);
        if (!fixed.isEmpty()) {
            events.publish(
                    NodeEvent.Kind.PROBLEM,
                    file + ": changes to " + String.join(", ", fixed) + " take effect only after a restart",
                    fields(entry("file", file.toString()), entry("key", String.join(", ", fixed))));
        }
        // A node whose own file says nothing of it may have an endpoint by the configuration that it shares.
        if (now.admin() != null || next.admin() != null) {
            try {
                endpoint.become(next.admin());
            } catch (IOException e) {
                refusals.refused(List.of(ErrorText.of(e)), revision);
                return false;
            }
        }
        now = next;
        return true;
    }
}
