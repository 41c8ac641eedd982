package io.headgate.console.pages;

import io.headgate.configuration.filter.access.AccessPolicy;
import io.headgate.configuration.filter.auth.AuthRule;
import io.headgate.configuration.filter.publish.PublishConfig;
import io.headgate.configuration.filter.publish.WebhookVerification;
import io.headgate.configuration.model.ClientAuthConfig;
import io.headgate.configuration.model.ConcurrencyLimitConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.QuotaConfig;
import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.console.data.AuthenticatorText;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.Href;
import io.headgate.console.data.LimitedKey;
import io.headgate.console.data.RouteSummary;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.PageBlock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Shows a route's authentication, access list, limits and TLS. It reads the node's active configuration, so it works
 * with every source of that. It shows names, addresses and rules, and never a key, a secret or an override.
 */
record RouteProtection(PageRequest request, FleetSnapshot fleet) {
    private static final int MAX_CERTIFICATES = 5;

    private record Setting(String kind, Cell value, Cell state) {
        Setting(String kind, Cell value) {
            this(kind, value, Cell.of(List.of()));
        }
    }

    /** Returns whether a route is public or protected, and by what, for a list of routes. */
    Cell summary(RouteSummary route) {
        List<String> guards = guards(route);
        String limits = route.config().limits().isEmpty()
                ? ""
                : Formats.count(route.config().limits().size(), "limit");
        String note = Stream.concat(guards.stream(), Stream.of(limits))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
        if (route.config().visibility() != RouteConfig.Visibility.PUBLIC) {
            return Cell.badge(StatusLevel.NEUTRAL, "internal").withNote(note);
        }
        return (guards.isEmpty()
                        ? Cell.badge(StatusLevel.NEUTRAL, "public")
                        : Cell.badge(StatusLevel.GOOD, "protected"))
                .withNote(note);
    }

    /** Returns what keeps an arbitrary client out. A list that only denies some networks does not. */
    private List<String> guards(RouteSummary route) {
        RouteConfig config = route.config();
        List<String> guards = new ArrayList<>();
        config.filter(AuthRule.class).ifPresent(rule -> {
            List<String> names = rule.condition().authenticators().distinct().toList();
            guards.add(names.isEmpty() ? "auth rule" : "auth " + String.join(", ", names));
        });
        config.filter(AccessPolicy.class)
                .filter(access -> !access.allowsUnlisted())
                .ifPresent(_ -> guards.add("access list"));
        verification(config).ifPresent(_ -> guards.add("signature"));
        HostConfig host = host(route);
        List<ListenerConfig.Http> serving = listeners(route).stream()
                .filter(listener -> redirect(host, listener) == 0)
                .toList();
        if (!serving.isEmpty()
                && serving.stream()
                        .map(listener -> host.clientAuth(listener.clientAuth()))
                        .allMatch(policy -> policy != null && policy.mode() == ClientAuthConfig.Mode.REQUIRED)) {
            guards.add("client certificate");
        }
        return guards;
    }

    private static Optional<WebhookVerification> verification(RouteConfig route) {
        return route.filter(PublishConfig.class).map(PublishConfig::verification);
    }

    /** Returns the tables for a route's page. */
    PageBlock tables(RouteSummary route) {
        List<Setting> access = new ArrayList<>(authentication(route.config()));
        access.add(accessList(route.config()));
        route.config().limits().forEach(name -> limit(name).ifPresent(access::add));
        if (route.config().limits().isEmpty()) {
            access.add(new Setting("Limits", Cell.of("None")));
        }
        List<Setting> tls = listeners(route).stream()
                .flatMap(listener -> tls(host(route), listener).stream())
                .toList();
        return () -> table("Authentication and limits", access, "access").html()
                + table("TLS", tls, "tls").html();
    }

    private DataTable<Setting> table(String title, List<Setting> settings, String parameter) {
        return new DataTable<>(title, settings)
                .paged(request.self(), parameter)
                .column("Setting", setting -> Cell.of(setting.kind))
                .column("Value", Setting::value)
                .column("State", Setting::state);
    }

