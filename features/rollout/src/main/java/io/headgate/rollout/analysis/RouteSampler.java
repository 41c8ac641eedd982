package io.headgate.rollout.analysis;

import io.headgate.configuration.explain.MatchSummary;
import io.headgate.configuration.filter.cache.CachePolicy;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RouteStats;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Turns the counters of routes into the readings of routes and hosts. Sans-I/O; confined to one thread. */
final class RouteSampler {
    private static final RouteStats NOTHING = new RouteStats();

    /** The signals that count requests which did not succeed. */
    private static final Set<RolloutSignal> FAILURES =
            Set.of(RolloutSignal.SERVER_ERRORS, RolloutSignal.CLIENT_ERRORS, RolloutSignal.NOT_FOUND);

    private AnalysisScope scope;

    /** For each series, the first latency bucket that is slow. Learnt on the stable revision. */
    private final Map<String, Integer> slowBuckets = new HashMap<>();

    RouteSampler(AnalysisScope scope) {
        this.scope = scope;
    }

    void rescope(AnalysisScope next) {
        scope = next;
    }

    /** The counters of one series at the start and the end of an interval. */
    private record Interval(RouteStats start, RouteStats end) {
        long of(ToLongFunction<RouteStats> counter) {
            return counter.applyAsLong(end) - counter.applyAsLong(start);
        }

        FailureTally tally(ToLongFunction<RouteStats> failures) {
            return new FailureTally(of(RouteStats::responses), of(failures));
        }
    }

    /**
     * Adds the readings of a host, and returns the responses that the change concerns, with the 4xx and 5xx ones.
     *
     * @param stable the same host in the stable revision; null if it is new
     * @param outcomes receives the readings that count the failures among the returned responses
     */
    FailureTally sample(
            HostConfig host,
            @Nullable HostConfig stable,
            boolean isCandidate,
            ProxyStats start,
            ProxyStats end,
            List<SignalReading> into,
            List<SignalReading> outcomes) {
        Map<String, RouteStats> before = start.routes().getOrDefault(host.id(), Map.of());
        Map<String, RouteStats> after = end.routes().getOrDefault(host.id(), Map.of());
        if (after.isEmpty()) {
            return FailureTally.ZERO;
        }
        // Other conditions divide the requests differently, and then only a route's 5xx responses are its own fault.
        boolean isComparable = stable != null && matches(stable).equals(matches(host));
        boolean hadCache = stable != null && stable.routes().stream().anyMatch(RouteSampler::hasCache);
        String hostSeries = "host " + host.id();
        var whole = new Interval(new RouteStats(), new RouteStats());
        FailureTally concerned = FailureTally.ZERO;
        Map<String, Integer> occurrences = new HashMap<>();
        for (int index = 0; index < host.routes().size(); index++) {
            RouteConfig route = host.routes().get(index);
            // The names of unnamed routes change with their positions.
            String match = MatchSummary.of(route.match());
            String series = host.id() + " " + match + " " + occurrences.merge(match, 1, Integer::sum);
            var interval =
                    new Interval(before.getOrDefault(route.name(), NOTHING), after.getOrDefault(route.name(), NOTHING));
            // Hits say nothing about a change, unless it adds the cache: then the past to compare with has them too.
            if (stable == null || (isComparable ? hasCache(stable.routes().get(index)) : hadCache)) {
                interval = new Interval(interval.start.behindCache(), interval.end.behindCache());
            }
            interval.start.addTo(whole.start);
            interval.end.addTo(whole.end);
            boolean isConcerned = scope.includes(host, route);
            if (isConcerned) {
                concerned = concerned.plus(interval.tally(stats -> stats.responses(4) + stats.responses(5)));
            }
            String subject = "route " + (route.isNamed() ? route.name() + " of " + host.id() : route.name()) + " ("
                    + match + ")";
            tallies(series, host, interval, isCandidate).forEach((signal, counts) -> {
                var reading = new SignalReading(series, hostSeries, subject, signal, counts);
                if (isComparable || signal == RolloutSignal.SERVER_ERRORS) {
                    into.add(reading);
                }
                if (isConcerned && FAILURES.contains(signal)) {
                    outcomes.add(reading);
                }
            });
            // An endpoint that hangs may produce no 5xx response within a stage, and none once its clients have left.
            long abandoned = interval.of(RouteStats::cancelledByClient) + Math.max(0, interval.of(RouteStats::hanging));
            var waits = new FailureTally(interval.of(RouteStats::responses) + abandoned, abandoned);
            if (isConcerned && waits.total() > 0) {
                outcomes.add(new SignalReading(series, hostSeries, subject, RolloutSignal.LATENCY, waits));
            }
        }
        tallies(hostSeries, host, whole, isCandidate)
                .forEach((signal, counts) -> into.add(SignalReading.of(hostSeries, signal, counts)));
        return concerned;
    }

    private static boolean hasCache(RouteConfig route) {
        return route.filter(CachePolicy.class).isPresent();
    }

    private static List<MatchConfig> matches(HostConfig host) {
        return host.routes().stream().map(RouteConfig::match).toList();
    }

    private Map<RolloutSignal, FailureTally> tallies(
            String series, HostConfig host, Interval interval, boolean isCandidate) {
        Map<RolloutSignal, FailureTally> tallies = new EnumMap<>(RolloutSignal.class);
        if (interval.of(stats -> stats.responses() + stats.cancelledByClient()) > 0) {
            long earlier = interval.of(RouteStats::earlierErrors);
            tallies.put(
                    RolloutSignal.SERVER_ERRORS,
                    new FailureTally(
                            interval.of(RouteStats::responses) - earlier,
                            interval.of(stats -> stats.responses(5)) - earlier));
            tallies.put(RolloutSignal.CLIENT_ERRORS, interval.tally(stats -> stats.responses(4) - stats.notFound()));
            tallies.put(RolloutSignal.REDIRECTS, interval.tally(RouteStats::redirects));
            tallies.put(RolloutSignal.RETRIES, interval.tally(RouteStats::retries));
            if (!scope.removes(host.id())) {
                tallies.put(RolloutSignal.NOT_FOUND, interval.tally(RouteStats::notFound));
            }
        }
        if (!isCandidate && interval.end.responses() >= SlowResponses.MIN_TIMED_RESPONSES) {
            slowBuckets.computeIfAbsent(series, _ -> SlowResponses.firstBucket(interval.end.buckets()));
        }
        Integer slow = slowBuckets.get(series);
        if (slow != null) {
            // A request that hangs counts as soon as it is slow, and not again when it ends or its client gives up.
            long unanswered = interval.of(stats -> stats.cancelledByClient() + sumFrom(slow, stats.openBuckets()));
            long late = interval.of(stats -> sumFrom(slow, stats.buckets()));
            tallies.put(
                    RolloutSignal.LATENCY,
                    new FailureTally(interval.of(RouteStats::responses) + unanswered, late + unanswered));
        }
        return tallies;
    }

    private static long sumFrom(int first, long[] buckets) {
        long sum = 0;
        for (int i = first; i < buckets.length; i++) {
            sum += buckets[i];
        }
        return sum;
    }
}
