package io.headgate.drill;

import io.headgate.autoscale.control.CapacityRequest;
import io.headgate.autoscale.control.FailoverCapacity;
import io.headgate.autoscale.control.TargetCapacity;
import io.headgate.autoscale.control.TargetCapacity.State;
import io.headgate.base.Attempt;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.JourneyRunner;
import io.headgate.drill.plan.PlanReader;
import io.headgate.drill.plan.PlanResult;
import io.headgate.drill.plan.PracticeSchedule;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.SiteCapacity;
import io.headgate.drill.readiness.ServingReadiness;
import io.headgate.drill.run.DrillStore;
import io.headgate.drill.run.PracticeRecord;
import io.headgate.drill.run.ReadinessStatus;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.DrainOwner;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.fleet.membership.NodeTraffic;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the partial failovers of {@linkplain DrillStore#schedule scheduled} plans: moves a small share of clients at the
 * planned time, and moves them back if a synthetic check fails. The clients also return if every node dies, because the
 * configuration itself limits how long they are away.
 */
public final class PracticeController implements SingletonController<PracticeController.Decision> {
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A fleet that was away for longer leaves it for the next time. */
    private static final Duration LATEST = Duration.ofMinutes(10);

    private static final Duration TRY_PAUSE = Duration.ofSeconds(10);

    /** One failure may be a client's bad luck. */
    private static final int FAILURES = 3;

    private final String node;
    private final Path folder;
    private final Consumer<String> told;

    /** Why clients have to come back, by plan; written by the threads that try journeys. */
    private final Map<String, String> troubles = new ConcurrentHashMap<>();

    /** What was read of each plan, by its text. Confined to the thread that looks. */
    private final Map<String, @Nullable DrillPlan> known = new HashMap<>();

    /** Written by the thread that looks, read by whoever asks. */
    private volatile List<ReadinessStatus> ready = List.of();

    private long lookedNanos;
    private boolean hasLooked;

    /** What is to be done. */
    public sealed interface Decision {
        /** The target's pools are scaled for the clients. */
        record Prepare(FailoverCapacity capacity, CapacityRequest request, Instant lastMove) implements Decision {}

        /** Clients leave. */
        record Begin(DrillPlan plan, Instant due, PracticeSchedule practice) implements Decision {}

        /** The target cannot serve, so no clients move until the next planned time. */
        record Skip(PracticeRecord skipped) implements Decision {}

        /** Clients are back, or have to be. */
        record End(PracticeRecord practised, String from, String ending) implements Decision {}
    }

    /**
     * Its part on one node.
     *
     * @param node its name
     * @param folder where names of files are taken from that plans have
     * @param told what this node has done; must not wait
     */
    public PracticeController(String node, Path folder, Consumer<String> told) {
        this.node = node;
        this.folder = folder;
        this.told = told;
    }

    @Override
    public String name() {
        return "practice";
    }

    @Override
    public List<Decision> observe(ControllerContext sight) {
        if (hasLooked && sight.nowNanos() - lookedNanos < LOOK_NANOS) {
            return List.of();
        }
        hasLooked = true;
        lookedNanos = sight.nowNanos();
        var drills = new DrillStore(sight.store());
        show(drills.ready());
        Map<String, String> scheduled = drills.scheduled();
        known.keySet().retainAll(scheduled.values());
        List<Decision> decisions = new ArrayList<>();
        for (Map.Entry<String, String> each : scheduled.entrySet()) {
            DrillPlan plan = known.computeIfAbsent(each.getValue(), text -> read(each.getKey(), text));
            PracticeSchedule practice = plan == null ? null : plan.practice();
            if (plan != null && practice != null) {
                PracticeRecord last = drills.practised(each.getKey()).orElse(null);
                Decision decision = last != null && last.ending().isEmpty()
                        ? end(last, plan, sight)
                        : begin(last, plan, practice, sight, drills);
                if (decision != null) {
                    decisions.add(decision);
                }
            }
        }
        return Collections.unmodifiableList(decisions);
    }

    private void show(List<ReadinessStatus> now) {
        Map<String, ReadinessStatus> before = new HashMap<>();
        ready.forEach(row -> before.put(row.plan(), row));
        ready = List.copyOf(now);
        for (ReadinessStatus row : now) {
            String news = ReadinessStatus.news(before.get(row.plan()), row);
            if (news != null) {
                told.accept(news);
            }
        }
    }

    /** What was last found of each plan, as this node knows it. Any thread. */
    public List<ReadinessStatus> ready() {
        return ready;
    }

    private @Nullable DrillPlan read(String name, String text) {
        return PlanReader.read(name, text, folder) instanceof PlanResult.Valid valid ? valid.plan() : null;
    }

    private @Nullable Decision end(PracticeRecord last, DrillPlan plan, ControllerContext sight) {
        Instant now = sight.now();
        String trouble = troubles.containsKey(last.plan()) ? troubles.get(last.plan()) : targetProblem(plan, sight);
        if (trouble != null) {
            return new Decision.End(last, plan.from(), "ended early and moved the clients back: " + trouble);
        }
        return now.isBefore(Instant.parse(last.until())) ? null : new Decision.End(last, plan.from(), "went well");
    }

    private @Nullable Decision begin(
            @Nullable PracticeRecord last,
            DrillPlan plan,
            PracticeSchedule practice,
            ControllerContext sight,
            DrillStore drills) {
        Instant now = sight.now();
        Instant due = practice.lastDue(plan.name(), now);
        CapacityRequest requested = FailoverCapacity.find(sight.store(), requestId(plan.name(), due.toString()))
                .orElse(null);
        boolean isTime = (due.plus(LATEST).isAfter(now) || requested != null)
                && (last == null || Instant.parse(last.due()).isBefore(due))
                && plan.blackouts().stream().noneMatch(hours -> hours.contain(now));
        if (!isTime
                || isDrained(sight, plan.from())
                || isDrained(sight, plan.to())
                || drills.active().isPresent()) {
            return null;
        }
        String problem = targetProblem(plan, sight);
        if (problem != null) {
            return skip(plan, due, now, problem);
        }
        FailoverCapacity capacity = SiteCapacity.of(plan, sight.store());
        if (!capacity.scales(plan.to())) {
            return new Decision.Begin(plan, due, practice);
        }
        Duration timeout = capacity.timeout(plan.to());
        if (requested == null) {
            String id = requestId(plan.name(), due.toString());
            CapacityRequest request = SiteCapacity.request(id, plan, RunKind.PRACTICE, plan.from(), now);
            return new Decision.Prepare(capacity, request, now.plus(timeout).plus(practice.lasting()));
        }
        boolean isLate =
                now.isAfter(Instant.ofEpochMilli(requested.sinceMillis()).plus(timeout));
        List<TargetCapacity> targets = capacity.progress(requested, sight.nodes());
        for (TargetCapacity target : targets) {
            if (target.state() == State.BLOCKED || (target.state() == State.PENDING && isLate)) {
                return skip(plan, due, now, target.describe());
            }
        }
        if (isLate) {
            return skip(plan, due, now, "the capacity that it requested would expire before its end");
        }
        return targets.stream().anyMatch(target -> target.state() == State.PENDING)
                ? null
                : new Decision.Begin(plan, due, practice);
    }

    private static String requestId(String plan, String due) {
        return "practice of " + plan + " at " + due;
    }

    private Decision skip(DrillPlan plan, Instant due, Instant now, String problem) {
        return new Decision.Skip(
                new PracticeRecord(plan.name(), due.toString(), now.toString(), node, "was skipped: " + problem));
    }

    /** Returns why the target cannot serve; null if it can. A pool that is dead at the source too loses nothing. */
    private @Nullable String targetProblem(DrillPlan plan, ControllerContext sight) {
        List<String> deadAtSource = NodeTraffic.deadPools(plan.from(), sight.nodes());
        Predicate<String> isNeeded = pool -> !deadAtSource.contains(pool) && isNeeded(pool, plan, sight);
        return ServingReadiness.of(isNeeded, _ -> false, plan.to(), sight.nodes()).stream()
                .map(finding -> finding.subject() + ": " + finding.message())
                .findFirst()
                .orElse(null);
    }

    private boolean isNeeded(String pool, DrillPlan plan, ControllerContext sight) {
        try {
            return ProxyConfigSnapshot.read(plan, sight.store(), folder)
                    .pools(plan)
                    .contains(pool);
        } catch (ConfigRejectedException _) {
            return true; // For example, a revision with keys of a later release.
        }
    }

    /** Whether anybody has decided anything about the site: that is no time to practise. */
    private static boolean isDrained(ControllerContext sight, String site) {
        String name = new ConfigObjectId("sites", site).toString();
        String text = sight.newest().objects().get(name);
        return text == null
                || (ConfigObjects.member(name, text).value() instanceof Mapping object
                        && object.members().containsKey("drain"));
    }

    @Override
    public void act(Decision decision, LeaderLease turn) {
        switch (decision) {
            case Decision.Prepare(var capacity, var request, var lastMove) -> {
                capacity.request(turn, request, lastMove);
                told.accept(request.id() + ": scaling the pools at " + request.to() + " first");
            }
            case Decision.Begin(var plan, var due, var practice) -> begin(plan, due, practice, turn);
            case Decision.Skip(var skipped) -> {
                DrillStore.practised(turn, skipped);
                FailoverCapacity.release(turn, requestId(skipped.plan(), skipped.due()), /* hasClients= */ false);
                told.accept("practice of " + skipped.plan() + " " + skipped.ending());
            }
            case Decision.End(var practised, var from, var ending) -> {
                String words = "practice of " + practised.plan() + " " + ending;
                turn.change(List.of(new ConfigChange.Drain(from, null, DrainOwner.PRACTICE)), words);
                DrillStore.practised(turn, practised.ended(ending));
                FailoverCapacity.release(turn, requestId(practised.plan(), practised.due()), /* hasClients= */ true);
                troubles.remove(practised.plan());
                told.accept(words);
            }
        }
    }

    private void begin(DrillPlan plan, Instant due, PracticeSchedule practice, LeaderLease turn) {
        Instant until = turn.time().plus(practice.lasting());
        String words = "practice of " + plan.name() + ": " + practice.percent() + "% of " + plan.from()
                + "'s clients go to " + plan.to() + " until " + until;
        // First, so that a node that dies leaves it for the next time instead of doing it twice.
        DrillStore.practised(turn, new PracticeRecord(plan.name(), due.toString(), until.toString(), node, ""));
        turn.change(
                List.of(new ConfigChange.Drain(
                        plan.from(),
                        SiteDrain.part(practice.percent(), turn.time(), practice.lasting()),
                        DrainOwner.PRACTICE)),
                words);
        told.accept(words);
        Thread _ = Thread.ofVirtual().name("practice-" + plan.name()).start(() -> watch(plan, until));
    }

    private static @Nullable String trouble(DrillPlan plan, List<String> journeys) {
        for (String journey : journeys) {
            var trouble = new @Nullable String[1];
            Attempt<Boolean> tried = Attempt.at(() -> {
                trouble[0] = new JourneyRunner(plan).trouble(journey, plan.vantage());
                return true;
            });
            String its = tried instanceof Attempt.Failed<Boolean>(var why) ? why : trouble[0];
            if (its != null) {
                return its;
            }
        }
        return null;
    }

    /** Takes the plan's journeys as its clients do. */
    private void watch(DrillPlan plan, Instant until) {
        List<String> journeys = plan.services().stream()
                .flatMap(service -> service.journeys().stream())
                .distinct()
                .toList();
        int failures = 0;
        while (!journeys.isEmpty() && Instant.now().isBefore(until) && !troubles.containsKey(plan.name())) {
            String trouble = trouble(plan, journeys);
            failures = trouble == null ? 0 : failures + 1;
            if (trouble != null && failures >= FAILURES) {
                troubles.put(plan.name(), trouble);
            }
            try {
                TimeUnit.MILLISECONDS.sleep(TRY_PAUSE.toMillis());
            } catch (InterruptedException _) {
                return;
            }
        }
    }
}
