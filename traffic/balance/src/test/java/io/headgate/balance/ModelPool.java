package io.headgate.balance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A slow reference model of {@link Balancer}, with no arrays and no stored state that can be derived. Times start at 0.
 */
final class ModelPool {
    static final class Endpoint {
        EndpointSpec spec;
        EndpointHealth health;
        boolean settled;
        int inFlight;
        int failures;

        Duration ejectedSince = Duration.ZERO;

        @Nullable
        Duration ejectedUntil;

        int ejections;
        Duration returned = Duration.ZERO;

        Endpoint(EndpointSpec spec, EndpointHealth health) {
            this.spec = spec;
            this.health = health;
            this.settled = health == EndpointHealth.HEALTHY;
        }

        boolean takesNewWork() {
            return !spec.draining() && spec.weight() > 0;
        }

        boolean known() {
            return takesNewWork() && settled && health != EndpointHealth.PENDING;
        }

        /** 0 for the best. */
        int rank() {
            return serving() ? 0 : health == EndpointHealth.UNHEALTHY ? 2 : 1;
        }

        boolean serving() {
            return health == EndpointHealth.HEALTHY && ejectedUntil == null;
        }

        boolean available() {
            return known() && serving();
        }
    }

    BalancerConfig config;
    final Map<String, Endpoint> endpoints = new LinkedHashMap<>();

    ModelPool(BalancerConfig config, List<EndpointSpec> specs) {
        this.config = config;
        change(config, specs, Duration.ZERO);
    }

    void change(BalancerConfig newConfig, List<EndpointSpec> specs, Duration now) {
        config = newConfig;
        var before = new LinkedHashMap<>(endpoints);
        endpoints.clear();
        for (var spec : specs) {
            var endpoint = before.computeIfAbsent(
                    spec.id(),
                    _ -> new Endpoint(spec, config.healthChecked() ? EndpointHealth.PENDING : EndpointHealth.HEALTHY));
            endpoint.spec = spec;
            if (!config.healthChecked()) {
                endpoint.health = EndpointHealth.HEALTHY;
                endpoint.settled = true;
            }
            endpoints.put(spec.id(), endpoint);
        }
        if (those(endpoint -> endpoint.settled && endpoint.takesNewWork()).isEmpty()) {
            endpoints.values().forEach(endpoint -> endpoint.settled = true);
        }
        settle(now);
    }

    void health(String id, EndpointHealth health, Duration now) {
        if (config.healthChecked()) {
            var endpoint = Objects.requireNonNull(endpoints.get(id));
            endpoint.health = health;
            endpoint.settled |= health == EndpointHealth.HEALTHY;
            settle(now);
        }
    }

    void checkPassed(Endpoint endpoint, Duration begun, Duration now) {
        if (endpoint.ejectedUntil != null && endpoint.ejections == 1 && begun.compareTo(endpoint.ejectedSince) > 0) {
            takeBack(endpoint, now);
            settle(now);
        }
    }

    void end(Endpoint endpoint, EndpointOutcome outcome, Duration now) {
        endpoint.inFlight--;
        switch (outcome) {
            case SUCCESS -> endpoint.failures = 0;
            case FAILURE, CONNECT_FAILURE -> fail(endpoint, now);
            case CANCELLED -> {}
        }
    }

    private void fail(Endpoint endpoint, Duration now) {
        endpoint.failures++;
        var ejection = config.ejection();
        if (ejection != null
                && endpoints.containsValue(endpoint)
                && endpoint.available()
                && endpoint.failures >= ejection.consecutiveFailures()
                && (ejected().size() + 1) * 100 <= known().size() * ejection.maxEjectedPercent()) {
            long forgiven = now.minus(endpoint.returned).dividedBy(ejection.base());
            endpoint.ejections = (int) Math.min(10, Math.max(0, endpoint.ejections - forgiven) + 1);
            endpoint.ejectedSince = now;
            endpoint.ejectedUntil = now.plus(ejection.base().multipliedBy(endpoint.ejections));
        }
    }

