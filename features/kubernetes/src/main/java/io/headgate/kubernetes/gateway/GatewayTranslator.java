package io.headgate.kubernetes.gateway;

import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.kubernetes.backend.BackendPool;
import io.headgate.kubernetes.backend.ServiceBackends;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.cluster.ObjectId;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.cluster.ResourceKind;
import io.headgate.kubernetes.cluster.ViewCache;
import io.headgate.kubernetes.gateway.routes.BackendTlsPolicies;
import io.headgate.kubernetes.gateway.routes.RouteContext;
import io.headgate.kubernetes.gateway.routes.RouteTranslator;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.translation.ClusterTranslation;
import io.headgate.kubernetes.translation.ClusterTranslator;
import io.headgate.kubernetes.translation.ObjectNotice;
import io.headgate.kubernetes.translation.OwnedObject;
import io.headgate.kubernetes.translation.StatusUpdate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Translates the GatewayClasses of this controller, their Gateways and the routes on them. Confined to one thread. */
public final class GatewayTranslator implements ClusterTranslator {
    private static final List<ResourceKind> ROUTE_KINDS = List.of(
            ResourceKind.HTTP_ROUTE,
            ResourceKind.GRPC_ROUTE,
            ResourceKind.TLS_ROUTE,
            ResourceKind.TCP_ROUTE,
            ResourceKind.UDP_ROUTE);

    private final ControllerSettings settings;
    private final RouteTranslator httpRoutes;
    private final ServiceBackends backends;
    private final ViewCache<GatewayKey, ParsedGateway> parsedGateways = new ViewCache<>();
    private final ViewCache<ServiceKey, GatewayService> services = new ViewCache<>();
    private final ViewCache<String, PortAssignments> storedPorts = new ViewCache<>();

    /** By the instance of the route, which is replaced when the route changes. */
    private IdentityHashMap<ClusterObject, RouteBinder> binders = new IdentityHashMap<>();

    /** The hosts of the ports that the last translation has served. */
    private Map<GatewayPort, Map<HostPattern, PortListeners.OwnRoutes>> hostCaches = Map.of();

    private RouteBinder.Parents parents = new RouteBinder.Parents(Map.of(), Set.of());

    private record GatewayKey(ObjectKey gateway, StatusCondition classAccepted) {}

    private record ServiceKey(ObjectKey gateway, Map<GatewayPort, Integer> ports) {}

    public GatewayTranslator(ControllerSettings settings) {
        this.settings = settings;
        this.httpRoutes = new RouteTranslator(settings);
        this.backends = new ServiceBackends(settings);
    }

    @Override
    public ClusterTranslation translate(ClusterView cluster, Declared declared) {
        ClusterTranslation translation = new Pass(cluster).translate(declared);

        parsedGateways.evictUnused();
        services.evictUnused();
        return translation;
    }

    private RouteRules translateRules(ClusterView view, ClusterObject route, RouteContext context) {
        return ListenerProtocol.HTTP.routeKinds().contains(route.id().kind())
                ? RouteRules.of(httpRoutes.translate(view, route, context))
                : Layer4Rules.translate(view, backends, route);
    }

    /** Reads an object through the view of a cache, which makes the cached result depend on it. */
    private static ClusterObject current(ClusterView view, ClusterObject object) {
        return Objects.requireNonNull(view.find(object.id().kind(), object.key()));
    }

    /** The state of one translation. */
    private final class Pass {
        private final ClusterView cluster;
        private final Map<ObjectKey, ParsedGateway> gateways = new LinkedHashMap<>();
        private final Map<RouteAttachment.ListenerKey, List<RouteAttachment>> attachments = new LinkedHashMap<>();

        private final List<ListenerConfig> listeners = new ArrayList<>();
        private final List<HostConfig> hosts = new ArrayList<>();
        private final Map<String, BackendPool> pools = new LinkedHashMap<>();
        private final Map<ObjectId, StatusUpdate> statuses = LinkedHashMap.newLinkedHashMap(binders.size());
        private final Set<ObjectNotice> notices = new LinkedHashSet<>();
        private final List<OwnedObject> owned = new ArrayList<>();
        private final Map<GatewayPort, Map<HostPattern, PortListeners.OwnRoutes>> usedHostCaches = new HashMap<>();

        Pass(ClusterView cluster) {
            this.cluster = cluster;
        }

