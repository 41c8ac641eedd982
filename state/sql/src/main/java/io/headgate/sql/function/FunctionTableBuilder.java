package io.headgate.sql.function;

import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Attaches bodies to PostgreSQL's signatures. An unknown signature or a second body is a programming error. */
public final class FunctionTableBuilder {
    private final PostgresSignatures signatures = new PostgresSignatures();
    private final Map<Integer, FunctionBody> bodies = new HashMap<>();
    private final Set<Integer> collated = new HashSet<>();

    /** Starts with the window functions, and the comparisons and {@code send} function of each supported type. */
    public FunctionTableBuilder() {
        for (FunctionBody.Window window : FunctionBody.Window.values()) {
            overloads(window.name().toLowerCase(Locale.ROOT)).stream()
                    .filter(function -> function.kind() == FunctionSignature.Kind.WINDOW)
                    .forEach(function -> new Slot(function).attach(window));
        }
        for (ComparisonOperator operator : ComparisonOperator.values()) {
            for (OperatorSignature each : signatures.operators.getOrDefault(operator.symbol(), List.of())) {
                DataType type = each.operands().getFirst();
                if (hasValues(type) && type == each.operands().getLast()) {
                    bodies.put(each.function().oid(), new FunctionBody.Comparison(operator, null));
                }
            }
        }
        FunctionBody.General send = call -> call.type(0).codec().send(call.get(0, Object.class), call.context());
        signatures.functions.values().stream()
                .flatMap(List::stream)
                .filter(function -> function.name().endsWith("send")
                        && hasValues(function.parameters().getFirst()))
                .forEach(function -> new Slot(function).general(send));
    }

    /** Returns whether a parameter of a type can get a value: the type is supported, or is any array or enum. */
    public static boolean hasValues(DataType type) {
        return type.isSupported() || type == Types.ANYARRAY || type == Types.ANYENUM;
    }

    /** Selects a function by its declared parameters. A variadic one is its array type, or {@code ANY}. */
    public Slot function(String name, DataType... parameters) {
        List<DataType> wanted = List.of(parameters);
        for (FunctionSignature function : overloads(name)) {
            if (function.parameters().equals(wanted)) {
                return new Slot(function);
            }
        }
        throw new IllegalArgumentException("PostgreSQL has no function " + name + wanted);
    }

    /** Returns all overloads of a function. */
    public List<FunctionSignature> overloads(String name) {
        return List.copyOf(signatures.functions.getOrDefault(name, List.of()));
    }

    /** Selects a prefix or infix operator. */
    public Slot operator(String name, DataType... operands) {
        List<DataType> wanted = List.of(operands);
        for (OperatorSignature operator : signatures.operators.getOrDefault(name, List.of())) {
            if (operator.operands().equals(wanted)) {
                return new Slot(operator.function());
            }
        }
        throw new IllegalArgumentException("PostgreSQL has no operator " + name + wanted);
    }

    /**
     * Selects the function of a cast. It gets only the value, and the target's codec applies a modifier afterwards. A
     * cast to {@code bit} also gets the length.
     */
    public Slot cast(DataType source, DataType target) {
        return new Slot(signatures
                .cast(source, target)
                .map(CastSignature::function)
                .orElseThrow(() -> new IllegalArgumentException("no cast function from " + source + " to " + target)));
    }

    /** Implements the six comparison operators between two different types, in both directions. */
    public void comparisons(DataType left, DataType right, FunctionBody.CrossTypeOrder order) {
        FunctionBody.CrossTypeOrder reversed = (a, b, context) -> -Integer.signum(order.compare(b, a, context));
        for (ComparisonOperator operator : ComparisonOperator.values()) {
            operator(operator.symbol(), left, right).attach(new FunctionBody.Comparison(operator, order));
            operator(operator.symbol(), right, left).attach(new FunctionBody.Comparison(operator, reversed));
        }
    }

    public FunctionTable build() {
        return new FunctionTable(signatures, bodies, collated);
    }

    /** A signature that is about to get its body. */
    public final class Slot {
        private final FunctionSignature function;

        private Slot(FunctionSignature function) {
            this.function = function;
        }

        /** Declares that the result depends on the letters that the arguments' collation has. */
        public Slot collated() {
            collated.add(function.oid());
            return this;
        }

        public <A> void unary(FunctionBody.Unary<A> body) {
            require(function.isStrict() && !function.returnsSet());
            attach(body);
        }

        public <A, B> void binary(FunctionBody.Binary<A, B> body) {
            require(function.isStrict()
                    && !function.returnsSet()
                    && function.parameters().size() == 2);
            attach(body);
        }

        public void general(FunctionBody.General body) {
            require(function.kind() == FunctionSignature.Kind.PLAIN && !function.returnsSet());
            attach(body);
        }

        public void setReturning(FunctionBody.SetReturning body) {
            require(function.returnsSet());
            attach(body);
        }

        /** Implements an aggregate that ignores rows with a null argument. */
        public void aggregate(Function<FunctionArguments, Accumulator> factory) {
            require(function.kind() == FunctionSignature.Kind.AGGREGATE);
            attach(new FunctionBody.Aggregate(factory, /* skipsNulls= */ true));
        }

        /** Implements an aggregate that gets every row. */
        public void aggregateWithNulls(Function<FunctionArguments, Accumulator> factory) {
            require(function.kind() == FunctionSignature.Kind.AGGREGATE);
            attach(new FunctionBody.Aggregate(factory, /* skipsNulls= */ false));
        }

        public void orderedSet(FunctionBody.OrderedSet body) {
            attach(body);
        }

        private void require(boolean isSuitable) {
            if (!isSuitable) {
                throw new IllegalArgumentException(function + " needs another kind of body");
            }
        }

        private void attach(FunctionBody body) {
            if (bodies.put(function.oid(), body) != null) {
                throw new IllegalStateException(function + " already has a body");
            }
        }
    }
}
