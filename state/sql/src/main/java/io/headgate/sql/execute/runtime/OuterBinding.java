package io.headgate.sql.execute.runtime;

import org.jspecify.annotations.Nullable;

/** Copies columns of a row to the slots from which a subquery or the inner side of a join reads them. Immutable. */
public final class OuterBinding {
    private final int[] positions;
    private final int firstSlot;

    /** Creates a binding to consecutive slots: one for each column, and a last one for the row itself. */
    public OuterBinding(int[] positions, int firstSlot) {
        this.positions = positions.clone();
        this.firstSlot = firstSlot;
    }

    public void bind(@Nullable Object[] row, Execution execution) {
        for (int i = 0; i < positions.length; i++) {
            execution.setSlot(firstSlot + i, row[positions[i]]);
        }
        execution.setSlot(firstSlot + positions.length, row);
    }
}
