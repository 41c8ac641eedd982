package io.headgate.kubernetes.node;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeComponents;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.configuration.ConfigOverlay;
import io.headgate.configuration.ConfigReloader;
import io.headgate.configuration.DnsWildcardOverlay;
import io.headgate.configuration.DynamicEndpoints;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.kubernetes.backend.ServiceEndpoints;
import io.headgate.kubernetes.client.KubernetesClient;
import io.headgate.kubernetes.control.ClusterConnection;
import io.headgate.kubernetes.control.ClusterController;
import io.headgate.kubernetes.control.ClusterCookieSecret;
import io.headgate.kubernetes.control.ControllerStatus;
import io.headgate.kubernetes.gateway.GatewayTranslator;
import io.headgate.kubernetes.ingress.IngressTranslator;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.translation.ObjectNotice;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the Kubernetes controller and the probe port. One thread at a time calls the lifecycle methods. */
public final class KubernetesComponent implements NodeComponent {
    /** The number of notices that the status lists. Metrics count all of them. */
    private static final int MAX_NOTICES = 200;

    private final KubernetesSettings settings;
    private final EventLog events;
    private final TaskSupervisor tasks;
    private final OutboundProxySource outboundProxy;
    private final PersistenceSecretSource secrets;
    private final ClusterController controller;
    private final ConfigOverlay overlay;

    // Null until synchronize().
    private @Nullable ProbeServer probes;
    private @Nullable ClusterConnection connection;

    private KubernetesComponent(KubernetesSettings settings, NodeContext context) {
        this.settings = settings;
        events = context.events();
        tasks = context.tasks();
        outboundProxy = context.outboundProxy();
        secrets = context.secrets();
        ControllerSettings own = settings.controller();
        controller = new ClusterController(
                settings.scope(),
                List.of(new IngressTranslator(own), new GatewayTranslator(own)),
                ServiceEndpoints::of,
                events);
        overlay = new DnsWildcardOverlay(own.bindAddress(), controller);
    }

    /** Creates the component and adds it. A caller that did both would load this class when it is verified. */
    public static KubernetesComponent addTo(
            NodeComponents components, KubernetesSettings settings, NodeContext context) {
        return components.add(new KubernetesComponent(settings, context));
    }

    /**
     * Opens the probe port, starts to watch the cluster, and waits until every kind has been listed.
     *
     * @param whyUnready returns null while the node is ready
     * @throws IOException if the port cannot be bound, or the credentials cannot be read
     */
    public void synchronize(Supplier<@Nullable String> whyUnready) throws IOException, InterruptedException {
        var address = new InetSocketAddress(settings.controller().bindAddress(), settings.probePort());
        probes = new ProbeServer(address, () -> whyUnready.get() == null, tasks);
        KubernetesClient client = KubernetesClient.of(settings.access(), tasks, outboundProxy);
        connection = new ClusterConnection(client, controller, events);
        controller.awaitSync();
        if (secrets instanceof ClusterCookieSecret cookies) {
            cookies.load(client, settings.controller().namespace(), events);
        }
    }

    public ConfigOverlay overlay() {
        return overlay;
    }

    /** Returns the endpoints of Services, and for all other pools those of {@code others}. */
    public DynamicEndpoints endpoints(DynamicEndpoints others) {
        return controller.endpoints(others);
    }

    /**
     * Serves the cluster's changes from now on, and competes for leadership.
     *
     * @param upkeep runs the tasks that change the node, one at a time
     */
    public void follow(ConfigReloader configuration, Executor upkeep) {
        controller.follow(configuration, upkeep);
        if (connection != null) {
            connection.startElection();
        }
    }

    @Override
    public void maintain() {
        controller.maintain(System.nanoTime());
    }

    @Override
    public void report(StatusRows rows) {
        ControllerStatus status = controller.status();
        Map<String, Long> severities = new LinkedHashMap<>();
        for (ObjectNotice.Severity severity : ObjectNotice.Severity.values()) {
            long objects = status.notices().stream()
                    .filter(notice -> notice.severity() == severity)
                    .map(ObjectNotice::object)
                    .distinct()
                    .count();
            severities.put(word(severity), objects);
        }
        rows.put(
                KubernetesRow.RELATION,
                new KubernetesRow(
                        settings.access().address(),
                        status.isSynced(),
                        status.writer().isLeader(),
                        status.writer().leader(),
                        status.updates(),
                        status.writer().writes(),
                        status.writer().pending(),
                        status.problems(),
                        status.kinds().stream().map(KubernetesComponent::row).toList(),
                        severities,
                        status.notices().stream()
                                .sorted(Comparator.comparing(ObjectNotice::severity)
                                        .reversed())
                                .limit(MAX_NOTICES)
                                .map(KubernetesComponent::row)
                                .toList()));
    }

    private static KubernetesRow.KindRow row(ControllerStatus.Watch watch) {
        return new KubernetesRow.KindRow(watch.kind().kind(), word(watch.state()), watch.objects(), watch.error());
    }

    private static KubernetesRow.NoticeRow row(ObjectNotice notice) {
        return new KubernetesRow.NoticeRow(
                notice.object().toString(), word(notice.severity()), notice.reason(), notice.message());
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public void beginDrain() {
        if (connection != null) {
            connection.resign();
        }
    }

    @Override
    public void close() {
        try (var _ = probes) {
            if (connection != null) {
                connection.close();
            }
        }
    }
}
