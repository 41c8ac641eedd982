package io.headgate.cli.coordination;

import io.headgate.cli.coordination.ObjectDefinition.Formula;
import io.headgate.cli.coordination.ObjectDefinition.Operation;
import io.headgate.cli.coordination.expression.CelExpression.Comparison;
import io.headgate.cli.coordination.expression.CelValues;
import io.headgate.cli.coordination.expression.ExpressionException;
import io.headgate.cli.coordination.expression.ExpressionScope;
import io.headgate.coordination.ReplicatedObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the expressions of an {@link ObjectDefinition} for a search, and reports what it reaches to a
 * {@link SearchCoverage}. Evaluations are cached. Confined to one thread.
 */
final class ObjectInterpreter implements ReplicatedObject<ObjectState> {
    /** The caches are cleared when their entries and values add up to this, which bounds memory. */
    private static final int MAX_CACHED = 500_000;

    /** A state that has grown by more elements is no start state: evaluation slows down as collections grow. */
    private static final int MAX_GROWTH = 32;

    private record Decision(ObjectState state, Call call, int process, int serial) {}

    private record Message(Call call, Map<String, Object> bound, Optional<Object> result) {}

    private record Application(ObjectState state, Effect effect) {}

    private final ObjectDefinition definition;
    private final ObjectState initial;
    private final List<Request<ObjectState>> requests = new ArrayList<>();
    private final boolean isAlikeForAll;

    private final Map<Decision, Optional<Effect>> decisions = new HashMap<>();
    private final Map<Message, Effect> effects = new HashMap<>();
    private final Map<Application, ObjectState> applications = new HashMap<>();
    private final Map<ObjectState, ObjectState> states = new HashMap<>();
    private final Map<ObjectState, Optional<String>> brokenInvariants = new HashMap<>();
    private int cached;

    private final SearchCoverage coverage;

    ObjectInterpreter(ObjectDefinition definition, SearchCoverage coverage) {
        this.coverage = coverage;
        this.definition = definition;
        initial = new ObjectState(definition.state());
        for (Operation operation : definition.operations()) {
            combinations(operation).forEach(arguments -> requests.add(new Call(operation, arguments)));
        }
        isAlikeForAll = definition.operations().stream()
                .noneMatch(operation ->
                        operation.mentions(ObjectDefinition.PROCESS) || operation.mentions(ObjectDefinition.ID));
    }

    private static List<Map<String, Object>> combinations(Operation operation) {
        List<Map<String, Object>> all = List.of(Map.of());
        for (var parameter : operation.parameters().entrySet()) {
            var longer = new ArrayList<Map<String, Object>>();
            for (Map<String, Object> begun : all) {
                for (Object value : parameter.getValue()) {
                    var arguments = new LinkedHashMap<>(begun);
                    arguments.put(parameter.getKey(), value);
                    longer.add(arguments);
                }
            }
            all = longer;
        }
        return all;
    }

    @Override
    public List<Request<ObjectState>> requests() {
        return requests;
    }

    @Override
    public ObjectState initial() {
        return initial;
    }

    @Override
    public MergeOrder merge() {
        return definition.merge();
    }

    @Override
    public boolean isAlikeForAll() {
        return isAlikeForAll;
    }

    @Override
    public boolean isWorthStartingFrom(ObjectState state) {
        return state.size() <= initial.size() + MAX_GROWTH;
    }

    @Override
    public Optional<String> brokenInvariant(ObjectState state) {
        return cached(
                brokenInvariants,
                state,
                _ -> definition.invariants().entrySet().stream()
                        .filter(invariant -> evaluate(invariant.getValue(), state, Map.of(), null)
                                .equals(false))
                        .map(Map.Entry::getKey)
                        .findFirst());
    }

    private <K, V> V cached(Map<K, V> cache, K key, Function<K, V> compute) {
        V value = cache.get(key);
        if (value == null) {
            value = compute.apply(key);
            if (++cached > MAX_CACHED) {
                List.of(decisions, effects, applications, states, brokenInvariants)
                        .forEach(Map::clear);
                cached = 0;
            }
            cache.put(key, value);
        }
        return value;
    }

