package io.headgate.drill.run;

import io.headgate.configuration.error.ConfigRefused;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.yaml.DurationRange;
import io.headgate.drill.plan.Action;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.FrontDoors;
import io.headgate.drill.plan.Gate;
import io.headgate.drill.plan.Guard;
import io.headgate.drill.plan.Journeys;
import io.headgate.drill.plan.Practice;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.Step;
import io.headgate.drill.plan.StepGraph;
import io.headgate.drill.plan.Undo;
import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.stores.DataStores;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.probe.HttpStep;
import io.headgate.probe.Journey;
import io.headgate.probe.Names;
import io.headgate.probe.Vantage;
import io.headgate.store.Store;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Carries out plans for real: on the configuration that nodes share, on data stores, and by whatever commands reach.
 * Any thread.
 */
public final class PlanExecutor implements Executor, AutoCloseable {
    private static final long LOOK_MILLIS = 500;

    /** A guard's command has at least this long to say that all is well. */
    private static final Duration ANSWER = Duration.ofSeconds(30);

    private static final int HTTPS = 443;
    private static final int HTTP = 80;

    private final DrillPlan plan;
    private final Path folder;
    private final Store store;
    private final DrillStore drills;
    private final OperatorPrompt prompt;
    private final boolean isForced;
    private final Map<String, DataStore> stores = new TreeMap<>();

    /**
     * @param folder of the plan's file
     * @param isForced whether steps run even if their rollback might fail
     */
    public PlanExecutor(DrillPlan plan, Path folder, Store store, OperatorPrompt prompt, boolean isForced) {
        this.isForced = isForced;
        this.plan = plan;
        this.folder = folder;
        this.store = store;
        this.drills = new DrillStore(store);
        this.prompt = prompt;
        plan.stores().forEach((name, spec) -> stores.put(name, DataStores.open(name, spec, store)));
    }

    private StoreMoves moves(Run run, String name) {
        return new StoreMoves(Objects.requireNonNull(stores.get(name), name), run.from(), run.to());
    }

    @Override
    public Outcome carryOut(Order order) throws InterruptedException {
        Step step = order.step();
        RunKind kind = order.run().kind();
        boolean isBestEffort = step.scope().isBestEffort(kind)
                && StepGraph.target(step) == null
                && !(step.action() instanceof Action.Confirm);
        boolean needsLostSite = kind == RunKind.DISASTER && step.action() instanceof Action.Rejoin;
        Outcome outcome = attempt(order);
        return outcome instanceof Outcome.Failed(var words) && (isBestEffort || needsLostSite)
                ? new Outcome.Done(
                        "failed, which is ignored because " + order.run().from() + " is lost: " + words,
                        Map.of(Outcome.IGNORED, step.name()))
                : outcome;
    }

    private Outcome attempt(Order order) throws InterruptedException {
        Step step = order.step();
        try {
            return switch (order.part()) {
                case CHECK -> await(order, step.requires());
                case PROVE -> await(order, step.ensures());
                case ACT -> act(order);
                case UNDO -> undo(order);
            };
        } catch (DataStoreException | ConfigRefused | IOException failed) {
            return new Outcome.Failed(String.valueOf(failed.getMessage()));
        }
    }

    /** The readiness checks may be hours old by now, so the rollback is checked again while the primary is still up. */
    private Outcome fence(Order order, String store) {
        Run run = order.run();
        StoreMoves moves = moves(run, store);
        boolean isDisaster = run.kind() == RunKind.DISASTER;
        String problem = isForced || isDisaster || !moves.isSourceWriting() ? null : moves.undoProblem();
        return problem == null ? moves.fence(order.epoch(), isDisaster) : new Outcome.Failed(problem);
    }

    private Outcome act(Order order) throws IOException, InterruptedException {
        Run run = order.run();
        return switch (order.step().action()) {
            case Action.Drain(var over) -> drain(order, over);
            case Action.Shift(var percent, var _) -> shift(order, percent);
            case Action.Wait(var time) -> {
                TimeUnit.MILLISECONDS.sleep(time.toMillis());
                yield new Outcome.Done(DurationRange.format(time) + " have passed");
            }
            case Action.Fence(var name) -> fence(order, name);
            case Action.Promote(var name) ->
                moves(run, name)
                        .promote(order.epoch(), order.facts(), order.step().timeout());
            case Action.Rejoin(var name) ->
                moves(run, name).rejoin(order.epoch(), isForced && run.kind() == RunKind.REJOIN);
            case Action.Verify(var journeys) -> verify(run, journeys);
            case Action.Command(var words) -> command(order, words);
            case Action.Call(var request) -> call(request);
            case Action.Confirm(var question) -> confirm(order, question);
        };
    }

