package io.headgate.cli.coordination;

import io.headgate.cli.coordination.ObjectDefinition.Formula;
import io.headgate.cli.coordination.ObjectDefinition.Operation;
import io.headgate.cli.coordination.expression.CelExpression.Observer;
import io.headgate.cli.coordination.expression.CelValues;
import io.headgate.cli.coordination.expression.ExpressionException;
import io.headgate.cli.coordination.expression.ExpressionScope;
import io.headgate.coordination.CausalHistory;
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

    private static final Observer UNOBSERVED = (_, _, _) -> {};

    /** A state is checked again when a serial run reaches it, because coverage tells the two apart. */
    private record Check(ObjectState state, boolean isSerial) {}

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
    private final Map<Check, Optional<String>> brokenInvariants = new HashMap<>();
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
    public int growth(ObjectState state) {
        return state.size() - initial.size();
    }

    @Override
    public Optional<ObjectState> scout(ObjectState state, Request<ObjectState> request, int process, int serial) {
        var call = (Call) request;
        try {
            return call.message(new Decision(state, call, process, serial), _ -> UNOBSERVED)
                    .map(message -> assign(state, message, _ -> UNOBSERVED))
                    .filter(next -> firstBroken(next, _ -> UNOBSERVED).isEmpty());
        } catch (EvaluationFailure _) {
            return Optional.empty(); // The search from the state before reports it.
        } catch (ClaimException _) {
            throw new StateTooLarge();
        }
    }

    @Override
    public Optional<String> brokenInvariant(ObjectState state, CausalHistory<?> history) {
        boolean isSerial = history.isSerial();
        if (!isSerial) {
            coverage.ranConcurrently();
        }
        return cached(
                brokenInvariants,
                new Check(state, isSerial),
                _ -> firstBroken(state, formula -> coverage.ofInvariant(formula, isSerial, history.size())));
    }

    private Optional<String> firstBroken(ObjectState state, Function<Formula, Observer> observers) {
        return definition.invariants().entrySet().stream()
                .filter(invariant -> evaluate(invariant.getValue(), state, Map.of(), null, observers)
                        .equals(false))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private ObjectState assign(ObjectState state, Message message, Function<Formula, Observer> observers) {
        var next = new LinkedHashMap<>(state.variables());
        Call call = message.call();
        call.operation
                .effect()
                .forEach((name, formula) -> next.put(name, evaluate(formula, state, message.bound(), call, observers)));
        return new ObjectState(next);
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
    private Object evaluate(
            Formula formula,
            ObjectState state,
            Map<String, Object> bound,
            @Nullable Call call,
            Function<Formula, Observer> observers) {
        String problem;
        try {
            Object value = formula.expression()
                    .evaluate(
                            name -> bound.containsKey(name)
                                    ? bound.get(name)
                                    : state.variables().get(name),
                            observers.apply(formula));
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
        private final String text;

        Call(Operation operation, Map<String, Object> arguments) {
            this.operation = operation;
            this.arguments = arguments;
            takesSerial = operation.mentions(ObjectDefinition.ID);
            text = operation.name() + (arguments.isEmpty() ? "" : "(" + CelValues.assignments(arguments) + ")");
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

        /** @param origin the name of the process; null if it makes no difference */
        Function<Formula, Observer> observers(@Nullable Object origin) {
            String label = origin == null ? text : text + " at " + origin;
            return formula -> coverage.ofOperation(formula, label, arguments.keySet());
        }

        @Override
        public @Nullable Update<ObjectState> issue(ObjectState state, int process, int serial) {
            return cached(decisions, new Decision(state, this, isAlikeForAll ? 0 : process, serial), this::decide)
                    .orElse(null);
        }

        private Optional<Effect> decide(Decision decision) {
            Optional<Message> message = message(
                    decision,
                    observers(isAlikeForAll ? null : definition.processNames().get(decision.process())));
            coverage.decided(operation, message.isPresent());
            return message.map(accepted -> cached(effects, accepted, Effect::new));
        }

        /** Returns empty if the guard is false. */
        Optional<Message> message(Decision decision, Function<Formula, Observer> observers) {
            ObjectState state = decision.state();
            var bound = new HashMap<>(arguments);
            if (!isAlikeForAll) {
                String process = definition.processNames().get(decision.process());
                bound.put(ObjectDefinition.PROCESS, process);
                bound.put(ObjectDefinition.ID, process + "#" + decision.serial());
            }
            Formula guard = operation.guard();
            if (guard != null && evaluate(guard, state, bound, this, observers).equals(false)) {
                return Optional.empty();
            }
            operation.lets().forEach((name, let) -> bound.put(name, evaluate(let, state, bound, this, observers)));
            Optional<Object> result = Optional.ofNullable(operation.result())
                    .map(formula -> evaluate(formula, state, bound, this, observers));
            return Optional.of(new Message(this, bound, result));
        }

        @Override
        public String toString() {
            return text;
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
            return message.call().changes() ? cached(applications, new Application(state, this), this::next) : state;
        }

        private ObjectState next(Application application) {
            Function<Formula, Observer> observers =
                    message.call().observers(message.bound().get(ObjectDefinition.PROCESS));
            return cached(states, assign(application.state(), message, observers), Function.identity());
        }
    }
}