        ClusterTranslation translate(Declared declared) {
            readGateways(readClasses());
            bindRoutes(declared.limits());
            reportPolicies();
            PortAssignments stored =
                    storedPorts.get(cluster, settings.namespace(), view -> PortAssignments.read(view, settings));
            PortAssignments next = stored.next(cluster, wantedPorts(stored));
            next.configMap().ifPresent(owned::add);
            gateways.forEach((key, gateway) -> {
                serve(gateway, stored.of(key));
                publish(gateway, stored.of(key), next.of(key));
            });
            hostCaches = usedHostCaches;
            return new ClusterTranslation(
                    listeners,
                    hosts,
                    List.copyOf(pools.values()),
                    /* limits= */ List.of(),
                    /* authenticators= */ List.of(),
                    statuses,
                    List.copyOf(notices),
                    owned);
        }

        /** Returns the {@code Accepted} conditions of this controller's classes, by their names. */
        private Map<String, StatusCondition> readClasses() {
            Map<String, StatusCondition> classes = new HashMap<>();
            for (ClusterObject gatewayClass : cluster.all(ResourceKind.GATEWAY_CLASS)) {
                if (gatewayClass.spec().path("controllerName").asString("").equals(settings.controllerName())) {
                    var status = GatewayClassStatus.of(gatewayClass);
                    statuses.put(gatewayClass.id(), status);
                    classes.put(gatewayClass.key().name(), status.accepted());
                    if (!status.accepted().isTrue()) {
                        notices.add(status.accepted().notice(gatewayClass.id(), ObjectNotice.Severity.REJECTED));
                    }
                }
            }
            return classes;
        }

        private void readGateways(Map<String, StatusCondition> classes) {
            for (ClusterObject object : cluster.all(ResourceKind.GATEWAY)) {
                StatusCondition classAccepted =
                        classes.get(object.spec().path("gatewayClassName").asString(""));
                if (classAccepted != null) {
                    ParsedGateway gateway = parsedGateways.get(
                            cluster,
                            new GatewayKey(object.key(), classAccepted),
                            view -> GatewayReader.read(view, settings, current(view, object), classAccepted));
                    gateways.put(object.key(), gateway);
                    notices.addAll(gateway.notices());
                }
            }
        }

        private void bindRoutes(Set<String> limits) {
            parents = parents.with(gateways, limits);
            IdentityHashMap<ClusterObject, RouteBinder> previous = binders;
            binders = new IdentityHashMap<>(previous.size());
            for (ResourceKind kind : ROUTE_KINDS) {
                for (ClusterObject route : cluster.all(kind)) {
                    RouteBinder binder = previous.get(route);
                    if (binder == null) {
                        binder = new RouteBinder(
                                route, settings.controllerName(), GatewayTranslator.this::translateRules);
                    }
                    binders.put(route, binder);
                    RouteBinder.BoundRoute bound = binder.bind(cluster, parents);
                    statuses.put(route.id(), bound.status());
                    notices.addAll(bound.notices());
                    for (RouteAttachment attachment : bound.attachments()) {
                        attachments
                                .computeIfAbsent(attachment.listener(), _ -> new ArrayList<>())
                                .add(attachment);
                    }
                }
            }
        }

        private List<RouteAttachment> attachmentsOf(GatewayListener listener) {
            return attachments.getOrDefault(RouteAttachment.ListenerKey.of(listener), List.of());
        }

        /** Gives each BackendTLSPolicy an entry for each Gateway with a route to one of the policy's Services. */
        private void reportPolicies() {
            List<ClusterObject> policies = cluster.all(ResourceKind.BACKEND_TLS_POLICY);
            Map<ObjectKey, Set<ObjectKey>> gatewaysByService = policies.isEmpty() ? Map.of() : gatewaysByService();
            for (ClusterObject policy : policies) {
                Set<ObjectKey> ancestors = new TreeSet<>();
                for (ObjectKey service : BackendTlsPolicies.targets(policy)) {
                    ancestors.addAll(gatewaysByService.getOrDefault(service, Set.of()));
                }
                List<StatusCondition> conditions = ancestors.isEmpty()
                        ? List.of()
                        : httpRoutes.policyConditions(cluster, policy).stream()
                                .map(StatusCondition::of)
                                .toList();
                Map<ParentReference, List<StatusCondition>> entries = new LinkedHashMap<>();
                ancestors.forEach(gateway -> entries.put(ParentReference.to(gateway), conditions));
                statuses.put(
                        policy.id(),
                        new ParentStatuses(
                                ParentStatuses.Layout.POLICY, settings.controllerName(), policy.generation(), entries));
            }
        }