    private Outcome undo(Order order) throws IOException, InterruptedException {
        Run run = order.run();
        if (order.step().undo() instanceof Undo.By(var action)) {
            return action instanceof Action.Call(var request)
                    ? call(request)
                    : command(order, ((Action.Command) action).arguments());
        }
        return switch (order.step().action()) {
            case Action.Drain _ -> shift(order, 0);
            case Action.Shift(var _, var before) -> shift(order, before);
            case Action.Fence(var name) ->
                moves(run, name).unfence(order.epoch(), run.kind() == RunKind.DISASTER, order.facts());
            case Action.Promote(var name) -> moves(run, name).demote(order.epoch(), order.facts());
            default -> new Outcome.Done("nothing to put back");
        };
    }

    /** Clients of the old site go to the new one. Who fails back has them return to where they were drained from. */
    private Outcome shift(Order order, int percent) {
        Run run = order.run();
        boolean isReturn = run.kind() == RunKind.FAILBACK;
        String site = isReturn ? run.to() : run.from();
        int gone = isReturn ? 100 - percent : percent;
        Practice practice = run.plan().practice();
        Duration lasting = run.kind() == RunKind.PRACTICE && practice != null ? practice.lasting() : null;
        String words = isReturn
                ? percent + "% of " + site + "'s clients are back"
                : gone + "% of " + site + "'s clients go to " + run.to();
        change(order, site, gone == 0 ? null : SiteDrain.part(gone, lasting), words);
        return new Outcome.Done(words);
    }

    /** A disaster may move clients to a site that an earlier failover has drained. */
    private void change(Order order, String site, @Nullable SiteDrain how, String words) {
        Run run = order.run();
        List<ConfigChange> changes = new ArrayList<>(List.of(new ConfigChange.Drain(site, how)));
        if (run.kind() == RunKind.DISASTER && drainOf(run.to()) != null) {
            changes.add(new ConfigChange.Drain(run.to(), /* how= */ null));
        }
        order.turn().change(changes, "drill " + run.id() + ", " + order.step().name() + ": " + words);
    }

