package io.headgate.demo;

import io.headgate.base.ErrorText;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.node.dns.DnsSiteRow;
import io.headgate.telemetry.RowCells;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Runs the demo's script, displays metrics twice per second and checks each step's expected outcome. Confined to one
 * thread; other threads queue requests for it.
 */
final class DemoRunner {
    /** The interval between observations, and the time by which a step may exceed its minimum length. */
    record Timing(Duration tick, Duration timeout) {
        static final Timing DEFAULT = new Timing(Duration.ofMillis(500), DemoSession.TIMEOUT);
    }

    /** The observations of one tick, which lasts longer than planned on a busy machine. */
    private record Tick(DemoTally tally, long lengthNanos) {}

    /** Figures shown are those of so many ticks: one second. */
    private static final int WINDOW_TICKS = 2;
    /** A longer demo plays the script in this time, and then keeps the load running. */
    private static final Duration MAX_SCRIPT = Duration.ofSeconds(60);

    /** An overdue step prints its unmet conditions after every so many ticks. */
    private static final int REMINDER_TICKS = 20;

    private final Timing timing;
    private final DemoScreen screen;
    private final Runnable change;
    private final Consumer<String> undrain;
    private final DemoClients clients;
    private final List<DemoBackend> backends;
    private final List<DemoNode> nodes;
    private final List<DemoStep> script;
    private final BlockingQueue<DemoRequest> orders;

    private final Deque<Tick> window = new ArrayDeque<>();

    /** The nodes that the demo has stopped while their sites were not drained, until they are up to date again. */
    private final Set<DemoNode> away = new HashSet<>();

    private final DemoTally total = new DemoTally();
    private final List<String> verdicts = new ArrayList<>();
    private final long beginNanos = System.nanoTime();
    private long observedNanos = beginNanos;

    /** The first loss of requests that the script does not explain. */
    private @Nullable DemoFailure unexpectedLoss;

    /** Whether the user has stopped or started a part, which ends the script and its expectations. */
    private boolean isTakenOver;

    private boolean isStopped;
    private boolean isChanged;
    /** When the site went away that the script takes away; 0 before. */
    private long cutOffNanos;

    private long lostByCut;
    private long lastLostNanos;
    /** The current step; null without a script. */
    private @Nullable DemoStep step;

    /**
     * Has played nothing yet.
     *
     * @param change changes the configuration; must not wait
     * @param undrain ends the drain of a site; must not wait
     * @param script steps in order of time; may be empty
     */
    DemoRunner(
            Timing timing,
            DemoScreen screen,
            Runnable change,
            Consumer<String> undrain,
            DemoClients clients,
            List<DemoBackend> backends,
            List<DemoNode> nodes,
            List<DemoStep> script,
            BlockingQueue<DemoRequest> orders) {
        this.timing = timing;
        this.screen = screen;
        this.change = change;
        this.undrain = undrain;
        this.clients = clients;
        this.backends = backends;
        this.nodes = nodes;
        this.script = script;
        this.orders = orders;
    }

    /**
     * Plays the script for at least this long, unless the user quits, and prints a summary.
     *
     * @return whether the whole script was played
     * @throws DemoFailure if a step does not reach its outcome, or requests are lost outside a site's failure
     */
    boolean play(Duration duration) {
        long percentNanos = Math.min(duration.toNanos(), MAX_SCRIPT.toNanos()) / 100;
        try {
            for (int i = 0; i < script.size() && isScripted(); i++) {
                int endPercent = i + 1 < script.size() ? script.get(i + 1).atPercent() : 100;
                playStep(
                        script.get(i),
                        percentNanos * (endPercent - script.get(i).atPercent()));
            }
            while (!isStopped && elapsedNanos() < duration.toNanos()) {
                tick();
            }
        } finally {
            summarise(Duration.ofNanos(elapsedNanos()));
        }
        if (unexpectedLoss != null) {
            throw unexpectedLoss;
        }
        return !script.isEmpty() && verdicts.size() == script.size();
    }

    /** Whether the user has quit. */
    boolean isStopped() {
        return isStopped;
    }

    /** Continues without expectations until the user quits. */
    void keepRunning() {
        isTakenOver = true;
        while (!isStopped) {
            tick();
        }
    }

    private boolean isScripted() {
        return !isStopped && !isTakenOver;
    }

    private long elapsedNanos() {
        return System.nanoTime() - beginNanos;
    }

