package io.headgate.demo;

import io.headgate.telemetry.RowCells;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/**
 * Runs the demo's script, displays metrics twice per second and checks each step's expected outcome. Confined to one
 * thread; other threads queue requests for it.
 */
final class DemoRunner {
    private static final Duration TICK = Duration.ofMillis(500);
    /** Figures shown are those of so many ticks: one second. */
    private static final int WINDOW_TICKS = 2;
    /** A site that is away for longer than 20 s is drained, and not back before it has been there for a minute. */
    private static final Duration MAX_SCRIPT = Duration.ofSeconds(60);

    /**
     * What steps may take longer, in all, than the script gives them: even a site that was drained is back by then,
     * and its node may have taken a minute to start.
     */
    private static final Duration MAX_LATE = Duration.ofSeconds(150);

    private final DemoScreen screen;
    private final Runnable change;
    private final DemoClients clients;
    private final List<DemoBackend> backends;
    private final List<DemoNode> nodes;
    private final BlockingQueue<DemoRequest> orders;

    private final Deque<DemoTally> window = new ArrayDeque<>();
    private final DemoTally total = new DemoTally();
    /**
     * What the step that is on is judged by: all its ticks but the first, in which answers of before still come; the
     * last one if it is late.
     */
    private DemoTally settled = new DemoTally();

    private boolean settling;
    private final List<String> verdicts = new ArrayList<>();
    private long beginNanos;
    /** How far the script is behind its time. */
    private long lateNanos;

    private boolean asPromised = true;
    /** Whether the user has broken something. */
    private boolean isTakenOver;

    private int changes;
    /** When the site went away that the script takes away; 0 before. */
    private long cutOffNanos;

    private long lostByCut;
    private long lastLostNanos;
    /** Emptied when the user takes over. */
    private List<DemoStep> script;
    /** Index of the step that is on, -1 before the first. */
    private int step = -1;

    /**
     * Has played nothing yet.
     *
     * @param change changes the configuration; must not wait
     * @param script steps in order of time; may be empty
     */
    DemoRunner(
            DemoScreen screen,
            Runnable change,
            DemoClients clients,
            List<DemoBackend> backends,
            List<DemoNode> nodes,
            List<DemoStep> script,
            BlockingQueue<DemoRequest> orders) {
        this.screen = screen;
        this.change = change;
        this.clients = clients;
        this.backends = backends;
        this.nodes = nodes;
        this.script = script;
        this.orders = orders;
    }

    /**
     * Plays until the time is up or an order ends it, then stops the clients and sums up.
     *
     * @return whether every step that was played to its end showed what it promised, and no request was lost that did
     *     not have to be
     */
    boolean play(Duration duration) throws InterruptedException {
        beginNanos = System.nanoTime();
        boolean inTime = true;
        for (long tick = 1; inTime && (playedNanos() < duration.toNanos() || waits()); tick++) {
            advance(duration);
            inTime = carryOutOrders(Math.min(tick * TICK.toNanos(), duration.toNanos() + lateNanos));
            observe(clients.take());
            screen.show(view());
        }
        if (inTime) {
            judge();
        }
        Duration played = Duration.ofNanos(elapsedNanos());
        clients.close();
        observe(clients.take());
        summarise(played);
        return asPromised;
    }

    private long elapsedNanos() {
        return System.nanoTime() - beginNanos;
    }

    /** What has been played of the script. */
    private long playedNanos() {
        return elapsedNanos() - lateNanos;
    }

    /**
     * Gives the step that is on another tick if it has not shown yet what it promises, as on a busy machine; false if
     * it needs or gets none.
     */
    private boolean waits() {
        if (lateNanos >= MAX_LATE.toNanos() || broken().isEmpty()) {
            return false;
        }
        lateNanos += TICK.toNanos();
        settled = new DemoTally();
        return true;
    }