    private List<Setting> authentication(RouteConfig route) {
        List<Setting> settings = new ArrayList<>();
        route.filter(AuthRule.class).ifPresent(rule -> {
            settings.add(new Setting("Authentication", Cell.code(AuthenticatorText.rule(rule.condition()))));
            rule.condition()
                    .authenticators()
                    .distinct()
                    .flatMap(name -> AuthenticatorPage.find(fleet, name).stream())
                    .forEach(config -> settings.add(new Setting(
                            "Authenticator",
                            Cell.of(config.name())
                                    .linkedTo(Href.to("authenticator", config.name()))
                                    .withNote(AuthenticatorText.credentials(config) + "; "
                                            + AuthenticatorText.source(config)),
                            AuthenticatorPage.state(fleet.rows().where("authenticators", "name", config.name())))));
        });
        verification(route)
                .ifPresent(signature -> settings.add(new Setting(
                        "Webhook signature", Cell.of(signature.provider().word()))));
        return settings.isEmpty() ? List.of(new Setting("Authentication", Cell.of("None"))) : settings;
    }

    private static Setting accessList(RouteConfig route) {
        AccessPolicy access = route.filter(AccessPolicy.class).orElse(null);
        if (access == null) {
            return new Setting("Access list", Cell.of("None"));
        }
        String lists = Stream.of(
                        access.allowed().size() == 0 ? "" : "allow " + AuthenticatorText.networks(access.allowed()),
                        access.denied().size() == 0 ? "" : "deny " + AuthenticatorText.networks(access.denied()))
                .filter(list -> !list.isEmpty())
                .collect(Collectors.joining("; "));
        return new Setting(
                "Access list",
                Cell.code(lists).withNote("Other clients are " + (access.allowsUnlisted() ? "allowed" : "denied")));
    }

    private Optional<Setting> limit(String name) {
        Cell link = Cell.of(name).linkedTo(Href.to("limit", name));
        return Optional.ofNullable(fleet.configuration()).stream()
                .flatMap(configuration -> configuration.all(ObjectKind.LIMITS).stream())
                .filter(limit -> limit.name().equals(name))
                .findFirst()
                .map(limit -> switch (limit) {
                    case RateLimitConfig rate ->
                        new Setting(
                                "Rate limit",
                                link.withNote(rate.quota().rate() + ", burst "
                                        + rate.quota().burst() + ", by "
                                        + rate.key().stream()
                                                .map(RateLimitConfig.KeyPart::written)
                                                .collect(Collectors.joining(" "))
                                        + (rate.plans() == null ? "" : "; has plans")),
                                limitState("top_keys", name, rate.isShadow()));
                    case QuotaConfig quota ->
                        new Setting(
                                "Quota",
                                link.withNote(quota.writtenQuota() + ", by " + quota.writtenKey()),
                                limitState("top_quota_keys", name, quota.isShadow()));
                    case ConcurrencyLimitConfig concurrency ->
                        new Setting(
                                "Concurrency limit",
                                link.withNote((concurrency.isAdaptive() ? "adaptive, " : "") + "at most "
                                        + concurrency.max() + " requests"),
                                limitState("top_keys", name, concurrency.isShadow()));
                });
    }

    private Cell limitState(String table, String name, boolean isShadow) {
        if (isShadow) {
            return Cell.badge(StatusLevel.NEUTRAL, "shadow mode");
        }
        long keys = LimitedKey.of(fleet.rows().rows(table)).stream()
                .filter(key -> key.recent() > 0
                        && (key.limit().equals(name) || key.limit().startsWith(name + RateLimitConfig.PLAN_SEPARATOR)))
                .count();
        return keys == 0
                ? Cell.badge(StatusLevel.GOOD, "enforced")
                : Cell.badge(StatusLevel.WARNING, "rejecting " + Formats.count(keys, "key"));
    }

    private HostConfig host(RouteSummary route) {
        return fleet.host(route.host()).orElseThrow().config();
    }

    private List<ListenerConfig.Http> listeners(RouteSummary route) {
        List<String> names = route.config().listeners().isEmpty()
                ? host(route).listeners()
                : route.config().listeners();
        return Optional.ofNullable(fleet.configuration()).stream()
                .flatMap(configuration -> configuration.listeners().stream())
                .flatMap(listener -> listener instanceof ListenerConfig.Http http && names.contains(http.name())
                        ? Stream.of(http)
                        : Stream.empty())
                .toList();
    }

