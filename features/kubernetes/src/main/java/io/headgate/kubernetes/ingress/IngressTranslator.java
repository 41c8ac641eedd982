package io.headgate.kubernetes.ingress;

import io.headgate.configuration.model.AuthenticatorConfig;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.kubernetes.backend.PublishedAddresses;
import io.headgate.kubernetes.backend.ServiceBackends;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.cluster.ObjectId;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.cluster.ResourceKind;
import io.headgate.kubernetes.cluster.ViewCache;
import io.headgate.kubernetes.ingress.HostClaims.Claim;
import io.headgate.kubernetes.ingress.annotations.NginxDefaults;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.translation.ClusterTranslation;
import io.headgate.kubernetes.translation.ClusterTranslator;
import io.headgate.kubernetes.translation.ClusterTranslator.Declared;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Translates the Ingresses of the controller's classes. Confined to one thread. */
public final class IngressTranslator implements ClusterTranslator {
    private final ControllerSettings settings;
    private final ServiceBackends backends;
    private final ViewCache<ControllerSettings, NginxDefaults> defaultsCache = new ViewCache<>();
    private ViewCache<Claim, MergedHost> hostCache = new ViewCache<>();
    private ViewCache<ObjectKey, ParsedIngress> ingressCache = new ViewCache<>();

    /** The operator's names with which {@link #ingressCache} was filled. */
    private Declared cachedFor = Declared.NONE;

    /** The defaults with which both caches were filled; null before the first translation. */
    private @Nullable NginxDefaults cachedDefaults;

    /**
     * The statuses of the previous translation. Addresses are removed only from Ingresses that this process has served,
     * because during a migration another controller may publish the same address.
     */
    private Map<ObjectId, IngressStatus> statuses = Map.of();

    public IngressTranslator(ControllerSettings settings) {
        this.settings = settings;
        backends = new ServiceBackends(settings);
    }

    @Override
    public ClusterTranslation translate(ClusterView cluster, Declared declared) {
        var notices = new IngressNotices();
        NginxDefaults defaults = defaultsCache.get(cluster, settings, view -> new NginxDefaults(view, settings));
        notices.addAll(defaults.notices(declared));
        List<ParsedIngress> ingresses = parse(cluster, declared, defaults);
        ingresses.forEach(ingress -> notices.addAll(ingress.notices()));
        List<MergedHost> hosts = new ArrayList<>();
        for (Claim claim : HostClaims.of(ingresses, settings.ingresses().reservesHosts(), notices)) {
            MergedHost host =
                    hostCache.get(cluster, claim, view -> new HostMerger(view, backends, claim, defaults).merge());
            notices.addAll(host.notices());
            hosts.add(host);
        }
        hostCache.evictUnused();
        statuses = statuses(cluster, ingresses);
        return new ClusterTranslation(
                IngressListeners.of(cluster, settings, defaults, hosts, notices),
                hosts.stream().flatMap(host -> host.configs().stream()).toList(),
                distinct(hosts, MergedHost::pools, pool -> pool.config().name()),
                distinct(hosts, MergedHost::limits, NamedLimit::name),
                distinct(hosts, MergedHost::authenticators, AuthenticatorConfig::name),
                Collections.unmodifiableMap(statuses),
                notices.toList(),
                /* owned= */ List.of());
    }

    /** Returns the Ingresses of the controller's classes, oldest first. */
    private List<ParsedIngress> parse(ClusterView cluster, Declared declared, NginxDefaults defaults) {
        if (!declared.equals(cachedFor) || !defaults.equals(cachedDefaults)) {
            cachedFor = declared;
            cachedDefaults = defaults;
            hostCache = new ViewCache<>();
            ingressCache = new ViewCache<>();
        }
        List<ParsedIngress> ingresses = cluster.all(ResourceKind.INGRESS).stream()
                .filter(IngressClasses.of(cluster, settings)::selects)
                .map(ingress -> ingressCache.get(cluster, ingress.key(), view -> parse(view, ingress.key(), defaults)))
                .toList();
        ingressCache.evictUnused();
        return ingresses;
    }

    private ParsedIngress parse(ClusterView view, ObjectKey key, NginxDefaults defaults) {
        // Read through the view, so that the cache sees a change of the Ingress itself.
        ClusterObject ingress = Objects.requireNonNull(view.find(ResourceKind.INGRESS, key));
        return new ParsedIngress(view, ingress, settings, cachedFor, defaults);
    }

    private Map<ObjectId, IngressStatus> statuses(ClusterView cluster, List<ParsedIngress> served) {
        var published = new IngressStatus.Published(PublishedAddresses.of(cluster, settings, settings.service()));
        Map<ObjectId, IngressStatus> next = LinkedHashMap.newLinkedHashMap(served.size());
        for (ParsedIngress ingress : served) {
            // Without an address the status stays as it is: external-dns would delete the records of an empty one.
            IngressStatus status = published.addresses().isEmpty() ? statuses.get(ingress.id()) : published;
            if (status != null) {
                next.put(ingress.id(), status);
            }
        }
        statuses.forEach((id, before) -> {
            if (!next.containsKey(id) && cluster.find(ResourceKind.INGRESS, id.key()) != null) {
                next.put(id, new IngressStatus.Withdrawn(before.addresses()));
            }
        });
        return next;
    }

    private static <T> List<T> distinct(
            List<MergedHost> hosts, Function<MergedHost, List<T>> parts, Function<T, String> name) {
        Map<String, T> byName = new LinkedHashMap<>();
        for (MergedHost host : hosts) {
            for (T part : parts.apply(host)) {
                byName.putIfAbsent(name.apply(part), part);
            }
        }
        return List.copyOf(byName.values());
    }
}
