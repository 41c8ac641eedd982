package io.headgate.console.data;

import io.headgate.systables.TrafficCount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the pools, endpoints, hosts and routes that fail, are slow or reject most requests. Confined to one thread. */
final class TrafficAttention {
    /** A smaller difference between medians can be the distance to another site. */
    private static final double SLOW_MARGIN_MILLIS = 200;

    /** A median of fewer requests is chance. */
    private static final int MIN_REQUESTS = 5;

    /** Enough to recognize a scanner that has just begun. */
    private static final int MIN_REJECTIONS = 10;

    /** The share of server errors from which a route is listed. */
    private static final double FAILING_PERCENT = 1;

    private final FleetSnapshot fleet;
    private final List<AttentionItem> items = new ArrayList<>();
    private final Map<String, List<String>> timeoutsByPool = new HashMap<>();

    private TrafficAttention(FleetSnapshot fleet) {
        this.fleet = fleet;
    }

    static List<AttentionItem> of(FleetSnapshot fleet) {
        var attention = new TrafficAttention(fleet);
        fleet.pools().forEach(attention::checkPool);
        fleet.endpoints().forEach(attention::checkEndpoint);
        attention.checkServerErrors();
        attention.checkRejections();
        return attention.items;
    }

    /** Names a route with its host, which a default name already contains. */
    static String routeName(String host, String route) {
        return route + (route.contains("[") ? "" : " of " + host);
    }

    private void checkPool(PoolSummary pool) {
        if (pool.level() == StatusLevel.BAD) {
            boolean isInPanic = pool.nodes().sum("panic_workers") > 0;
            items.add(new AttentionItem(
                    StatusLevel.BAD,
                    "Pool " + pool.name() + (isInPanic ? " is in panic mode" : " has no available endpoint"),
                    pool.available() + " of " + pool.endpoints().size() + " endpoints are available",
                    Href.to("pool", pool.name()),
                    isInPanic ? RunbookSection.PANIC : RunbookSection.SERVER_ERRORS));
        }
    }

    private void checkEndpoint(EndpointSummary endpoint) {
        if (endpoint.level().compareTo(StatusLevel.WARNING) > 0
                || (endpoint.isSlow() && !isMuchSlower(fleet.traffic(), endpoint.pool(), endpoint.id()))) {
            return;
        }
        RunbookSection ofWarning = endpoint.isSlow() ? RunbookSection.SLOW_ENDPOINT : RunbookSection.SERVER_ERRORS;
        items.add(new AttentionItem(
                        endpoint.level(),
                        "Endpoint " + endpoint.id() + " of pool " + endpoint.pool() + " is " + endpoint.state(),
                        endpoint.reason(),
                        Href.toEndpoint(endpoint.pool(), endpoint.id()),
                        endpoint.level() == StatusLevel.BAD ? RunbookSection.ENDPOINT : ofWarning)
                .causedBy(timedOutRoutes(endpoint)));
    }

    /** Returns the keys of the routes whose timeout is the only reason why an endpoint fails or is ejected. */
    private List<String> timedOutRoutes(EndpointSummary endpoint) {
        RecentErrors errors = fleet.errors();
        List<DataRow> own = errors.of(endpoint.pool(), endpoint.id());
        // Retries can hide the failures of an ejected endpoint, so the absence of other errors is not enough.
        if (!(endpoint.state().equals("failing") || endpoint.state().equals("ejected"))
                || own.isEmpty()
                || !CauseKeys.isTimeout(own.getFirst())
                || !errors.current(own).stream().allMatch(CauseKeys::isTimeout)) {
            return List.of();
        }
        return timeoutsByPool.computeIfAbsent(
                endpoint.pool(),
                pool -> CauseKeys.ofTimeouts(
                        errors.current(errors.all().stream()
                                .filter(row -> row.text("pool").equals(pool))
                                .toList()),
                        fleet.pool(pool).stream()
                                .flatMap(its -> its.endpoints().stream())
                                .filter(each -> each.traffic().rate() > 0)
                                .map(EndpointSummary::id)));
    }

