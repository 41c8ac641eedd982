package io.headgate.kubernetes.gateway;

import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.RedirectConfig;
import io.headgate.kubernetes.backend.ServiceBackends;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.cluster.ObjectId;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.cluster.ViewCache;
import io.headgate.kubernetes.gateway.routes.RouteContext;
import io.headgate.kubernetes.gateway.routes.RouteTranslator;
import io.headgate.kubernetes.translation.ControllerSettings;
import io.headgate.kubernetes.translation.ObjectNotice;
import io.headgate.kubernetes.translation.StatusUpdate;
import io.headgate.kubernetes.values.InvalidObjectException;
import io.headgate.kubernetes.values.ObjectValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Attaches routes to the listeners that their {@code parentRefs} select, and translates their rules. Confined to one
 * thread.
 *
 * <p>The rules are cached apart from the attachment, so that a change to a Gateway, such as a renewed certificate, does
 * not translate its routes again.
 */
final class RouteBinder {
    private static final List<HostPattern> ANY_HOSTNAME = List.of(Hostnames.ANY);

    private final ControllerSettings settings;
    private final RouteTranslator translator;
    private final ServiceBackends backends;
    private final ViewCache<ObjectId, Binding> bindings = new ViewCache<>();
    private final ViewCache<RulesKey, RouteRules> rules = new ViewCache<>();

    /**
     * A route's effect on this controller's Gateways.
     *
     * @param attachments each listener at most once
     */
    record BoundRoute(Map<ListenerKey, RouteAttachment> attachments, StatusUpdate status, List<ObjectNotice> notices) {}

    /** The identity of a listener. */
    record ListenerKey(ObjectKey gateway, String name) {}

    /** The fields of a route that decide where it attaches; {@code refusal} is null unless one is invalid. */
    private record Binding(
            List<ParentReference> parents,
            List<HostPattern> hostnames,
            @Nullable StatusCondition refusal) {}

    /** Identifies a translation of rules; {@code context} is null at layer 4. */
    private record RulesKey(ObjectId route, @Nullable RouteContext context) {}

    RouteBinder(ControllerSettings settings) {
        this.settings = settings;
        this.translator = new RouteTranslator(settings);
        this.backends = new ServiceBackends(settings);
    }

    /** Binds a route to this controller's {@code gateways}. {@code limits} names the operator's limits. */
    BoundRoute bind(ClusterView view, ClusterObject route, Map<ObjectKey, ParsedGateway> gateways, Set<String> limits) {
        Binding binding = bindings.get(view, route.id(), recorded -> read(current(recorded, route)));
        Map<ListenerKey, RouteAttachment> attachments = new LinkedHashMap<>();
        Map<ParentReference, List<StatusCondition>> parents = new LinkedHashMap<>();
        List<ObjectNotice> notices = new ArrayList<>();
        for (ParentReference parent : binding.parents) {
            ParsedGateway gateway = gateways.get(parent.gateway());
            if (gateway == null) {
                continue;
            }
            RouteRules attached = null;
            for (GatewayListener listener : gateway.listeners()) {
                List<HostPattern> hostnames = parent.selects(listener) ? hostnames(binding, listener) : List.of();
                if (!hostnames.isEmpty() && allows(view, listener, route)) {
                    attached = rules(view, route, context(gateway, listener, limits));
                    attachments.put(
                            new ListenerKey(parent.gateway(), listener.name()),
                            new RouteAttachment(hostnames, attached));
                }
            }
            if (attached != null) {
                parents.put(parent, attached.conditions());
                notices.addAll(attached.notices());
            } else {
                StatusCondition refusal =
                        binding.refusal != null ? binding.refusal : refusal(view, route, parent, gateway);
                // ResolvedRefs is reported all the same, and does not depend on the listener.
                var anyListener =
                        new RouteContext(RedirectConfig.Scheme.HTTP, 80, /* clientCertificate= */ null, limits);
                parents.put(parent, rules(view, route, anyListener).conditionsAfter(refusal));
                notices.add(refusal.notice(route.id(), ObjectNotice.Severity.REJECTED));
            }
        }
        var status =
                new ParentStatuses(ParentStatuses.Layout.ROUTE, settings.controllerName(), route.generation(), parents);
        return new BoundRoute(attachments, status, notices);
    }

