package io.headgate.delivery.node;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeComponent.Change;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DeliveryConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.delivery.manage.BlockingEventStore;
import io.headgate.delivery.manage.SecretSealer;
import io.headgate.delivery.manage.SettingsResolver;
import io.headgate.delivery.manage.SubscriptionAdmin;
import io.headgate.delivery.model.DeliveryNotice;
import io.headgate.delivery.model.SenderSnapshot;
import io.headgate.delivery.publish.PublishProvider;
import io.headgate.delivery.runner.DeliveryRunner;
import io.headgate.delivery.send.HttpSubscriberClient;
import io.headgate.fleet.secrets.SealingKeyStatus;
import io.headgate.store.Unavailable;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of delivery in one node. One thread at a time calls the lifecycle methods. Any thread may publish, and any
 * but an event loop may read the status and make requests.
 */
final class DeliveryService implements AutoCloseable {
    /** The name of the sender of a node that has none, because its configuration is a file. */
    private static final String STANDALONE = "local";

    private final NodeContext context;
    private final String node;
    private final NodeEventStore store;
    private final @Nullable FleetSealer sealer;
    private final SettingsResolver resolver;
    private final FleetAddresses fleet;
    private final HttpSubscriberClient client;
    private final TopicRegistry topics;
    private final DeliveryMonitor monitor;
    private final DeliveryRequests requests;
    private final DeliveryTables tables;

    /** Null until this process may send, and in a rehearsal. Read by any thread. */
    private volatile @Nullable DeliveryRunner runner;

    /** Null until the sender is stopped. */
    private @Nullable CompletableFuture<Void> senderStopped;

    private Configuration active;
    private Set<InetAddress> fleetAddresses;
    private boolean mustOpenStore;
    private boolean isClosed;

    /** Sends nothing and writes nothing to the store. */
    DeliveryService(NodeContext context, Configuration first) {
        this.context = context;
        active = first;
        node = context.name().isEmpty() ? STANDALONE : context.name();
        store = new NodeEventStore(context);
        var blocking = new BlockingEventStore(store);
        sealer = FleetSealer.of(context);
        SecretSealer secrets = sealer == null ? SecretSealer.NONE : sealer;
        resolver = new SettingsResolver(secrets);
        fleet = new FleetAddresses(context);
        fleetAddresses = fleet.of(first);
        client = new HttpSubscriberClient(context.proxy(), settings(first), fleetAddresses);
        topics = new TopicRegistry(
                store, ExternalTopic::openKafka, context.isRehearsal(), this::refreshStatus, context.tasks());
        var subscriptions =
                new SubscriptionAdmin(blocking, secrets, url -> client.policy().rejection(url), InstantSource.system());
        var surveyor = new DeliverySurveyor(blocking, resolver, topics, InstantSource.system());
        monitor = new DeliveryMonitor(node, surveyor, topics::problems, context.events(), context.tasks(), survey -> {
            resolver.retain(survey.ids());
            if (sealer != null) {
                sealer.maintain(survey, subscriptions);
            }
        });
        requests = new DeliveryRequests(blocking, subscriptions, topics, surveyor, monitor::refresh);
        tables = new DeliveryTables(blocking, surveyor);
    }

    /** Returns the provider of publish filters, which use the service that is running when a request arrives. */
    static FilterProvider publishProvider(Supplier<@Nullable DeliveryService> service) {
        return new PublishProvider(topic -> {
            DeliveryService running = service.get();
            return running == null
                    ? CompletableFuture.failedFuture(Unavailable.answer(
                            Unavailable.Reason.STOPPED, /* definite= */ true, "delivery has stopped"))
                    : running.topics.log(topic);
        });
    }

    private static DeliveryConfig settings(Configuration configuration) {
        return Objects.requireNonNullElse(configuration.delivery(), DeliveryConfig.DEFAULT);
    }

    void openStore() throws IOException {
        store.open();
    }

    /** Reads the secret files again even if {@code next} is unchanged, because a change of one causes a reload. */
    Change prepare(Configuration next, long revision) throws IOException {
        var subscriptions = SettingsResolver.readSecrets(next.all(ObjectKind.SUBSCRIPTIONS));
        return () -> {
            active = next;
            writeMarker();
            fleetAddresses = fleet.of(next);
            client.reconfigure(settings(next), fleetAddresses);
            resolver.configure(subscriptions);
            // The revisions of a file start again with each process, so the store must not compare them.
            topics.configure(next, context.shared() == null ? 0 : revision);
            reconfigureSender();
        };
    }

