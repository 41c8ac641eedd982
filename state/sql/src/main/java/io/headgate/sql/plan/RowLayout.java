package io.headgate.sql.plan;

import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** The positions of variables in the rows of an operator. Several variables can share a position. Immutable. */
final class RowLayout {
    static final RowLayout EMPTY = of(List.of());

    private final Map<PlanVariable, Integer> positions;
    private final List<DataType> types;

    private RowLayout(Map<PlanVariable, Integer> positions, List<DataType> types) {
        this.positions = positions;
        this.types = types;
    }

    static RowLayout of(List<PlanVariable> variables) {
        var positions = new HashMap<PlanVariable, Integer>();
        var types = new ArrayList<DataType>();
        for (PlanVariable variable : variables) {
            positions.putIfAbsent(variable, types.size());
            types.add(variable.type());
        }
        return new RowLayout(positions, types);
    }

    int width() {
        return types.size();
    }

    boolean has(PlanVariable variable) {
        return positions.containsKey(variable);
    }

    int position(PlanVariable variable) {
        return Objects.requireNonNull(positions.get(variable), variable::name);
    }

    RowShape shape() {
        return new RowShape(types);
    }

    RowLayout concat(RowLayout right) {
        var both = new HashMap<>(positions);
        right.positions.forEach((variable, position) -> both.putIfAbsent(variable, width() + position));
        var allTypes = new ArrayList<>(types);
        allTypes.addAll(right.types);
        return new RowLayout(both, allTypes);
    }

    RowLayout append(List<PlanVariable> variables) {
        return concat(of(variables));
    }

    /** Returns whether the values of all assignments are variables of this layout. */
    boolean hasValuesOf(List<Assignment> assignments) {
        return assignments.stream().allMatch(each -> each.value() instanceof PlanVariable variable && has(variable));
    }

    /** Like {@link #renamed}, but the present variables stay. */
    RowLayout withAliases(List<Assignment> assignments) {
        var all = new HashMap<>(positions);
        all.putAll(renamed(assignments).positions);
        return new RowLayout(all, types);
    }

    /** Returns the layout of the same rows with only the assigned variables. It must have their values. */
    RowLayout renamed(List<Assignment> assignments) {
        var renamed = new HashMap<PlanVariable, Integer>();
        assignments.forEach(each -> renamed.put(each.variable(), position((PlanVariable) each.value())));
        return new RowLayout(renamed, types);
    }

    /** Returns whether the rows have exactly these columns. */
    boolean isExactly(List<PlanVariable> variables) {
        return width() == variables.size()
                && IntStream.range(0, width()).allMatch(i -> has(variables.get(i)) && position(variables.get(i)) == i);
    }
}