    /** Returns the status with which a listener redirects a host's requests to HTTPS; 0 if it serves them. */
    private static int redirect(HostConfig host, ListenerConfig.Http listener) {
        if (!(listener.transport() instanceof ListenerConfig.Transport.ClearText(var ofListener))) {
            return 0;
        }
        Integer ofHost = host.tls() == null ? null : host.tls().redirect();
        return ofListener != null ? ofListener.status() : Objects.requireNonNullElse(ofHost, 0);
    }

    private List<Setting> tls(HostConfig host, ListenerConfig.Http listener) {
        Cell link = Cell.of(listener.name()).linkedTo(Href.to("listener", listener.name()));
        ListenerConfig.Transport.Tls tls = listener.termination();
        if (tls == null) {
            int status = redirect(host, listener);
            return List.of(new Setting(
                    "Listener",
                    link,
                    status == 0
                            ? Cell.badge(StatusLevel.NEUTRAL, "no TLS")
                            : Cell.badge(StatusLevel.GOOD, "redirects to HTTPS").withNote("with status " + status)));
        }
        List<Setting> settings = new ArrayList<>();
        settings.add(new Setting(
                "Listener",
                link,
                Cell.badge(StatusLevel.GOOD, "TLS " + tls.minVersion().word() + " or later")));
        List<Setting> certificates = host.issuer() == null ? files(host, listener.name(), tls) : managed(host);
        settings.addAll(
                certificates.isEmpty()
                        ? List.of(new Setting("Certificate", Cell.of("None for this host's names")))
                        : certificates);
        ClientAuthConfig clients = host.clientAuth(listener.clientAuth());
        settings.add(new Setting(
                "Client certificates",
                clients == null
                        ? Cell.of("Not requested")
                        : Cell.of(clients.mode().word())
                                .withNote("CAs from " + clients.ca()
                                        + (clients.crl() == null ? "" : ", CRLs from " + clients.crl()))));
        return Collections.unmodifiableList(settings);
    }

    private List<Setting> managed(HostConfig host) {
        return fleet.managedCertificates().stream()
                .filter(name -> isFor(host, List.of(name.text("name"))))
                .limit(MAX_CERTIFICATES)
                .map(name -> certificate(
                        name.text("name"),
                        "managed, from issuer " + name.text("issuer"),
                        name.first().time("not_after"),
                        CertificatesPage.managedState(name.first())))
                .toList();
    }

    /** Kubernetes Secrets have no file, and are listed as {@code LISTENER/PATTERN}. */
    private List<Setting> files(HostConfig host, String listener, ListenerConfig.Transport.Tls tls) {
        Set<String> served = tls.certificates().stream()
                .map(certificate -> certificate.cert().toString())
                .collect(Collectors.toSet());
        return fleet.certificateFiles().stream()
                .map(RowGroup::first)
                .filter(file ->
                        served.contains(file.text("file")) || file.text("file").startsWith(listener + "/"))
                .filter(file -> isFor(host, file.texts("names")))
                .limit(MAX_CERTIFICATES)
                .map(file -> certificate(
                        file.text("file"),
                        "for " + ProblemCollector.listed(file.texts("names")),
                        file.time("ends"),
                        CertificatesPage.fileState(file, request.now())))
                .toList();
    }

    private Setting certificate(String name, String origin, @Nullable Instant end, Cell state) {
        String expiry = end == null
                ? ""
                : (end.isAfter(request.now()) ? "; expires " : "; expired ") + Formats.relative(end, request.now());
        return new Setting(
                "Certificate",
                Cell.of(name).linkedTo(Href.to("certificates").with("q", name)).withNote(origin + expiry),
                state);
    }

    /** Returns whether a certificate with these names can be served for one of a host's names. */
    private static boolean isFor(HostConfig host, List<String> certified) {
        return host.names().stream().anyMatch(pattern -> switch (pattern) {
            case HostPattern.Exact(var name) ->
                certified.stream()
                        .anyMatch(each ->
                                each.equalsIgnoreCase(name) || each.equalsIgnoreCase(name.replaceFirst("^[^.]*", "*")));
            case HostPattern.Wildcard _ ->
                certified.stream()
                        .anyMatch(each -> each.endsWith(pattern.toString().substring(1)));
            case HostPattern.Any _ -> true;
        });
    }
}
