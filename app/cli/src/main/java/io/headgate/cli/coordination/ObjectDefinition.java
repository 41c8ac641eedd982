package io.headgate.cli.coordination;

import io.headgate.cli.coordination.expression.CelExpression;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.coordination.NamedGuarantee;
import io.headgate.coordination.ReplicatedObject.MergeOrder;
import io.headgate.coordination.WitnessDiagram;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An object that a claims file defines, with compiled expressions. All maps have the order of the file.
 *
 * @param state the initial value of each variable
 * @param namedProcesses empty if the file names none
 */
record ObjectDefinition(
        Map<String, Object> state,
        List<String> namedProcesses,
        MergeOrder merge,
        List<Operation> operations,
        Map<String, Formula> invariants) {
    /** The variable with the name of an operation's origin. */
    static final String PROCESS = "process";

    /** The variable with a string that no other operation gets. */
    static final String ID = "id";

    /**
     * An expression with its place in the file.
     *
     * @param type that its value must have
     */
    record Formula(CelExpression expression, YamlValue source, String type) {
        /** Returns the position and key, as messages begin. */
        String place() {
            return source.at() + " " + source.path();
        }

        /** As {@link #place()}, for one character of the expression. */
        String place(int offset) {
            SourcePosition at = source.at();
            int right = source.node() instanceof YamlNode.Scalar scalar && scalar.contentColumns() >= 0
                    ? scalar.contentColumns() + offset
                    : 0;
            return new SourcePosition(at.file(), at.line(), at.column() + right) + " " + source.path();
        }
    }

    /**
     * One operation.
     *
     * @param parameters the domain of each
     * @param lets values that the origin computes, and sends with the effect
     * @param effect the new value of each variable that changes
     */
    record Operation(
            String name,
            String place,
            Map<String, List<Object>> parameters,
            @Nullable Formula guard,
            Map<String, Formula> lets,
            Map<String, Formula> effect,
            @Nullable Formula result) {
        boolean mentions(String variable) {
            return expressions().anyMatch(expression -> expression.mentions(variable));
        }

        Stream<CelExpression> expressions() {
            return Stream.of(Stream.of(guard, result), lets.values().stream(), effect.values().stream())
                    .flatMap(formulas -> formulas)
                    .filter(Objects::nonNull)
                    .map(Formula::expression);
        }

        /** Returns the number of combinations of arguments, or more than any limit. */
        long combinations() {
            return parameters.values().stream()
                    .mapToLong(List::size)
                    .reduce(1, (product, size) -> Math.min(product * size, Integer.MAX_VALUE));
        }
    }

    List<String> processNames() {
        return processNames(namedProcesses);
    }

    static List<String> processNames(List<String> named) {
        return named.isEmpty() ? WitnessDiagram.PROCESSES : named;
    }

    List<String> actions() {
        return operations.stream().map(Operation::name).toList();
    }

    boolean hasResults() {
        return operations.stream().anyMatch(operation -> operation.result() != null);
    }

    /** Returns the promises that can be checked, strictest first. */
    List<NamedGuarantee> promises() {
        return hasResults()
                ? List.of(NamedGuarantee.LINEARIZABLE, NamedGuarantee.SEQUENTIAL, NamedGuarantee.CAUSAL)
                : List.of(NamedGuarantee.ITS_OWN);
    }
}
