package io.headgate.cli.coordination.expression;

import io.headgate.base.ErrorText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.projectnessie.cel.Ast;
import org.projectnessie.cel.CEL;
import org.projectnessie.cel.Env;
import org.projectnessie.cel.Program;
import org.projectnessie.cel.ProgramOption;
import org.projectnessie.cel.checker.Decls;
import org.projectnessie.cel.checker.Types;
import org.projectnessie.cel.common.types.BoolT;
import org.projectnessie.cel.common.types.Err;
import org.projectnessie.cel.common.types.ref.Val;
import org.projectnessie.cel.interpreter.Activation;
import org.projectnessie.cel.interpreter.Interpretable;
import org.projectnessie.cel.interpreter.Interpretable.InterpretableAttribute;
import org.projectnessie.cel.interpreter.Interpretable.InterpretableCall;
import org.projectnessie.cel.interpreter.Interpretable.InterpretableConst;
import org.projectnessie.cel.interpreter.functions.Overload;
import org.projectnessie.cel.relocated.com.google.api.expr.v1alpha1.Constant;
import org.projectnessie.cel.relocated.com.google.api.expr.v1alpha1.Expr;
import org.projectnessie.cel.relocated.com.google.api.expr.v1alpha1.Type;

/** A type-checked CEL expression. Confined to one thread. */
public final class CelExpression {
    /**
     * A comparison within an expression: an operator, {@code min}, {@code max}, {@code in} or {@code has}.
     *
     * @param offset the index of its operator in the text
     * @param variables those that its operands mention
     */
    public record Comparison(int offset, String operator, Set<String> variables) {
        /** Returns whether it selects one of its operands. */
        public boolean isExtremum() {
            return EXTREMA.containsKey(operator);
        }
    }

    /** Receives each evaluation of a {@link Comparison}. */
    @FunctionalInterface
    public interface Observer {
        /**
         * Reports one outcome for two integers.
         *
         * @param distance the absolute difference of the operands
         */
        void compared(Comparison comparison, boolean holds, double distance);

        /** Reports the types of two values that were tested for equality. */
        default void matched(Comparison comparison, String leftType, String rightType) {}

        /** Reports an outcome of {@code has}. */
        default void lookedUp(Comparison comparison, boolean isPresent) {}
    }

    private static final String EQUALS = "_==_";
    private static final String DIFFERS = "_!=_";
    private static final String IN = "@in";
    private static final Set<String> COMPARISONS = Set.of(EQUALS, DIFFERS, "_<_", "_<=_", "_>_", "_>=_");

    private static final String HAS = "has";
    private static final Map<String, DesignFunction> EXTREMA =
            Map.of("min", DesignFunction.MIN, "max", DesignFunction.MAX);
    private static final Set<String> KNOWN_TYPES = Set.of("bool", "int", "string", "list", "map");

    private static final Set<Constant.ConstantKindCase> LITERALS = Set.of(
            Constant.ConstantKindCase.BOOL_VALUE,
            Constant.ConstantKindCase.INT64_VALUE,
            Constant.ConstantKindCase.STRING_VALUE);

    private final String text;
    private final Ast ast;
    private final Map<Long, Comparison> comparisons = new HashMap<>();
    private final Map<Long, Type> types;
    private final Map<String, List<String>> choices;
    private final Set<String> comparedChoices = new HashSet<>();
    private final Set<String> variables;
    private final EvaluationMeter meter = new EvaluationMeter();
    private final Program program;

    /** The observer of the current evaluation. */
    private Observer observer = (_, _, _) -> {};

    /** @param choices all values of those string variables that have only a few */
    CelExpression(String text, Env env, Ast ast, Map<String, List<String>> choices) {
        this.choices = choices;
        types = CEL.astToCheckedExpr(ast).getTypeMapMap();
        this.text = text;
        this.ast = ast;
        variables = inspect(ast.getExpr());
        program = env.program(
                ast,
                ProgramOption.functions(Arrays.stream(DesignFunction.values())
                        .map(function -> function.implementation(meter))
                        .toArray(Overload[]::new)),
                ProgramOption.customDecorator(
                        node -> node instanceof InterpretableAttribute || node instanceof InterpretableConst
                                ? node
                                : new MeteredNode(node)));
    }

