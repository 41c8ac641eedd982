package io.headgate.kubernetes.testing;

import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.NamedObjects;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.kubernetes.backend.LoopbackEndpoints;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ClusterState;
import io.headgate.kubernetes.cluster.ObjectId;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.cluster.ResourceKind;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.translation.ClusterTranslation;
import io.headgate.kubernetes.translation.ClusterTranslator;
import io.headgate.kubernetes.values.ListenerBuilder;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestWorkers;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Serves a translator's result with a real proxy. Each listener gets a free port on loopback instead of its own. A
 * change of the cluster is translated and served by the time that its result is asked for. Confined to one thread, but
 * requests may be sent on others.
 *
 * {@snippet :
 * try (var bed = new TranslationTestbed(IngressTranslator::new)) {
 *     bed.service("shop/web", 80);
 *     bed.apply(manifests);
 *     assertEquals("shop/web", bed.request("ingress-http", "shop.example.com", "/").send().backend());
 * }
 * }
 */
public final class TranslationTestbed implements AutoCloseable {
    public static final ControllerSettings SETTINGS =
            ControllerSettings.defaults("headgate", ControllerSettings.Ingresses.DEFAULT);

    private static final SourcePosition POSITION = SourcePosition.wholeFile("testbed");

    /** A configuration needs a listener, and a translation may have none. */
    private static final ListenerConfig PLACEHOLDER = new ListenerBuilder(SETTINGS, POSITION, "testbed", 80).http();

    private final ClusterTranslator translator;
    private final ClusterState cluster = new ClusterState();
    private final Proxy proxy = new Proxy(TestWorkers.orElse(1), IoTransport.AUTO, _ -> {});
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<EchoBackend> backends = new ArrayList<>();
    private final Map<String, InetSocketAddress> addresses = new HashMap<>();
    private SnapshotCompiler compiler = compiler(List.of());
    private Consumer<Configuration> adoption = _ -> {};
    private ClusterTranslator.Declared declared = ClusterTranslator.Declared.NONE;
    /** Null after a change. */
    private @Nullable ClusterTranslation served;

    private long revision;

    public TranslationTestbed(Function<ControllerSettings, ClusterTranslator> translator) {
        this(SETTINGS, translator);
    }

    public TranslationTestbed(ControllerSettings settings, Function<ControllerSettings, ClusterTranslator> translator) {
        this.translator = translator.apply(settings);
    }