    /** Returns the conditions of a BackendTLSPolicy. */
    List<StatusCondition> policyConditions(ClusterView view, ClusterObject policy) {
        return translator.policyConditions(view, policy).stream()
                .map(StatusCondition::of)
                .toList();
    }

    /** Drops what has not been used since the previous call. */
    void evictUnused() {
        bindings.evictUnused();
        rules.evictUnused();
    }

    /** Reads an object through the view of a cache, which makes the cached result depend on it. */
    static ClusterObject current(ClusterView view, ClusterObject object) {
        return Objects.requireNonNull(view.find(object.id().kind(), object.key()));
    }

    private static Binding read(ClusterObject route) {
        List<ParentReference> parents = new ArrayList<>();
        for (JsonNode json : route.spec().path("parentRefs")) {
            ParentReference parent = ParentReference.read(json, route.namespace());
            if (parent != null) {
                parents.add(parent);
            }
        }
        try {
            List<HostPattern> hostnames = new ArrayList<>();
            for (JsonNode json : route.spec().path("hostnames")) {
                hostnames.add(ObjectValues.host("spec.hostnames[" + hostnames.size() + "]", json.asString("")));
            }
            return new Binding(
                    List.copyOf(parents),
                    hostnames.isEmpty() ? ANY_HOSTNAME : List.copyOf(hostnames),
                    /* refusal= */ null);
        } catch (InvalidObjectException e) {
            var refusal = StatusCondition.notAccepted("UnsupportedValue", e.getMessage());
            return new Binding(List.copyOf(parents), List.of(), refusal);
        }
    }

    private static List<HostPattern> hostnames(Binding binding, GatewayListener listener) {
        if (listener.hostname() instanceof HostPattern.Any) {
            return binding.hostnames;
        }
        List<HostPattern> common = new ArrayList<>(1);
        for (HostPattern hostname : binding.hostnames) {
            HostPattern intersection = Hostnames.intersection(listener.hostname(), hostname);
            if (intersection != null) {
                common.add(intersection);
            }
        }
        return common;
    }

    private static boolean allows(ClusterView view, GatewayListener listener, ClusterObject route) {
        return listener.kinds().contains(route.id().kind())
                && listener.namespaces().allows(view, route.namespace());
    }

    /** Returns the reason why a route is attached to no listener of a parent. */
    private static StatusCondition refusal(
            ClusterView view, ClusterObject route, ParentReference parent, ParsedGateway gateway) {
        List<GatewayListener> selected =
                gateway.listeners().stream().filter(parent::selects).toList();
        String prefix = "No listener of " + gateway.object().id();
        if (selected.isEmpty()) {
            return StatusCondition.notAccepted(
                    "NoMatchingParent", prefix + " has the sectionName and port of the parentRef");
        }
        if (selected.stream().noneMatch(listener -> allows(view, listener, route))) {
            return StatusCondition.notAccepted(
                    "NotAllowedByListeners",
                    prefix + " that the parentRef selects allows kind "
                            + route.id().kind().kind() + " from namespace " + route.namespace());
        }
        return StatusCondition.notAccepted(
                "NoMatchingListenerHostname", prefix + " that allows the route matches one of its hostnames");
    }

    private static RouteContext context(ParsedGateway gateway, GatewayListener listener, Set<String> limits) {
        var scheme = listener.protocol() == ListenerProtocol.HTTPS
                ? RedirectConfig.Scheme.HTTPS
                : RedirectConfig.Scheme.HTTP;
        return new RouteContext(scheme, listener.port().number(), gateway.backendCertificate(), limits);
    }

    private RouteRules rules(ClusterView view, ClusterObject route, RouteContext context) {
        if (ListenerProtocol.HTTP.routeKinds().contains(route.id().kind())) {
            return rules.get(
                    view,
                    new RulesKey(route.id(), context),
                    recorded -> RouteRules.of(translator.translate(recorded, current(recorded, route), context)));
        }
        return rules.get(
                view,
                new RulesKey(route.id(), /* context= */ null),
                recorded -> Layer4Rules.translate(recorded, backends, current(recorded, route)));
    }
}
