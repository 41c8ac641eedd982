package io.headgate.cli.coordination;

import io.headgate.cli.coordination.ObjectDefinition.Formula;
import io.headgate.cli.coordination.expression.CelValues;
import io.headgate.coordination.CausalEvent;
import io.headgate.coordination.CausalHistory;
import io.headgate.coordination.CoordinationWitness;
import io.headgate.coordination.NamedGuarantee;
import io.headgate.coordination.ReplicaScenario;
import io.headgate.coordination.ReplicaScenario.Merged;
import io.headgate.coordination.ReplicaScenario.Step;
import io.headgate.coordination.ReplicaScenario.Violation;
import io.headgate.coordination.ReplicatedObject.MergeOrder;
import io.headgate.coordination.ReplicatedObject.Update;
import io.headgate.coordination.StartState;
import io.headgate.coordination.TrivialOutcome;
import io.headgate.coordination.WitnessDiagram;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Describes a scenario in which a defined object fails. */
record ScenarioText(ObjectDefinition object, NamedGuarantee promise, ReplicaScenario<ObjectState> scenario) {
    private static final int MAX_STATE_LENGTH = 1_000;

    /** The most groups of equal operations that are listed before a scenario. */
    private static final int MAX_RUNS = 8;

    static String shortened(ObjectState state) {
        String text = state.toString();
        return text.length() <= MAX_STATE_LENGTH ? text : text.substring(0, MAX_STATE_LENGTH) + "...";
    }

    /** Returns the failure in a few words. */
    String headline() {
        return switch (scenario.violation()) {
            case Violation.BrokenInvariant<ObjectState>(var _, var name) -> "the invariant " + name + " breaks";
            case Violation.UnexplainedResult<ObjectState> _ -> "the results are not " + promise.word();
            case Violation.Divergence<ObjectState> _ -> "the replicas diverge";
            case Violation.Undefined<ObjectState>(var problem) -> "an expression fails (" + problem + ")";
        };
    }

    /** Returns the error message for a scenario without concurrency. */
    List<String> defect() {
        var lines = new ArrayList<String>();
        if (scenario.violation() instanceof Violation.BrokenInvariant<ObjectState>(var merged, var name)) {
            lines.add(invariant(name).place() + ": "
                    + (scenario.steps().isEmpty()
                            ? "false in the initial state " + shortened(merged.state())
                            : "operations break this invariant even if they run one at a time. Add a guard to "
                                    + scenario.history()
                                            .events()
                                            .getLast()
                                            .operation()
                                            .action() + "."));
        } else if (scenario.violation() instanceof Violation.Undefined<ObjectState>(var problem)) {
            lines.add(problem);
        }
        if (!scenario.steps().isEmpty()) {
            steps().forEach(line -> lines.add("  " + line));
        }
        return lines;
    }

    List<String> lines() {
        var lines = new ArrayList<>(steps());
        lines.addAll(
                switch (scenario.violation()) {
                    case Violation.BrokenInvariant<ObjectState>(var merged, var name) ->
                        List.of(
                                merge(merged),
                                "This breaks the invariant " + name + ": "
                                        + invariant(name)
                                                .expression()
                                                .text()
                                                .strip()
                                                .replaceAll("\\s*\n\\s*", " "));
                    case Violation.UnexplainedResult<ObjectState>(var merged, var event, var instead) ->
                        List.of(merge(merged), unexplained(event, instead));
                    case Violation.Divergence<ObjectState>(var one, var other) ->
                        List.of(
                                merge(one),
                                merge(other),
                                "The replicas never converge. Make the effects commute, or set merge: timestamp if"
                                        + " replicas sort them.");
                    case Violation.Undefined<ObjectState>(var problem) ->
                        List.of("A replica that has received all of this fails: " + problem);
                });
        return lines;
    }

    private Formula invariant(String name) {
        return Objects.requireNonNull(object.invariants().get(name));
    }