        private Map<ObjectKey, Set<ObjectKey>> gatewaysByService() {
            Map<ObjectKey, Set<ObjectKey>> byService = new HashMap<>();
            attachments.forEach((listener, routes) -> {
                for (RouteAttachment route : routes) {
                    for (ObjectKey service : route.rules().services()) {
                        byService.computeIfAbsent(service, _ -> new HashSet<>()).add(listener.gateway());
                    }
                }
            });
            return byService;
        }

        /**
         * Returns the ports that need a port in the pods. One that has it keeps it while its listeners are invalid, so
         * that a mistake does not cost a Gateway its Service and its address.
         */
        private Set<GatewayPort> wantedPorts(PortAssignments stored) {
            Set<GatewayPort> wanted = new LinkedHashSet<>();
            gateways.forEach((key, gateway) -> {
                for (GatewayListener listener : gateway.listeners()) {
                    boolean isAccepted =
                            gateway.accepted().isTrue() && listener.accepted().isTrue();
                    if (isAccepted || stored.of(key).containsKey(listener.port())) {
                        wanted.add(listener.port());
                    }
                }
            });
            return wanted;
        }

        private void serve(ParsedGateway gateway, Map<GatewayPort, Integer> podPorts) {
            gateway.ports().forEach((port, ofPort) -> {
                Integer podPort = podPorts.get(port);
                if (podPort != null && ofPort.stream().anyMatch(gateway::serves)) {
                    var merged = new PortListeners(gateway, ofPort, this::attachmentsOf);
                    listeners.add(merged.listener(settings, podPort));
                    hosts.addAll(merged.hosts(
                            usedHostCaches.computeIfAbsent(port, _ -> hostCaches.getOrDefault(port, new HashMap<>()))));
                    merged.pools()
                            .forEach(pool -> pools.putIfAbsent(pool.config().name(), pool));
                }
            });
        }

        /** Adds a Gateway's Service, which leads only to stored ports, and its status. */
        private void publish(ParsedGateway gateway, Map<GatewayPort, Integer> stored, Map<GatewayPort, Integer> next) {
            ClusterObject object = gateway.object();
            Map<GatewayPort, Integer> ports = gateway.http3().withUdp(stored);
            GatewayService service = services.get(
                    cluster,
                    new ServiceKey(object.key(), ports),
                    view -> GatewayService.of(view, settings, current(view, object), ports));
            owned.addAll(service.objects());
            StatusCondition obstacle = lastingObstacle(gateway, service, next);
            if (obstacle != null) {
                notices.add(obstacle.notice(object.id(), ObjectNotice.Severity.DEGRADED));
            } else if (service.addresses().isEmpty()) {
                obstacle = StatusCondition.notProgrammed(
                        "AddressNotAssigned", "Service " + GatewayService.key(object.key()) + " has no address yet");
            }
            Map<String, Integer> attachedRoutes = new HashMap<>();
            for (GatewayListener listener : gateway.listeners()) {
                long accepted = attachmentsOf(listener).stream()
                        .filter(attachment -> attachment.rules().isAccepted())
                        .count();
                attachedRoutes.put(listener.name(), (int) accepted);
            }
            statuses.put(object.id(), new GatewayStatus(gateway, attachedRoutes, service.addresses(), obstacle));
        }

        /** Returns a reason why clients cannot reach a Gateway that will not pass without help, or null. */
        private @Nullable StatusCondition lastingObstacle(
                ParsedGateway gateway, GatewayService service, Map<GatewayPort, Integer> podPorts) {
            if (service.conflict() != null) {
                return StatusCondition.notProgrammed(
                        "AddressNotAssigned",
                        service.conflict()
                                + " exists and does not belong to Headgate. Delete it, or rename the Gateway.");
            }
            if (gateway.listeners().stream()
                    .anyMatch(each -> gateway.serves(each) && !podPorts.containsKey(each.port()))) {
                return StatusCondition.notProgrammed(
                        "NoResources", "No port in " + settings.gatewayPorts() + " is free. Widen --gateway-ports.");
            }
            return null;
        }
    }
}