    public String text() {
        return text;
    }

    /** Returns a {@link CelValues#typeName}, or {@link ExpressionScope#ANY_TYPE} if it depends on the values. */
    public String typeName() {
        return typeName(ast.getResultType());
    }

    private static String typeName(Type type) {
        String name = Types.formatCheckedType(type);
        return name.contains("(") ? name.substring(0, name.indexOf('(')) : name;
    }

    public boolean mentions(String variable) {
        return variables.contains(variable);
    }

    /** Returns whether it compares a {@linkplain ExpressionScope#withChoice choice} with this literal. */
    public boolean comparesWith(String choice) {
        return comparedChoices.contains(choice);
    }

    /**
     * Evaluates the expression.
     *
     * @param values returns the value of a variable
     * @throws ExpressionException if the expression is undefined for these values, or exceeds a limit
     */
    public Object evaluate(Function<String, @Nullable Object> values, Observer comparisonObserver) {
        var bindings = new HashMap<String, Object>();
        for (String name : variables) {
            Object value = values.apply(name);
            if (value != null) {
                bindings.put(name, CelValues.toCel(value));
            }
        }
        observer = comparisonObserver;
        meter.reset();
        Val result;
        try {
            result = program.eval(bindings).getVal();
        } catch (RuntimeException e) {
            // cel-java wraps some errors of the expression, such as an index that is out of range.
            meter.check();
            throw ExpressionException.of(ErrorText.of(e.getCause() == null ? e : e.getCause()));
        }
        return meter.read(result);
    }

    /** Rejects unsupported constructs, records comparisons, and returns the variables that a node mentions. */
    private Set<String> inspect(Expr node) {
        int offset = ast.getSourceInfo().getPositionsOrDefault(node.getId(), 0);
        String function = node.getCallExpr().getFunction();
        if (function.equals("matches")) {
            // java.util.regex can take exponential time.
            throw ExpressionException.at(offset, "matches is not supported. Use startsWith, endsWith or contains.");
        }
        if (node.hasConstExpr() && !LITERALS.contains(node.getConstExpr().getConstantKindCase())) {
            throw ExpressionException.at(offset, "unsupported literal (expected: bool, int, string, list or map)");
        }
        var mentioned = new HashSet<String>();
        if (node.hasIdentExpr()) {
            mentioned.add(node.getIdentExpr().getName());
        }
        children(node).forEach(child -> mentioned.addAll(inspect(child)));
        if (COMPARISONS.contains(function) || EXTREMA.containsKey(function) || function.equals(IN)) {
            comparisons.put(
                    node.getId(), new Comparison(offset, function.replaceAll("[_@]", ""), Set.copyOf(mentioned)));
        } else if (node.getSelectExpr().getTestOnly()) {
            comparisons.put(node.getId(), new Comparison(offset, HAS, Set.copyOf(mentioned)));
        }
        List<Expr> operands = node.getCallExpr().getArgsList();
        if (function.equals(EQUALS) || function.equals(DIFFERS)) {
            refuseIfNeverEqual(operands.getFirst(), operands.getLast(), offset);
            refuseIfNeverEqual(operands.getLast(), operands.getFirst(), offset);
        } else if (function.equals(IN)) {
            operands.getLast()
                    .getListExpr()
                    .getElementsList()
                    .forEach(element -> refuseUnknownChoice(operands.getFirst(), element, offset));
        }
        return mentioned;
    }

    private void refuseIfNeverEqual(Expr one, Expr other, int offset) {
        List<String> names = Stream.of(one, other)
                .map(operand -> typeName(types.getOrDefault(operand.getId(), Decls.Dyn)))
                .toList();
        if (!names.getFirst().equals(names.getLast()) && KNOWN_TYPES.containsAll(names)) {
            throw ExpressionException.at(offset, TypeAdvice.neverEqual(names.getFirst(), names.getLast()));
        }
        refuseUnknownChoice(one, other, offset);
    }

