package io.headgate.server.fleet;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.file.AllowedDirectories;
import io.headgate.configuration.file.ExposurePolicy;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.TopLevelReader.Scope;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.dns.wire.IpAddress;
import io.headgate.etcd.SharedEtcdClient;
import io.headgate.fleet.FleetTraffic;
import io.headgate.fleet.NodeIdentity;
import io.headgate.fleet.NodeOverrides;
import io.headgate.fleet.SharedConfigSource;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** A node's real store followers on connections of their own, without listeners or gossip. Thread-safe. */
final class LightweightNode implements AutoCloseable {
    private final TaskSupervisor tasks = new TaskSupervisor();
    private final EventLog events = new EventLog(InstantSource.system());
    private final Semaphore changed = new Semaphore(0);
    private final SharedEtcdClient client;
    private final SharedConfigSource source;
    private final Thread activator;
    private volatile long revision;

    /** Starts the followers. Each gets its store handles from {@code store}, as in a real node. */
    LightweightNode(String name, List<URI> members, Path parent) throws IOException {
        Path data = Files.createDirectories(parent.resolve(name));
        client = new SharedEtcdClient(members, /* tls= */ null, /* login= */ null);
        StoreAddress store = client::open;
        var identity = new NodeIdentity(name, /* site= */ null, /* gossip= */ null, store);
        source = new SharedConfigSource(
                identity,
                NoOverrides::new,
                Scope.COMPLETE,
                new FleetTraffic(identity, NoOverrides::new, data, events, tasks),
                List.of(),
                data.resolve("node.yaml"),
                data,
                /* isStandby= */ false,
                tasks,
                events,
                changed::release);
        activator = Thread.ofVirtual().name(name).start(this::activateRevisions);
    }

    /** Returns a complete configuration whose only route responds with this text. */
    static String configuration(String text) {
        return """
                listeners: { web: { bind: "127.0.0.1:8080" } }
                hosts: { "*": { routes: [{ respond: { status: 200, body: "%s" } }] } }
                """.formatted(text);
    }

    StoreAddress store() {
        return client::open;
    }

    List<NodeReport> nodes() {
        return source.nodes();
    }

    /** Returns the messages about failed attempts to synchronize with the store. */
    List<String> outages() {
        return events.since(0).stream()
                .map(NodeEvent::message)
                .filter(message -> message.contains("is unavailable"))
                .map(message -> message.substring(message.indexOf("is unavailable")))
                .toList();
    }

    long revision() {
        return revision;
    }

    private void activateRevisions() {
        try {
            while (true) {
                changed.acquire();
                ConfigResult result = source.read(_ -> {}, new ConfigCache());
                if (!(result instanceof ConfigResult.Valid)) {
                    throw new IllegalStateException("invalid configuration: " + result);
                }
                source.ended(List.of());
                revision = source.revision(revision);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        activator.interrupt();
        source.close();
        client.close();
        events.close();
    }

    private static final class NoOverrides implements NodeOverrides {
        @Override
        public @Nullable AllowedDirectories files() {
            return null;
        }

        @Override
        public ExposurePolicy exposure() {
            return ExposurePolicy.NOWHERE;
        }

        @Override
        public List<IpAddress> addresses() {
            return List.of();
        }

        @Override
        public Mapping over(Mapping shared) {
            return shared;
        }
    }
}