    /** Plays a step for its minimum length, and then until its outcome shows. */
    private void playStep(DemoStep next, long minimumNanos) {
        long dueNanos = elapsedNanos() + minimumNanos;
        begin(next);
        // The first tick still has responses from the previous step, so it must leave the window.
        for (int ticks = 0; isScripted() && (ticks <= WINDOW_TICKS || elapsedNanos() < dueNanos); ticks++) {
            tick();
        }
        for (int ticks = 1; isScripted(); ticks++) {
            String unmet = String.join("; ", broken(next));
            if (unmet.isEmpty()) {
                verdicts.add(next.name() + ": " + shares());
                return;
            }
            if (elapsedNanos() - dueNanos >= timing.timeout().toNanos()) {
                throw new DemoFailure(
                        "the step \"" + next.name() + "\" completes within " + DurationBounds.format(timing.timeout()),
                        unmet);
            }
            if (ticks % REMINDER_TICKS == 0) {
                screen.say("still waiting: " + unmet);
            }
            tick();
        }
    }

    /** Ends the automatic drain of a site whose node the demo has restarted, which would last for another minute. */
    private void undrainReturnedSites() {
        long newest = nodes.stream().mapToLong(DemoNode::revision).max().orElse(0);
        for (DemoNode node : nodes) {
            // A status shows a drain only once the site is no longer down, and the node's DNS has started.
            boolean isBack = node.isServing()
                    && node.reachesStore()
                    && node.revision() == newest
                    && (isDrained(node) || shows(node, node, DnsSiteRow.UP));
            if (isBack && away.remove(node) && isDrained(node)) {
                screen.say(node.name() + " was away for 20 s and was drained automatically. That would last a minute.");
                undrain.accept(node.name());
            }
        }
    }

    private void begin(DemoStep next) {
        Set<String> wasDown = step == null ? Set.of() : step.down();
        step = next;
        screen.say(String.format(
                Locale.ROOT, "%3d s %s", Duration.ofNanos(elapsedNanos()).toSeconds(), next.words()));
        if (!next.cutOff().isEmpty()) {
            cutOffNanos = System.nanoTime();
        }
        for (DemoPart part : DemoPart.all(backends, nodes)) {
            // A node that has crashed must be reported, not restarted.
            boolean isDown = next.down().contains(part.name());
            if (isDown != wasDown.contains(part.name())) {
                set(part, !isDown);
            }
        }
        if (next.isChange()) {
            isChanged = true;
            change.run();
        }
    }

    private void tick() {
        try {
            carryOutOrders(elapsedNanos() + timing.tick().toNanos());
        } catch (InterruptedException _) {
            isStopped = true; // Ctrl-C
        }
        // Java ignores SIGPIPE, so a demo whose reader has exited would keep running unseen.
        isStopped |= System.out.checkError();
        if (isStopped) {
            return;
        }
        undrainReturnedSites();
        if (step != null && isScripted()) {
            nodes.forEach(DemoNode::checkAlive);
        }
        observe(clients.take());
        screen.show(view());
    }

    /** Handles requests until {@code untilNanos} after the start. */
    private void carryOutOrders(long untilNanos) throws InterruptedException {
        while (!isStopped) {
            switch (orders.poll(untilNanos - elapsedNanos(), TimeUnit.NANOSECONDS)) {
                case DemoRequest.Stop() -> isStopped = true;
                case DemoRequest.Fail(var failure) -> throw failure;
                case DemoRequest.Say(var line) -> screen.say(line);
                case DemoRequest.Toggle(var part) -> takeOver(part);
                case null -> {
                    return;
                }
            }
        }
    }

    private void takeOver(DemoPart part) {
        if (step != null && !isTakenOver) {
            screen.say("script stopped: you are in control now");
        }
        isTakenOver = true;
        set(part, !part.running());
        screen.say(part.name() + (part.running() ? " started" : " stopped"));
    }

    private void set(DemoPart part, boolean up) {
        if (!up) {
            if (part instanceof DemoNode node && !isDrained(node)) {
                away.add(node);
            }
            part.stop();
            return;
        }
        try {
            part.start();
        } catch (IOException e) {
            throw new DemoFailure(part.name() + " restarts", ErrorText.of(e));
        }
    }

    private void observe(DemoTally fresh) {
        total.add(fresh);
        if (!isTakenOver) {
            fresh.lossCauses().forEach((site, cause) -> noteLosses(fresh, site, cause));
        }
        long nowNanos = System.nanoTime();
        window.addLast(new Tick(fresh, nowNanos - observedNanos));
        observedNanos = nowNanos;
        if (window.size() > WINDOW_TICKS) {
            window.removeFirst();
        }
    }