    private void refuseUnknownChoice(Expr variable, Expr literal, int offset) {
        String name = variable.getIdentExpr().getName();
        List<String> values = choices.get(name);
        String value = literal.getConstExpr().getStringValue();
        if (values == null || !literal.getConstExpr().hasStringValue()) {
            return;
        }
        comparedChoices.add(value);
        if (!values.contains(value)) {
            throw ExpressionException.at(
                    offset,
                    name + " is never " + CelValues.text(value) + " (expected: one of " + String.join(", ", values)
                            + ")");
        }
    }

    private static List<Expr> children(Expr node) {
        var children = new ArrayList<>(node.getCallExpr().getArgsList());
        if (node.getCallExpr().hasTarget()) {
            children.add(node.getCallExpr().getTarget());
        }
        if (node.hasSelectExpr()) {
            children.add(node.getSelectExpr().getOperand());
        }
        children.addAll(node.getListExpr().getElementsList());
        node.getStructExpr()
                .getEntriesList()
                .forEach(entry -> children.addAll(List.of(entry.getMapKey(), entry.getValue())));
        if (node.hasComprehensionExpr()) {
            Expr.Comprehension loop = node.getComprehensionExpr();
            children.addAll(List.of(loop.getIterRange(), loop.getLoopStep(), loop.getResult()));
        }
        return children;
    }

    /** Charges the result of a node to the meter, and evaluates comparisons. */
    private final class MeteredNode implements Interpretable {
        private final Interpretable node;
        private final @Nullable Comparison comparison;

        MeteredNode(Interpretable node) {
            this.node = node;
            comparison = comparisons.get(node.id());
        }

        @Override
        public long id() {
            return node.id();
        }

        @Override
        public Val eval(Activation activation) {
            meter.check();
            try {
                if (comparison != null && node instanceof InterpretableCall call) {
                    return evalComparison(comparison, call, activation);
                }
                Val value = node.eval(activation);
                if (meter.read(value) instanceof Boolean isPresent && comparison != null) {
                    observer.lookedUp(comparison, isPresent);
                }
                return value;
            } catch (ExpressionException e) {
                meter.check();
                return Err.newErr("%s", e.problem());
            }
        }
    }

    private Val evalComparison(Comparison comparison, InterpretableCall call, Activation activation) {
        String function = call.function();
        Val first = call.args()[0].eval(activation);
        Object left = meter.read(first);
        Val second = call.args()[1].eval(activation);
        Object right = meter.read(second);
        DesignFunction extremum = EXTREMA.get(function);
        boolean holds = extremum == null ? compare(function, left, right) : CelValues.ORDER.compare(left, right) < 0;
        if (left instanceof Long one && right instanceof Long other) {
            observer.compared(comparison, holds, Math.abs(one.doubleValue() - other.doubleValue()));
        }
        if (function.equals(EQUALS) || function.equals(DIFFERS)) {
            observer.matched(comparison, CelValues.typeName(left), CelValues.typeName(right));
        } else if (function.equals(IN)) {
            Collection<?> elements = right instanceof Map<?, ?> map ? map.keySet() : (List<?>) right;
            elements.stream()
                    .map(CelValues::typeName)
                    .distinct()
                    .forEach(type -> observer.matched(comparison, CelValues.typeName(left), type));
        }
        if (extremum != null) {
            return extremum.call(meter, first, second);
        }
        return holds ? BoolT.True : BoolT.False;
    }

    /** Replaces cel-java's operators, for which {@code 1 == '1'} holds, unlike in the CEL specification. */
    private static boolean compare(String function, Object left, Object right) {
        if (function.equals(EQUALS) || function.equals(DIFFERS)) {
            return left.equals(right) == function.equals(EQUALS);
        }
        if (function.equals(IN)) {
            return switch (right) {
                case List<?> list -> list.contains(left);
                case Map<?, ?> map -> map.containsKey(left);
                default -> throw ExpressionException.of("in " + CelValues.text(right) + " (expected: a list or a map)");
            };
        }
        if (left instanceof List || left instanceof Map || !left.getClass().equals(right.getClass())) {
            throw ExpressionException.of("cannot compare " + CelValues.text(left) + " with " + CelValues.text(right));
        }
        int order = CelValues.ORDER.compare(left, right);
        return order == 0 ? function.contains("=") : function.contains(order < 0 ? "<" : ">");
    }
}