    void settle(Duration now) {
        for (var endpoint : ejected()) {
            if (config.ejection() == null
                    || !endpoint.known()
                    || until(endpoint).compareTo(now) <= 0) {
                takeBack(endpoint, now);
            }
        }
        var ejection = config.ejection();
        while (ejection != null && ejected().size() * 100 > known().size() * ejection.maxEjectedPercent()) {
            takeBack(
                    ejected().stream()
                            .min(Comparator.comparing(ModelPool::until))
                            .orElseThrow(),
                    now);
        }
    }

    private static Duration until(Endpoint endpoint) {
        return endpoint.ejectedUntil == null ? Duration.ofDays(1) : endpoint.ejectedUntil;
    }

    private static void takeBack(Endpoint endpoint, Duration now) {
        endpoint.ejectedUntil = null;
        endpoint.failures = 0;
        endpoint.returned = now;
    }

    List<Endpoint> known() {
        return those(Endpoint::known);
    }

    List<Endpoint> available() {
        return those(Endpoint::available);
    }

    List<Endpoint> ejected() {
        return those(endpoint -> endpoint.ejectedUntil != null);
    }

    /** Whether there are enough of those that take new work always. */
    boolean spares() {
        Predicate<Endpoint> always = endpoint -> endpoint.spec.newWork() != NewWorkPolicy.IN_NEED;
        long available = available().stream().filter(always).count();
        long known = known().stream().filter(always).count();
        return available > 0 && available >= known * config.panicPercent() / 100.0;
    }

    private List<Endpoint> unspared(List<Endpoint> of) {
        return of.stream()
                .filter(endpoint -> !spares() || endpoint.spec.newWork() != NewWorkPolicy.IN_NEED)
                .toList();
    }

    boolean panic() {
        return !known().isEmpty() && !usable().stream().allMatch(Endpoint::available);
    }

    /** The best ones, and as many worse ranks as it takes to have enough. */
    List<Endpoint> usable() {
        if (spares() || (available().isEmpty() && config.whenAllDown() == AllDownPolicy.REFUSE)) {
            return unspared(available());
        }
        var candidates = available().isEmpty() ? takers() : known();
        for (int worst = 0; ; worst++) {
            int rank = worst;
            var used = candidates.stream().filter(e -> e.rank() <= rank).toList();
            boolean enough = used.size() >= known().size() * config.panicPercent() / 100.0;
            if (rank == 2 || (enough && !used.isEmpty())) {
                return used;
            }
        }
    }

    List<Endpoint> takers() {
        return those(Endpoint::takesNewWork);
    }

    /** Those that are left for a request that the usable ones have failed: the best rank, and there the own site. */
    List<Endpoint> left(Predicate<Endpoint> tried) {
        if (config.whenAllDown() == AllDownPolicy.REFUSE) {
            return List.of();
        }
        Comparator<Endpoint> order = Comparator.comparingInt(Endpoint::rank).thenComparing(e -> !isOwn(e));
        var left = takers().stream().filter(e -> !full(e) && !tried.test(e)).toList();
        return left.stream()
                .filter(e -> left.stream().allMatch(other -> order.compare(e, other) <= 0))
                .toList();
    }

    boolean full(Endpoint endpoint) {
        return endpoint.inFlight >= config.limits().requests();
    }

    /** Share of new work that goes to the own site first, {@code 0..1}. */
    double ownShare() {
        if (others(unspared(available())).isEmpty()) {
            return 1;
        }
        int ownKnown = weight(own(unspared(known())));
        int ownAvailable = weight(own(unspared(available())));
        return ownAvailable == 0 ? 0 : Math.min(1, ownAvailable * config.spillOverPercent() / (100.0 * ownKnown));
    }

    boolean isOwn(Endpoint endpoint) {
        return config.ownSite().isEmpty() || config.ownSite().equals(endpoint.spec.site());
    }

    private List<Endpoint> own(List<Endpoint> of) {
        return of.stream().filter(this::isOwn).toList();
    }

    private List<Endpoint> others(List<Endpoint> of) {
        return of.stream().filter(endpoint -> !isOwn(endpoint)).toList();
    }

    private static int weight(List<Endpoint> of) {
        return of.stream().mapToInt(endpoint -> endpoint.spec.weight()).sum();
    }

    private List<Endpoint> those(Predicate<Endpoint> predicate) {
        return new ArrayList<>(endpoints.values().stream().filter(predicate).toList());
    }
}