    private static SnapshotCompiler compiler(List<FilterProvider> providers) {
        return new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]), providers);
    }

    /** Uses a node's filters, such as authenticators. {@code adoption} gets each configuration that is served. */
    public void useFilters(List<FilterProvider> providers, Consumer<Configuration> adoption) {
        compiler = compiler(providers);
        this.adoption = adoption;
        served = null;
    }

    public void declare(ClusterTranslator.Declared names) {
        declared = names;
        served = null;
    }

    /** Returns the cluster, which the caller may change before its next call of the testbed. */
    public ClusterState cluster() {
        served = null;
        return cluster;
    }

    /** Adds or replaces objects. */
    public void apply(String yaml) {
        Manifests.apply(cluster(), yaml);
    }

    public void delete(ResourceKind kind, String key) {
        var id = new ObjectId(kind, kind.isNamespaced() ? Manifests.key(key) : new ObjectKey("", key));
        if (!cluster().remove(id)) {
            throw new AssertionError(id + " does not exist");
        }
    }

    /** Adds a Secret with a new self-signed certificate, and returns that. */
    public CertifiedKey tlsSecret(String key, String... hosts) throws GeneralSecurityException {
        CertifiedKey certificate = Manifests.certificate(hosts);
        apply(Manifests.tlsSecret(key, certificate));
        return certificate;
    }

    public EchoBackend service(String key, int port) {
        return service(key, port, EchoBackend.Protocol.HTTP1);
    }

    /**
     * Adds a port with one ready pod to a Service, which is created if need be. The first port is named {@code http},
     * and others {@code port-NUMBER}. An h2c port has that {@code appProtocol}.
     */
    public EchoBackend service(String key, int port, EchoBackend.Protocol protocol) {
        return expose(key, port, protocol, backend(key, protocol));
    }

    /** Like {@link #service}, for a pod that serves TLS with this certificate. */
    public EchoBackend tlsService(String key, int port, CertifiedKey certificate) {
        return expose(key, port, EchoBackend.Protocol.TLS, start(key, EchoBackend.Protocol.TLS, certificate));
    }

    private EchoBackend expose(String key, int number, EchoBackend.Protocol protocol, EchoBackend backend) {
        ObjectKey service = Manifests.key(key);
        ClusterObject existing = cluster.find(ResourceKind.SERVICE, service);
        String portName = existing == null ? "http" : "port-" + number;
        ObjectNode json = existing == null
                ? JsonNodeFactory.instance.objectNode()
                : (ObjectNode) existing.content().deepCopy();
        json.putObject("metadata").put("namespace", service.namespace()).put("name", service.name());
        ObjectNode port = json.withObjectProperty("spec")
                .withArrayProperty("ports")
                .addObject()
                .put("name", portName)
                .put("port", number)
                .put("protocol", protocol == EchoBackend.Protocol.UDP ? "UDP" : "TCP");
        if (protocol == EchoBackend.Protocol.H2C) {
            port.put("appProtocol", "kubernetes.io/h2c");
        }
        cluster().put(ClusterObject.of(ResourceKind.SERVICE, json));
        endpoint(key, portName, backend, "ready: true");
        return backend;
    }

    /** Starts a backend that no EndpointSlice names yet. With TLS, it has a certificate for {@code pod.test}. */
    public EchoBackend backend(String name, EchoBackend.Protocol protocol) {
        try {
            return start(
                    name, protocol, protocol == EchoBackend.Protocol.TLS ? Manifests.certificate("pod.test") : null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private EchoBackend start(String name, EchoBackend.Protocol protocol, @Nullable CertifiedKey certificate) {
        try {
            var backend = new EchoBackend(loops, name, protocol, certificate);
            backends.add(backend);
            return backend;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Adds or replaces the EndpointSlice that makes a backend a pod of a Service.
     *
     * @param conditions such as {@code ready: false, serving: true, terminating: true}
     */
    public void endpoint(String service, String portName, EchoBackend backend, String conditions) {
        ObjectKey key = Manifests.key(service);
        apply("""
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: { namespace: "%s", name: pod-%d, labels: { kubernetes.io/service-name: "%s" } }
                addressType: IPv4
                ports: [{ name: "%s", port: %d }]
                endpoints: [{ addresses: [127.0.0.1], conditions: { %s } }]
                """.formatted(
                        key.namespace(), backends.indexOf(backend), key.name(), portName, backend.port(), conditions));
    }

    /** Returns the translation of the current objects, which is being served. */
    public ClusterTranslation translation() {
        if (served == null) {
            ClusterTranslation translation = translator.translate(cluster, declared);
            Configuration configuration = configuration(translation);
            try {
                proxy.swap(compiler.compile(configuration, ++revision));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            adoption.accept(configuration);
            served = translation;
        }
        return served;
    }

    private Configuration configuration(ClusterTranslation translation) {
        return new Configuration(
                POSITION,
                new NamedObjects(Map.of(
                        ObjectKind.LIMITS, translation.limits(),
                        ObjectKind.AUTHENTICATORS, translation.authenticators())),
                /* admin= */ null,
                /* sql= */ null,
                /* accessLog= */ null,
                /* outboundProxy= */ null,
                Duration.ZERO,
                Configuration.DEFAULT_DRAIN,
                Configuration.DEFAULT_DRAIN,
                /* dns= */ null,
                /* delivery= */ null,
                Stream.concat(translation.listeners().stream(), Stream.of(PLACEHOLDER))
                        .map(this::onFreePort)
                        .toList(),
                translation.hosts(),
                translation.pools().stream()
                        .map(pool -> pool.config().with(LoopbackEndpoints.of(cluster, pool)))
                        .toList());
    }

    /** Copies a listener of any protocol with another {@code bind}. */
    private ListenerConfig onFreePort(ListenerConfig listener) {
        InetSocketAddress bind = addresses.computeIfAbsent(listener.name(), _ -> FreePorts.nextAddress());
        RecordComponent[] components = listener.getClass().getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < components.length; i++) {
                types[i] = components[i].getType();
                values[i] = components[i].getName().equals("bind")
                        ? bind
                        : components[i].getAccessor().invoke(listener);
            }
            return listener.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot copy " + listener.name(), e);
        }
    }

    /** Returns the address at which a listener is served. */
    public InetSocketAddress address(String listener) {
        return Objects.requireNonNull(addresses.get(listener(listener).name()));
    }

    /** Prepares a request, which uses TLS if the listener is https. */
    public TestbedRequest request(String listener, String host, String target) {
        boolean isTls = listener(listener).protocol().equals("https");
        return new TestbedRequest(loops, address(listener), isTls, host, target);
    }

    private ListenerConfig listener(String name) {
        List<ListenerConfig> listeners = translation().listeners();
        return listeners.stream()
                .filter(listener -> listener.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no listener " + name + " among "
                        + listeners.stream().map(ListenerConfig::name).toList()));
    }

    public Proxy proxy() {
        return proxy;
    }

    @Override
    public void close() {
        proxy.close();
        backends.forEach(EchoBackend::close);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