    private void noteLosses(DemoTally fresh, String site, String cause) {
        if (step != null && step.cutOff().equals(site)) {
            lostByCut += fresh.lostCount(site);
            lastLostNanos = fresh.lastLostNanos();
        } else if (unexpectedLoss == null) {
            unexpectedLoss = new DemoFailure(
                    "clients lose requests only while their own site fails over",
                    "clients of " + site + " lost " + fresh.lostCount(site)
                            + (step == null ? "" : " in the step \"" + step.name() + '"') + " (" + cause + ")");
        }
    }

    private DemoTally lately() {
        var sum = new DemoTally();
        window.forEach(tick -> sum.add(tick.tally()));
        return sum;
    }

    /** Returns the conditions of a step that the latest observations do not meet. */
    private List<String> broken(DemoStep current) {
        DemoTally lately = lately();
        List<String> broken = current.broken(lately);
        // The failover is complete when the losses stop. Otherwise they would count against the next step.
        if (lately.lostCount(current.cutOff()) > 0) {
            broken.add("clients of " + current.cutOff() + " still lose requests");
        }
        for (DemoBackend backend : backends) {
            String health = health(backend);
            if (backend.running() != health.equals("healthy")) {
                broken.add(backend.name() + (backend.running() ? " runs" : " is stopped") + " but is " + health);
            }
        }
        for (DemoNode node : nodes) {
            if (isChanged && node.running() && !node.isWitness() && !node.serves(DemoConfiguration.ADDED_HOST)) {
                broken.add("the node " + node.name() + " does not serve the changed configuration");
            }
            if (!broken.isEmpty() && isDrained(node)) {
                broken.add("the site " + node.name() + " is drained");
            }
        }
        return broken;
    }

    /** Returns whether any node's DNS has the site of this node as drained. */
    private boolean isDrained(DemoNode node) {
        return nodes.stream().anyMatch(observer -> shows(observer, node, "drained"));
    }

    private static boolean shows(DemoNode observer, DemoNode site, String state) {
        return observer.dnsSites().stream()
                .anyMatch(row -> row.text("site").equals(site.name())
                        && row.text("state").equals(state));
    }

    private String shares() {
        DemoTally lately = lately();
        return backends.stream()
                .map(backend -> backend.name() + " " + lately.sharePercent(backend.name()) + "%")
                .collect(Collectors.joining(", "));
    }

    // What is shown.

    private DemoView view() {
        DemoTally lately = lately();
        double seconds = window.stream().mapToLong(Tick::lengthNanos).sum() / 1e9;
        List<DemoView.Row> rows = backends.stream()
                .map(backend -> {
                    Histogram latencies = lately.latencies(backend.name());
                    List<RowCells> seen = seen(backend);
                    return new DemoView.Row(
                            backend.name(),
                            backend.site(),
                            health(backend),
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
                .flatMap(node -> node.endpoints().stream())
                .filter(endpoint -> endpoint.text("id").endsWith(backend.address()))
                .toList();
    }

    private String health(DemoBackend backend) {
        List<RowCells> seen = seen(backend);
        if (seen.isEmpty()) {
            return "unknown";
        }
        RowCells endpoint = seen.getFirst();
        String health = endpoint.text("health");
        return endpoint.count("ejectedWorkers") > 0 && health.equals("healthy") ? "ejected" : health;
    }

    private static String state(DemoNode node) {
        RowCells status = node.status();
        if (!node.running()) {
            return "stopped";
        } else if (status == null || node.revision() == 0) {
            return node.isWitness()
                    ? "store member only"
                    : status == null && node.hasResponded() ? "does not respond" : "starting";
        }
        RowCells member = status.part("member");
        return "serves revision " + node.revision()
                + (member != null && member.flag("isLeader") ? " and leads the store" : "");
    }

    private long retries() {
        return nodes.stream().mapToLong(DemoNode::retries).sum();
    }

    private boolean hasFailedOver() {
        return script.stream()
                .limit(verdicts.size())
                .anyMatch(done -> !done.cutOff().isEmpty());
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
        screen.say(total.movedCount() + " of the sticky sessions moved to another backend");
        if (total.reconnectedCount() > 0) {
            screen.say(total.reconnectedCount() + " TCP connections were reopened after their backend stopped");
        }
        if (lostByCut > 0 && hasFailedOver()) {
            screen.say(String.format(
                    Locale.ROOT,
                    "%d of the lost requests went to the failed site; its clients had failed over after %.1f s",
                    lostByCut,
                    (lastLostNanos - cutOffNanos) / 1e9));
        }
        verdicts.forEach(verdict -> screen.say("  " + verdict));
    }
}
