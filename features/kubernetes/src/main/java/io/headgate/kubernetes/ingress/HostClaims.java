package io.headgate.kubernetes.ingress;

import io.headgate.configuration.model.HostPattern;
import io.headgate.kubernetes.ingress.IngressNotices.Reason;
import io.headgate.kubernetes.ingress.annotations.HostAnnotations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Decides which Ingresses take part in which host. Used for one translation. */
final class HostClaims {
    /** The origin of a name. */
    enum Role {
        /** The {@code host} of rules. */
        RULE,
        /** A {@code server-alias}, which serves the same paths as the host of the rules. */
        ALIAS,
        /** The name with or without {@code www.} that redirects to the host of the rules. */
        WWW_REDIRECT
    }

    /**
     * A name and all that its translation depends on.
     *
     * @param ruleHost the host in the rules of the Ingresses
     * @param ingresses oldest first; empty only for the host of requests that no Ingress serves
     * @param canaries oldest first
     */
    record Claim(
            HostPattern name,
            Role role,
            HostPattern ruleHost,
            List<ParsedIngress> ingresses,
            List<ParsedIngress> canaries) {}

    private final boolean reservesHosts;
    private final IngressNotices notices;
    private final Map<HostPattern, Claim> claims = new LinkedHashMap<>();

    /** The namespace of the oldest Ingress that has asked for each name. Empty unless hosts are reserved. */
    private final Map<HostPattern, String> owners = new HashMap<>();

    private HostClaims(boolean reservesHosts, IngressNotices notices) {
        this.reservesHosts = reservesHosts;
        this.notices = notices;
    }

    /** Returns one claim for each name, including {@link IngressRules#ANY_HOST}. Takes the Ingresses oldest first. */
    static Collection<Claim> of(List<ParsedIngress> ingresses, boolean reservesHosts, IngressNotices notices) {
        var hosts = new HostClaims(reservesHosts, notices);
        ingresses.stream().filter(ingress -> !ingress.isCanary()).forEach(hosts::addRules);
        ingresses.stream().filter(ParsedIngress::isCanary).forEach(hosts::addCanary);
        List.copyOf(hosts.claims.values()).forEach(hosts::addOtherNames);
        hosts.claim(IngressRules.ANY_HOST);
        return hosts.claims.values();
    }

    private void addRules(ParsedIngress ingress) {
        for (HostPattern host : ingress.hosts()) {
            if (mayUse(ingress, host)) {
                claim(host).ingresses().add(ingress);
                if (reservesHosts) {
                    otherNames(ingress, host).keySet().forEach(name -> owners.putIfAbsent(name, ingress.namespace()));
                }
            }
        }
    }

    private void addCanary(ParsedIngress canary) {
        for (HostPattern host : canary.hosts()) {
            Claim claim = claims.get(host);
            if (claim == null) {
                notices.add(canary.id(), Reason.CANARY_UNUSED, "No main Ingress has the host " + host + ".");
            } else if (mayUse(canary, host) && !canary.annotations().isBlocked()) {
                claim.canaries().add(canary);
            }
        }
    }

    /** A name in a rule takes precedence over an alias, as in ingress-nginx. */
    private void addOtherNames(Claim host) {
        for (ParsedIngress ingress : host.ingresses()) {
            otherNames(ingress, host.name()).forEach((name, role) -> {
                if (!mayUse(ingress, name)) {
                    return;
                }
                Claim other =
                        claims.putIfAbsent(name, new Claim(name, role, host.name(), host.ingresses(), host.canaries()));
                if (other != null && !other.ingresses().contains(ingress)) {
                    notices.add(
                            ingress.id(),
                            Reason.HOST_CONFLICT,
                            name + " is a host of another Ingress, and does not lead to " + host.name() + ".");
                }
            });
        }
    }

    private static Map<HostPattern, Role> otherNames(ParsedIngress ingress, HostPattern host) {
        HostAnnotations annotations = ingress.annotations().host();
        if (annotations.aliases().isEmpty() && !annotations.redirectsWww()) {
            return Map.of();
        }
        Map<HostPattern, Role> names = new LinkedHashMap<>();
        if (annotations.redirectsWww() && host instanceof HostPattern.Exact(var name)) {
            String other = name.startsWith("www.") ? name.substring("www.".length()) : "www." + name;
            if (HostPattern.parse(other) instanceof HostPattern.Exact valid) {
                names.put(valid, Role.WWW_REDIRECT);
            }
        }
        annotations.aliases().forEach(alias -> names.put(alias, Role.ALIAS));
        return Collections.unmodifiableMap(names);
    }

    /** Reserves a free name for the namespace of the Ingress. The notice does not reveal another tenant's namespace. */
    private boolean mayUse(ParsedIngress ingress, HostPattern name) {
        if (!reservesHosts
                || owners.computeIfAbsent(name, _ -> ingress.namespace()).equals(ingress.namespace())) {
            return true;
        }
        notices.add(
                ingress.id(),
                Reason.HOST_RESERVED,
                "The host " + name + " is reserved by an older Ingress in another namespace, and is ignored.");
        return false;
    }

    private Claim claim(HostPattern host) {
        return claims.computeIfAbsent(
                host, _ -> new Claim(host, Role.RULE, host, new ArrayList<>(1), new ArrayList<>(0)));
    }
}
