package io.headgate.cli.coordination;

import io.headgate.cli.coordination.expression.CelValues;
import java.util.Map;

/** The values of a defined object's variables. Immutable; its hash code is cached, because it is a key of caches. */
final class ObjectState {
    private final Map<String, Object> variables;
    private final int hash;
    private final int size;

    /** @param variables in the order of the file; not modified afterwards */
    ObjectState(Map<String, Object> variables) {
        this.variables = variables;
        // The hash code of a map is a sum, which collides whenever an amount moves from one key to another.
        hash = CelValues.assignments(variables).hashCode();
        size = variables.values().stream().mapToInt(CelValues::size).sum();
    }

    Map<String, Object> variables() {
        return variables;
    }

    /** Returns the sum of the {@linkplain CelValues#size sizes} of its values. */
    int size() {
        return size;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof ObjectState state && hash == state.hash && variables.equals(state.variables));
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        return CelValues.assignments(variables);
    }
}