    /** @param call null for an invariant */
    private Object evaluate(Formula formula, ObjectState state, Map<String, Object> bound, @Nullable Call call) {
        String problem;
        try {
            Object value = formula.expression()
                    .evaluate(
                            name -> bound.containsKey(name)
                                    ? bound.get(name)
                                    : state.variables().get(name),
                            (comparison, holds, distance) -> {
                                if (call == null) {
                                    coverage.comparedInInvariant(formula, comparison, distance);
                                } else if (call.dependsOnState(comparison)) {
                                    coverage.comparedInOperation(formula, comparison, holds);
                                }
                            });
            if (formula.type().equals(ExpressionScope.ANY_TYPE)
                    || formula.type().equals(CelValues.typeName(value))) {
                cached += CelValues.size(value);
                return value;
            }
            problem = "the value is " + CelValues.text(value) + " (expected: " + formula.type() + ")";
        } catch (ExpressionException e) {
            if (e.isLimit()) {
                throw new ClaimException(List.of(describe(formula, e.problem(), state, bound, call)));
            }
            problem = e.problem();
        }
        throw new EvaluationFailure(describe(formula, problem, state, bound, call));
    }

    private static String describe(
            Formula formula, String problem, ObjectState state, Map<String, Object> bound, @Nullable Call call) {
        Object origin = bound.get(ObjectDefinition.PROCESS);
        return formula.place() + ": " + problem + (call == null ? "" : ", for " + call)
                + (origin == null ? "" : " from " + origin) + ", in the state " + ScenarioText.shortened(state);
    }

    /** An operation with arguments. */
    private final class Call implements Request<ObjectState> {
        private final Operation operation;
        private final Map<String, Object> arguments;
        private final boolean takesSerial;

        Call(Operation operation, Map<String, Object> arguments) {
            this.operation = operation;
            this.arguments = arguments;
            takesSerial = operation.mentions(ObjectDefinition.ID);
        }

        @Override
        public String action() {
            return operation.name();
        }

        @Override
        public boolean changes() {
            return !operation.effect().isEmpty();
        }

        @Override
        public boolean takesSerial() {
            return takesSerial;
        }

        boolean dependsOnState(Comparison comparison) {
            return !arguments.keySet().containsAll(comparison.variables());
        }

        @Override
        public @Nullable Update<ObjectState> issue(ObjectState state, int process, int serial) {
            return cached(decisions, new Decision(state, this, isAlikeForAll ? 0 : process, serial), this::decide)
                    .orElse(null);
        }

        private Optional<Effect> decide(Decision decision) {
            ObjectState state = decision.state();
            var bound = new HashMap<>(arguments);
            if (!isAlikeForAll) {
                String process = definition.processNames().get(decision.process());
                bound.put(ObjectDefinition.PROCESS, process);
                bound.put(ObjectDefinition.ID, process + "#" + decision.serial());
            }
            Formula guard = operation.guard();
            if (guard != null && evaluate(guard, state, bound, this).equals(false)) {
                coverage.rejected(operation);
                return Optional.empty();
            }
            coverage.accepted(operation);
            operation.lets().forEach((name, let) -> bound.put(name, evaluate(let, state, bound, this)));
            Optional<Object> result =
                    Optional.ofNullable(operation.result()).map(formula -> evaluate(formula, state, bound, this));
            return Optional.of(cached(effects, new Message(this, bound, result), Effect::new));
        }

        @Override
        public String toString() {
            return action() + (arguments.isEmpty() ? "" : "(" + CelValues.assignments(arguments) + ")");
        }
    }

    /** The update of one message. It is interned, so that its identity can be a key. */
    private final class Effect implements Update<ObjectState> {
        private final Message message;

        Effect(Message message) {
            this.message = message;
        }

        @Override
        public Optional<Object> result() {
            return message.result();
        }

        @Override
        public ObjectState apply(ObjectState state) {
            return message.call().changes() ? cached(applications, new Application(state, this), this::assign) : state;
        }

        private ObjectState assign(Application application) {
            ObjectState state = application.state();
            var next = new LinkedHashMap<>(state.variables());
            message.call()
                    .operation
                    .effect()
                    .forEach((name, formula) ->
                            next.put(name, evaluate(formula, state, message.bound(), message.call())));
            return cached(states, new ObjectState(next), Function.identity());
        }
    }
}