    /** Waits until {@code untilNanos} after the begin, doing what is asked; false if asked to stop. */
    private boolean carryOutOrders(long untilNanos) throws InterruptedException {
        while (true) {
            switch (orders.poll(untilNanos - elapsedNanos(), TimeUnit.NANOSECONDS)) {
                case DemoRequest.Stop() -> {
                    return false;
                }
                case DemoRequest.Say(var line) -> screen.say(line);
                case DemoRequest.Toggle(var part) -> takeOver(part);
                case null -> {
                    return true;
                }
            }
        }
    }

    private void takeOver(DemoPart part) {
        isTakenOver = true;
        if (!script.isEmpty()) {
            script = List.of();
            screen.say("script stopped: you are in control now");
        }
        set(part, !part.running());
        screen.say(part.name() + (part.running() ? " started" : " stopped"));
    }

    /** Begins the next step if its time has come. */
    private void advance(Duration duration) {
        int next = step + 1;
        long scriptNanos = Math.min(duration.toNanos(), MAX_SCRIPT.toNanos());
        if (next >= script.size()
                || playedNanos() < scriptNanos / 100 * script.get(next).atPercent()
                || waits()) {
            return;
        }
        judge();
        step = next;
        settled = new DemoTally();
        settling = true;
        DemoStep begun = script.get(next);
        screen.say(String.format(
                Locale.ROOT, "%3d s %s", Duration.ofNanos(elapsedNanos()).toSeconds(), begun.words()));
        if (!begun.cutOff().isEmpty()) {
            cutOffNanos = System.nanoTime();
        }
        for (DemoPart part : DemoPart.all(backends, nodes)) {
            set(part, !begun.down().contains(part.name()));
        }
        if (begun.isChange()) {
            changes++;
            change.run();
        }
    }

    private void set(DemoPart part, boolean up) {
        if (!up) {
            part.stop();
            return;
        }
        try {
            part.start();
        } catch (IOException e) {
            asPromised = false;
            screen.say(part.name() + " failed to restart: " + e.getMessage());
        }
    }

    private void observe(DemoTally fresh) {
        total.add(fresh);
        noteLosses(fresh);
        if (!settling) {
            settled.add(fresh);
        }
        settling = false;
        window.addLast(fresh);
        if (window.size() > WINDOW_TICKS) {
            window.removeFirst();
        }
    }

    /** Who was on the way to a site that goes away loses requests; nobody else does. */
    private void noteLosses(DemoTally fresh) {
        if (fresh.lostCount() == 0 || isTakenOver) {
            return;
        }
        String cutOff =
                step < 0 || step >= script.size() ? "" : script.get(step).cutOff();
        long lost = fresh.lostCount(cutOff);
        if (lost > 0) {
            lostByCut += lost;
            lastLostNanos = fresh.lastLostNanos();
        }
        asPromised &= lost == fresh.lostCount();
    }

    private DemoTally lately() {
        var sum = new DemoTally();
        window.forEach(sum::add);
        return sum;
    }

    /** What the step that is on promises and has not shown. */
    private List<String> broken() {
        if (step < 0 || step >= script.size()) {
            return List.of();
        }
        List<String> broken = script.get(step).broken(settled);
        // The failover is complete when the losses stop. Otherwise they would count against the next step.
        String cutOff = script.get(step).cutOff();
        if (!cutOff.isEmpty() && lately().lostCount(cutOff) > 0) {
            broken.add("clients of " + cutOff + " still lose requests");
        }
        for (DemoNode node : nodes) {
            if (node.revision() > 0 && node.revision() <= changes) {
                broken.add(node.name() + " serves revision " + node.revision() + " (expected: " + (changes + 1) + ")");
            }
        }
        return broken;
    }

