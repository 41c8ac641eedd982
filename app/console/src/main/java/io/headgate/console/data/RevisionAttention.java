package io.headgate.console.data;

import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.systables.TrafficCount;
import io.headgate.systables.TrafficKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the routes whose current errors began with a configuration change. It reads the history only of a few routes
 * that fail now, and that a recent change can have affected. Stateless.
 */
public final class RevisionAttention {
    private static final int MAX_ROUTES = 4;
    private static final int MAX_CHANGES = 10;

    /** After this time, requests for a removed path are more likely stale links than an incident. */
    private static final Duration UNROUTED_AGE = Duration.ofHours(1);

    /** The number of a chart's steps that are compared on each side of a change. */
    private static final int STEPS = 3;

    /** The share of errors must have grown by this factor. */
    private static final double RISE = 4;

    /** A change of one of these affects only the routes that use it. */
    private static final Pattern NAMED_OBJECT =
            Pattern.compile("(hosts|pools|limits|authenticators|scaling|topics|subscriptions)/.*");

    private static final List<TrafficCount> ERRORS =
            List.of(TrafficCount.SERVER_ERRORS, TrafficCount.REJECTED, TrafficCount.CLIENT_ERRORS);

    private RevisionAttention() {}

    public static List<AttentionItem> of(FleetSnapshot fleet, ConsoleData data, Instant now)
            throws InterruptedException {
        List<AttentionItem> items = new ArrayList<>(ofRoutes(fleet, data, now));
        List<RowGroup> hosts = unroutedHosts(fleet.errors().lastMinute());
        List<ChangeMark> marks = hosts.isEmpty() ? null : data.marks().value();
        if (marks != null) {
            hosts.forEach(host -> unrouted(host, marks, now).ifPresent(items::add));
        }
        return items;
    }

    /** Groups the recent requests without a route by their host. A deleted route has no counters that could rise. */
    static List<RowGroup> unroutedHosts(List<DataRow> errors) {
        List<DataRow> unrouted = errors.stream()
                .filter(row -> row.text("reason").matches("no-route|no-host"))
                .toList();
        return RowGroup.of(RejectionSample.of(unrouted).genuine(), "requested_host").stream()
                .filter(host -> host.rows().size() >= RecentErrors.THRESHOLD)
                .toList();
    }

    /** Returns an item if a recent change has edited or deleted the host for which requests find no route. */
    static Optional<AttentionItem> unrouted(RowGroup requests, List<ChangeMark> changes, Instant now) {
        String host = requests.text("requested_host");
        String name = host.toLowerCase(Locale.ROOT);
        Set<String> objects = new HashSet<>(List.of("hosts/" + name, "hosts/*" + name.replaceFirst("^[^.]*", "")));
        return changes.stream()
                .filter(change -> change.time().isAfter(now.minus(UNROUTED_AGE))
                        && change.objects().stream().anyMatch(objects::contains))
                .findFirst()
                .map(change -> new AttentionItem(
                        StatusLevel.WARNING,
                        "Requests for " + host + " match no route, and " + revision(change) + " changed that host",
                        "At least " + requests.rows().size() + " in the last minute, the latest for "
                                + requests.first().text("path"),
                        change.link(),
                        RunbookSection.BAD_CHANGE));
    }

    private static String revision(ChangeMark change) {
        return change.title().replaceFirst(":.*", "").toLowerCase(Locale.ROOT);
    }

    private static List<AttentionItem> ofRoutes(FleetSnapshot fleet, ConsoleData data, Instant now)
            throws InterruptedException {
        List<RouteSummary> failing = fleet.findRoutes("").stream()
                .takeWhile(route -> route.level() != StatusLevel.GOOD)
                .toList();
        List<ChangeMark> marks = failing.isEmpty() ? null : data.marks().value();
        if (marks == null) {
            return List.of();
        }
        List<ChangeMark> changes = marks.stream()
                .filter(mark -> mark.kind() != ChangeMark.Kind.ROLLOUT
                        && range(mark, now).isPresent())
                .limit(MAX_CHANGES)
                .toList();
        List<AttentionItem> items = new ArrayList<>();
        int examined = 0;
        for (Iterator<RouteSummary> routes = failing.iterator();
                routes.hasNext() && examined < MAX_ROUTES && !changes.isEmpty(); ) {
            RouteSummary route = routes.next();
            List<ChangeMark> suspects = suspects(changes, ChangeScope.objectsOf(route.host(), List.of(route)));
            examined += suspects.isEmpty() ? 0 : 1;
            blame(route, suspects, data, now).ifPresent(items::add);
        }
        return Collections.unmodifiableList(items);
    }