    /** The overview asks for more evidence than the list of a pool's endpoints. */
    static boolean isMuchSlower(CurrentTraffic traffic, String pool, String id) {
        TrafficRates own = traffic.endpoint(pool, id);
        return own.requests() >= MIN_REQUESTS
                && own.p50Millis() >= traffic.fasterPeersMillis(pool, id).orElse(Double.NaN) + SLOW_MARGIN_MILLIS;
    }

    private void checkServerErrors() {
        for (RowGroup errors : RowGroup.of(fleet.errors().current(fleet.errors().all()), "host", "route")) {
            if (errors.first().has("route")) {
                checkServerErrors(errors.text("host"), errors.text("route"), errors.rows());
            }
        }
    }

    private void checkServerErrors(String host, String name, List<DataRow> errors) {
        TrafficRates rates = fleet.traffic().route(host, name);
        fleet.errors()
                .failure(errors, rates, FAILING_PERCENT)
                .ifPresent(detail -> items.add(new AttentionItem(
                                rates.level(TrafficCount.SERVER_ERRORS).or(StatusLevel.WARNING),
                                "Route " + routeName(host, name) + " returns server errors",
                                detail,
                                Href.to("errors").with("q", name),
                                RunbookSection.SERVER_ERRORS)
                        .explaining(CauseKeys.failingRoute(host, name))
                        .causedBy(fleet.route(host, name)
                                .map(route -> CauseKeys.ofErrors(route, TrafficCount.SERVER_ERRORS, errors))
                                .orElse(List.of()))));
    }

    /** Lists a host once instead of several of its routes. */
    private void checkRejections() {
        Map<String, List<DataRow>> byHost = fleet.errors().lastMinute().stream()
                .filter(row -> row.count("status") / 100 == 4 && row.count("status") != 404)
                .collect(Collectors.groupingBy(row -> row.text("host")));
        for (HostSummary host : fleet.hosts()) {
            if (!(host.traffic().rate(TrafficCount.REJECTED) > 0)) {
                continue;
            }
            List<DataRow> errors = byHost.getOrDefault(host.id(), List.of());
            List<AttentionItem> ofRoutes = new ArrayList<>();
            for (RouteSummary route : host.routes()) {
                String name = route.config().name();
                if (route.traffic().rate(TrafficCount.REJECTED) > 0) {
                    List<DataRow> own = errors.stream()
                            .filter(row -> row.text("route").equals(name))
                            .toList();
                    rejections(
                                    "route " + routeName(host.id(), name),
                                    Href.toRoute(host.id(), name),
                                    route.traffic(),
                                    own)
                            .map(item -> item.causedBy(CauseKeys.ofErrors(route, TrafficCount.REJECTED, own)))
                            .ifPresent(ofRoutes::add);
                }
            }
            Optional<AttentionItem> whole = ofRoutes.size() == 1
                    ? Optional.empty()
                    : rejections("host " + host.id(), Href.to("host", host.id()), host.traffic(), errors);
            items.addAll(whole.map(List::of).orElse(ofRoutes));
        }
    }

    /**
     * Returns an item if Headgate rejects most requests, not counting those of scanners.
     *
     * @param errors the latest of these rejections; others may have displaced them
     */
    static Optional<AttentionItem> rejections(String subject, Href page, TrafficRates rates, List<DataRow> errors) {
        var sample = RejectionSample.of(errors);
        double all = rates.rejectedPercent();
        double genuine = errors.isEmpty() ? all : all * sample.genuine().size() / errors.size();
        double percent = 100 * genuine / (100 - all + genuine);
        if (!(percent > 50) || Math.round(rates.requests() * genuine / 100) < MIN_REJECTIONS) {
            return Optional.empty();
        }
        String reason = RowGroup.of(sample.genuine(), "status", "reason").stream()
                .max(Comparator.comparingInt(group -> group.rows().size()))
                .map(main -> ", mostly with " + main.text("status") + " " + main.text("reason")
                        + (main.anyText("detail").isEmpty() ? "" : ": " + main.anyText("detail")))
                .orElse("");
        return Optional.of(new AttentionItem(
                StatusLevel.WARNING,
                "Most requests of " + subject + " are rejected",
                "Headgate rejects " + Math.round(all) + "% of them" + reason,
                page,
                RunbookSection.REJECTIONS));
    }
}