    /** Judges the step that is on. */
    private void judge() {
        if (step < 0 || step >= script.size()) {
            return;
        }
        DemoTally seen = settled;
        List<String> broken = broken();
        String shares = backends.stream()
                .map(backend -> backend.name() + " " + seen.sharePercent(backend.name()) + "%")
                .collect(Collectors.joining(", "));
        verdicts.add(script.get(step).name() + ": " + shares
                + (broken.isEmpty() ? "" : "; UNEXPECTED: " + String.join(", ", broken)));
        asPromised &= broken.isEmpty();
    }

    // What is shown.

    private DemoView view() {
        DemoTally lately = lately();
        double seconds = window.size() * TICK.toMillis() / 1e3;
        List<DemoView.Row> rows = backends.stream()
                .map(backend -> {
                    Histogram latencies = lately.latencies(backend.name());
                    List<RowCells> seen = seen(backend);
                    return new DemoView.Row(
                            backend.name(),
                            backend.site(),
                            seen.isEmpty() ? "-" : health(seen.getFirst()),
                            latencies.getTotalCount() / seconds,
                            lately.sharePercent(backend.name()),
                            latencies.getValueAtPercentile(50) / 1e6,
                            latencies.getValueAtPercentile(99) / 1e6,
                            seen.stream()
                                    .mapToLong(
                                            endpoint -> endpoint.count("failures") + endpoint.count("connectFailures"))
                                    .sum());
                })
                .toList();
        return new DemoView(
                Duration.ofNanos(elapsedNanos()),
                rows,
                nodes.stream()
                        .map(node -> new DemoView.Node(node.name(), state(node)))
                        .toList(),
                new DemoView.Totals(
                        lately.latencies().getTotalCount() / seconds,
                        total.latencies().getTotalCount(),
                        retries(),
                        total.movedCount(),
                        total.lostCount()));
    }

    /** A backend as the nodes see it in each of their pools, the one of its own site first. */
    private List<RowCells> seen(DemoBackend backend) {
        return nodes.stream()
                .sorted(Comparator.comparing(node -> !node.name().equals(backend.site())))
                .map(DemoNode::status)
                .filter(Objects::nonNull)
                .flatMap(status -> status.rows("pools").stream())
                .flatMap(pool -> pool.rows("endpoints").stream())
                .filter(endpoint -> endpoint.text("id").endsWith(backend.address()))
                .toList();
    }

    private static String health(RowCells endpoint) {
        String health = endpoint.text("health");
        return endpoint.count("ejectedWorkers") > 0 && health.equals("healthy") ? "ejected" : health;
    }

    private static String state(DemoNode node) {
        RowCells status = node.status();
        if (!node.running()) {
            return "stopped";
        } else if (status == null || node.revision() == 0) {
            return node.isWitness() ? "store member only" : "starting";
        }
        RowCells member = status.part("member");
        return "serves revision " + node.revision()
                + (member != null && member.flag("isLeader") ? " and leads the store" : "");
    }

    private long retries() {
        return nodes.stream().mapToLong(DemoNode::retries).sum();
    }

    private void summarise(Duration played) {
        Histogram all = total.latencies();
        screen.finish();
        screen.say("");
        screen.say(String.format(
                Locale.ROOT,
                "%d requests served in %.1f s, %d lost, %d retried; p50 %.1f ms, p99 %.1f ms",
                all.getTotalCount(),
                played.toMillis() / 1e3,
                total.lostCount(),
                retries(),
                all.getValueAtPercentile(50) / 1e6,
                all.getValueAtPercentile(99) / 1e6));
        screen.say(total.movedCount() + " sticky sessions moved to another backend; "
                + total.reconnectedCount()
                + " TCP connections were reopened after their backend stopped");
        if (lostByCut > 0) {
            screen.say(String.format(
                    Locale.ROOT,
                    "%d of the lost requests went to the failed site; its clients had failed over after %.1f s",
                    lostByCut,
                    (lastLostNanos - cutOffNanos) / 1e9));
        }
        verdicts.forEach(verdict -> screen.say("  " + verdict));
        if (!asPromised) {
            screen.say("The demo did not go as planned.");
        }
    }
}