    private static Optional<AttentionItem> blame(
            RouteSummary route, List<ChangeMark> suspects, ConsoleData data, Instant now) throws InterruptedException {
        TrafficKey key = TrafficKey.route(route.host(), route.config().name());
        for (ChangeMark change : suspects) {
            TimeRange range = range(change, now).orElseThrow();
            TrafficSeries series = data.traffic(key, range).value();
            Optional<AttentionItem> item = series == null
                    ? Optional.empty()
                    : onset(
                            route.host(),
                            route.config().name(),
                            route.traffic(),
                            series.points(),
                            range.step(),
                            change);
            if (item.isPresent()) {
                return item;
            }
        }
        return Optional.empty();
    }

    /** Returns the shortest range that also shows the time before a change. */
    private static Optional<TimeRange> range(ChangeMark change, Instant now) {
        return Stream.of(TimeRange.values())
                .filter(range -> change.time()
                        .isAfter(now.minus(range.length()).plus(range.step().multipliedBy(STEPS))))
                .findFirst();
    }

    /** Returns the changes of a route's own objects, and then those that may affect any route, each newest first. */
    static List<ChangeMark> suspects(List<ChangeMark> changes, Set<String> objects) {
        Stream<ChangeMark> direct =
                changes.stream().filter(change -> change.objects().stream().anyMatch(objects::contains));
        Stream<ChangeMark> general = changes.stream()
                .filter(change -> change.objects().isEmpty()
                        || !change.objects().stream().allMatch(NAMED_OBJECT.asMatchPredicate()));
        return Stream.concat(direct, general).distinct().toList();
    }

    /** Returns an item if one kind of error was rare before a change, and has been frequent ever since. */
    static Optional<AttentionItem> onset(
            String host,
            String route,
            TrafficRates now,
            List<TrafficSeries.Point> points,
            Duration step,
            ChangeMark change) {
        long at = change.time().toEpochMilli();
        List<TrafficRates> earlier = known(points, millis -> millis <= at).reversed();
        List<TrafficRates> later = known(points, millis -> millis - step.toMillis() >= at);
        if (earlier.isEmpty() || later.isEmpty()) {
            return Optional.empty();
        }
        TrafficRates before = firstSteps(earlier);
        for (TrafficCount errors : ERRORS) {
            double percent = now.percent(errors);
            // Without earlier traffic, a 4xx response can be the first visit of a scanner.
            double usual = before.rate() == 0 && errors == TrafficCount.SERVER_ERRORS ? 0 : before.percent(errors);
            long calm = later.stream()
                    .filter(rates -> rates.percent(errors) < percent / RISE)
                    .count();
            // A client that adds requests and gets 4xx for them takes no success from the others.
            boolean isHarm =
                    errors == TrafficCount.SERVER_ERRORS || unaffected(later, errors) < unaffected(earlier, errors);
            if (isHarm
                    && now.level(errors) != StatusLevel.GOOD
                    && usual < percent / RISE
                    && firstSteps(later).percent(errors) >= percent / 2
                    && calm <= later.size() / 5) {
                return Optional.of(item(TrafficAttention.routeName(host, route), errors, now, usual, change)
                        .explaining(CauseKeys.revision(host, route, errors)));
            }
        }
        return Optional.empty();
    }

    private static List<TrafficRates> known(List<TrafficSeries.Point> points, LongPredicate isWanted) {
        return points.stream()
                .filter(point -> isWanted.test(point.millis()))
                .map(TrafficSeries.Point::rates)
                .filter(rates -> !Double.isNaN(rates.rate()))
                .toList();
    }

    /** Returns the mean rate of the other responses in the first steps. */
    private static double unaffected(List<TrafficRates> steps, TrafficCount errors) {
        TrafficRates sum = firstSteps(steps);
        return (sum.rate() - sum.rate(errors)) / Math.min(STEPS, steps.size());
    }

    private static TrafficRates firstSteps(List<TrafficRates> steps) {
        return steps.stream().limit(STEPS).reduce(TrafficRates.IDLE, TrafficRates::plus);
    }

    private static AttentionItem item(
            String route, TrafficCount errors, TrafficRates now, double usual, ChangeMark change) {
        String kind = errors == TrafficCount.REJECTED
                ? "Rejections"
                : errors == TrafficCount.SERVER_ERRORS ? "5xx responses" : "4xx responses";

        return new AttentionItem(
                now.level(errors),
                "Errors of route " + route + " began with " + revision(change),
                kind + " rose from " + Math.round(usual) + "% to " + Math.round(now.percent(errors)) + "%"
                        + (change.objects().isEmpty()
                                ? ""
                                : ". It changed " + ProblemCollector.listed(change.objects()))
                        + (change.author().isEmpty() ? "" : " (" + change.author() + ")"),
                change.link(),
                RunbookSection.BAD_CHANGE);
    }
}