    private @Nullable SiteDrain drainOf(String name) {
        return FrontDoors.read(plan, store, folder).frontDoor().sites().stream()
                .filter(site -> site.name().equals(name))
                .map(SiteConfig::drain)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private Outcome drain(Order order, Duration over) throws InterruptedException {
        Run run = order.run();
        if (over.isZero() || run.kind() == RunKind.FAILBACK) {
            return shift(order, 100);
        }
        // One that a runner before has begun goes on: clients that have left do not come back for this one.
        SiteDrain drain = drainOf(run.from());
        if (drain == null || !drain.over().equals(over)) {
            drain = SiteDrain.slowly(over);
            change(order, run.from(), drain, "its clients leave within " + DurationRange.format(over));
        }
        long left =
                Duration.between(order.turn().time(), drain.since().plus(over)).toMillis();
        TimeUnit.MILLISECONDS.sleep(Math.max(0, left));
        return new Outcome.Done(run.from() + "'s clients have left");
    }

    private Outcome verify(Run run, List<String> journeys) throws InterruptedException {
        for (String name : journeys) {
            String trouble = journey(run, name);
            if (trouble != null) {
                return new Outcome.Failed(trouble);
            }
        }
        return new Outcome.Done(
                String.join(", ", journeys) + (journeys.size() == 1 ? " works at " : " work at ") + run.to());
    }

    /** At the new site's own address: DNS may send clients elsewhere still. */
    private @Nullable String journey(Run run, String name) throws InterruptedException {
        Journey journey = plan.journeys().get(name);
        List<InetAddress> there = FrontDoors.read(plan, store, folder).addresses(run.to());
        Vantage vantage = plan.vantage();
        if (journey != null && !there.isEmpty()) {
            vantage = vantage.with(new Names.At(new InetSocketAddress(there.getFirst(), port(journey))));
        }
        return new Journeys(plan).trouble(name, vantage);
    }

    /** Where its first request goes. */
    public static int port(Journey journey) {
        // Values may stand in the rest of it, and these are no URI yet.
        String url = journey.steps().getFirst().url();
        URI place = URI.create(url.replaceFirst("^(https?://[^/?#]*).*", "$1"));
        return place.getPort() >= 0 ? place.getPort() : "https".equals(place.getScheme()) ? HTTPS : HTTP;
    }

    private Outcome call(HttpStep request) throws IOException, InterruptedException {
        var one = new Journey(request.name(), plan.secrets().keySet(), List.of(request));
        String trouble = Journeys.trouble(new Journeys(plan).take(one, plan.vantage()));
        return trouble == null ? new Outcome.Done("answered as expected") : new Outcome.Failed(trouble);
    }

    private static Outcome command(Order order, List<String> words) throws IOException, InterruptedException {
        // With its own timeout, a command that hangs fails like any other, which a disaster may ignore.
        Programs.Result result = Programs.run(
                words,
                environment(order.run(), order.step(), order.epoch()),
                order.step().timeout());
        return result.exitCode() == 0 ? new Outcome.Done(result.words()) : new Outcome.Failed(result.words());
    }

    /** Returns the environment variables of a step's command. */
    public static Map<String, String> environment(Run run, Step step, long epoch) {
        Map<String, String> environment = new HashMap<>(variables(run));
        environment.put("HEADGATE_STEP", step.name());
        environment.put("HEADGATE_EPOCH", Long.toString(epoch));
        return environment;
    }

    private static Map<String, String> variables(Run run) {
        return Map.of(
                "HEADGATE_RUN", Long.toString(run.id()),
                "HEADGATE_KIND", run.kind().word(),
                "HEADGATE_FROM", run.from(),
                "HEADGATE_TO", run.to());
    }

    private Outcome confirm(Order order, String question) throws InterruptedException {
        long run = order.run().id();
        String step = order.step().name();
        prompt.ask(run, step, question);
        while (true) {
            for (Said said : drills.said(run).values()) {
                if (said.step().equals(step) && said.what().equals(Said.YES)) {
                    return new Outcome.Done(said.by() + " says yes");
                }
                if (said.step().equals(step) && said.what().equals(Said.NO)) {
                    return new Outcome.Failed(said.by() + " says no");
                }
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }

    /** Waits until it holds, for as long as it has to. */
    private Outcome await(Order order, Gate gate) throws InterruptedException {
        long begin = System.nanoTime();
        long allowed = order.step().timeout().plus(gate.lasting()).toNanos();
        long since = begin;
        while (true) {
            String trouble = trouble(order.run(), gate, order.step().timeout(), /* isAtNewSite= */ true);
            long now = System.nanoTime();
            if (trouble != null) {
                since = now;
            } else if (now - since >= gate.lasting().toNanos()) {
                return new Outcome.Done(
                        gate.lasting().isZero()
                                ? "as it has to be"
                                : "as it has to be, for " + DurationRange.format(gate.lasting()));
            }
            if (now - begin > allowed) {
                return new Outcome.Failed(trouble == null ? "it held, but not for long enough" : trouble);
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
    }

    @Override
    public @Nullable String trouble(Run run, Guard guard) throws InterruptedException {
        Duration limit = guard.patience().compareTo(ANSWER) > 0 ? guard.patience() : ANSWER;
        return trouble(run, guard.gate(), limit, /* isAtNewSite= */ false);
    }

    /** @param limit of the gate's command */
    private @Nullable String trouble(Run run, Gate gate, Duration limit, boolean isAtNewSite)
            throws InterruptedException {
        for (String name : gate.journeys()) {
            String trouble = isAtNewSite ? journey(run, name) : new Journeys(plan).trouble(name, plan.vantage());
            if (trouble != null) {
                return trouble;
            }
        }
        for (Map.Entry<String, Duration> lag : gate.lag().entrySet()) {
            String trouble = moves(run, lag.getKey()).lagProblem(lag.getValue(), run.kind() == RunKind.DISASTER);
            if (trouble != null) {
                return trouble;
            }
        }
        if (gate.command().isEmpty()) {
            return null;
        }
        try {
            Programs.Result result = Programs.run(gate.command(), variables(run), limit);
            return result.exitCode() == 0 ? null : gate.command().getFirst() + ": " + result.words();
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    /** Returns the data stores by name. They are closed with this. */
    public Map<String, DataStore> stores() {
        return Collections.unmodifiableMap(stores);
    }

    @Override
    public boolean hasTakenWrites(Run run, String name, Map<String, String> facts) {
        return moves(run, name).hasTakenWrites(facts);
    }

    @Override
    public void close() {
        stores.values().forEach(DataStore::close);
    }
}