    private List<String> steps() {
        var lines = new ArrayList<String>();
        if (scenario.start().calls().isEmpty()) {
            lines.add("Every replica starts with " + shortened(scenario.start().state()));
        } else {
            lines.add("First, one at a time: " + serialRun());
            lines.add("Every replica then has " + shortened(scenario.start().state()));
        }
        for (int i = 0; i < scenario.steps().size(); i++) {
            CausalEvent<?> event = scenario.history().event(i);
            Step<ObjectState> step = scenario.steps().get(i);
            String process = process(i);
            long arrived = arrivedBefore(i);
            String number = i + 1 + ". ";
            if (arrived != 0) {
                lines.add(number + process + " receives " + numbers(arrived) + ", and has " + shortened(step.before()));
                number = " ".repeat(number.length());
            }
            long missed = ((1L << i) - 1) & ~event.known();
            ObjectState after = step.after();
            lines.add(number + process + (missed == 0 ? "" : ", unaware of " + numbers(missed) + ",") + " runs "
                    + event.operation()
                    + result(step.update()).map(value -> ", returns " + value).orElse("")
                    + (after == null ? "" : ", and has " + shortened(after)));
        }
        return lines;
    }

    /** Returns the events that the origin of an event has received since its previous one. */
    private long arrivedBefore(int number) {
        CausalEvent<?> event = scenario.history().event(number);
        long arrived = event.known();
        for (int i = 0; i < number; i++) {
            CausalEvent<?> earlier = scenario.history().event(i);
            if (earlier.process() == event.process()) {
                arrived &= ~(earlier.known() | 1L << i);
            }
        }
        return arrived;
    }

    /** Returns the operations before the scenario, each with its process. */
    List<String> serialCalls() {
        return scenario.start().calls().stream().map(this::serialCall).toList();
    }

    private String serialCall(StartState.Call<ObjectState> call) {
        return call.request() + " at " + object.processNames().get(call.process());
    }

    private String serialRun() {
        List<String> calls = serialCalls();
        var runs = new ArrayList<String>();
        int from = 0;
        while (from < calls.size() && runs.size() < MAX_RUNS) {
            int to = from + 1;
            while (to < calls.size() && calls.get(to).equals(calls.get(from))) {
                to++;
            }
            runs.add((to - from == 1 ? "" : to - from + " times ") + calls.get(from));
            from = to;
        }
        return String.join(", ", runs) + (from == calls.size() ? "" : ", and " + (calls.size() - from) + " more");
    }

    private String merge(Merged<ObjectState> merged) {
        String order =
                merged.order().stream().map(event -> String.valueOf(event + 1)).collect(Collectors.joining(", "));
        return "Merged in the " + (object.merge() == MergeOrder.TIMESTAMP ? "timestamp " : "") + "order " + order + ": "
                + shortened(merged.state());
    }

    private String unexplained(int event, @Nullable Update<ObjectState> instead) {
        String outcome = instead == null
                ? "would reject it"
                : "would return " + result(instead).orElse("");
        return "Step " + (event + 1) + " (" + label(event) + ") cannot be kept: a single copy " + outcome
                + ", and no other " + promise.word() + " order explains all results." + lateEvents();
    }

    private String lateEvents() {
        return IntStream.range(0, scenario.steps().size())
                .filter(i -> late(i) != 0)
                .mapToObj(i -> " Step " + (i + 1) + " began after " + numbers(late(i)) + " had returned.")
                .collect(Collectors.joining());
    }

    private long late(int number) {
        CausalEvent<?> event = scenario.history().event(number);
        return event.ended() & ~event.known();
    }

    String process(int event) {
        return object.processNames().get(scenario.history().event(event).process());
    }

    /** Returns the request of an event with its result. */
    String label(int event) {
        return scenario.history().event(event).operation()
                + result(scenario.steps().get(event).update())
                        .map(value -> " = " + value)
                        .orElse("");
    }

    private static Optional<String> result(@Nullable Update<ObjectState> update) {
        return Optional.ofNullable(update).flatMap(Update::result).map(CelValues::text);
    }

    private static String numbers(long events) {
        return IntStream.range(0, Long.SIZE)
                .filter(i -> (events >> i & 1) != 0)
                .mapToObj(i -> String.valueOf(i + 1))
                .collect(Collectors.joining(" and "));
    }

    String svg() {
        var events = new ArrayList<CausalEvent<String>>();
        for (CausalEvent<?> event : scenario.history().events()) {
            events.add(new CausalEvent<>(event.process(), label(events.size()), event.known(), event.ended()));
        }
        var history = new CausalHistory<>(events);
        var witness = new CoordinationWitness<>(history, history.all() >> 1, TrivialOutcome.EXPLAINED);
        return new WitnessDiagram(witness, object.processNames()).svg();
    }
}