    private void writeMarker() {
        Path marker = DeliveryComponent.marker(context);
        try {
            if (!context.isRehearsal() && Files.notExists(marker)) {
                PrivateFiles.replace(marker, new byte[0]);
            }
        } catch (IOException e) {
            markerFailed("create", marker, e);
        }
    }

    private void markerFailed(String action, Path marker, IOException e) {
        context.events()
                .publish(
                        NodeEvent.Kind.PROBLEM,
                        "cannot " + action + " " + marker + ": " + ErrorText.of(marker, e)
                                + ". Check the permissions of the data directory.");
    }

    private void refreshStatus() {
        monitor.refresh();
    }

    private void reconfigureSender() {
        DeliveryRunner running = runner;
        if (running != null) {
            running.reconfigure();
        }
    }

    void startSending() {
        if (!context.isRehearsal()) {
            runner = DeliveryRunner.start(
                    node, store, topics::awaitExternalLog, client, resolver, this::log, context.tasks());
        }
    }

    private void log(DeliveryNotice notice) {
        context.events()
                .publish(
                        NodeEvent.Kind.DELIVERY,
                        notice.message(),
                        EventLog.fields(
                                Map.entry("subscription", notice.subscription()),
                                Map.entry(
                                        "change",
                                        notice.kind()
                                                .name()
                                                .toLowerCase(Locale.ROOT)
                                                .replace('_', '-'))));
        monitor.refresh();
    }

    void maintain() {
        if (mustOpenStore) {
            mustOpenStore = !context.tasks()
                    .attempt("delivery-store", TaskSupervisor.logged("cannot open the event store", store::open));
        }
        if (sealer != null && sealer.haveKeysChanged()) {
            resolver.clear();
            reconfigureSender();
        }
        Set<InetAddress> addresses = fleet.of(active);
        if (!addresses.equals(fleetAddresses)) {
            fleetAddresses = addresses;
            client.reconfigure(settings(active), addresses);
        }
    }

    /** Deletes the marker and returns true if the configuration does not use delivery, and the store is empty. */
    boolean retireIfUnused() {
        if (active.delivery() != null
                || topics.appliedAt().filter(monitor::wasEmptyAfter).isEmpty()) {
            return false;
        }
        Path marker = DeliveryComponent.marker(context);
        try {
            Files.deleteIfExists(marker);
        } catch (IOException e) {
            // The next start opens the store once more, and finds it empty.
            markerFailed("delete", marker, e);
        }
        return true;
    }

    /** Adds the sealing keys to those that the certificates have reported, and returns the status of delivery. */
    DeliveryRow report(StatusRows status) {
        if (sealer != null) {
            status.putAll(
                    SealingKeyStatus.RELATION,
                    SealingKeyStatus.merge(status.all(SealingKeyStatus.RELATION), sealer.status()));
        }
        DeliveryRunner running = runner;
        DeliveryRow row = monitor.row(running == null ? SenderSnapshot.IDLE : running.snapshot());
        String problem = store.problem();
        return problem == null ? row : row.with(problem);
    }

    DeliveryRequests requests() {
        return requests;
    }

    DeliveryTables tables() {
        return tables;
    }

    /** The process that failed to take over may have applied another configuration to the store. */
    void cancelHandover() {
        topics.applyAgain();
    }

    /** Leaves the store's catalog and the subscriptions to the next process. Publishers in flight continue. */
    void release() {
        topics.freeze();
        stopSending();
        store.release();
    }

    void takeOver() {
        mustOpenStore = true;
        maintain();
        topics.applyAgain();
        startSending();
    }

    /** Starts no more attempts. Those in flight have the drain timeout to finish, so that they are not repeated. */
    void stopSending() {
        DeliveryRunner running = runner;
        if (running != null && senderStopped == null) {
            monitor.beginStop();
            senderStopped = running.stop(active.drain());
        }
    }

    /** Waits for {@link #stopSending}, and returns whether the sender has stopped in time. */
    boolean awaitSender(Duration timeout) throws InterruptedException {
        try {
            if (senderStopped != null) {
                senderStopped.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            }
            return true;
        } catch (ExecutionException | TimeoutException _) {
            return false;
        }
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (store;
                topics;
                client;
                fleet;
                monitor) {
            DeliveryRunner running = runner;
            if (running != null) {
                running.close();
            }
        }
    }
}
