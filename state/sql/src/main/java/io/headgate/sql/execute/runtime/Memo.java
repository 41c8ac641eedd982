package io.headgate.sql.execute.runtime;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A result that is computed once, and kept until an outer variable that it depends on has another value. It saves
 * running an uncorrelated subquery, or building a hash table, for every row of an outer query. Immutable: the result is
 * in a slot of the execution.
 */
public final class Memo {
    private final int slot;
    private final int[] dependencies;

    private static final class Entry {
        private final @Nullable Object[] inputs;
        private final MemoryAccount memory;
        private @Nullable Object result;

        Entry(@Nullable Object[] inputs, MemoryAccount memory) {
            this.inputs = inputs;
            this.memory = memory;
        }
    }

    /** Creates a memo that depends on the values in some slots. */
    public Memo(int slot, int[] dependencies) {
        this.slot = slot;
        this.dependencies = dependencies.clone();
    }

    /** Returns the kept result, or computes it with an account that lives as long as the result. */
    @SuppressWarnings({"unchecked", "NullAway"}) // The one owner of a memo always passes the same function.
    public <T extends @Nullable Object> T get(Execution execution, Function<MemoryAccount, T> compute) {
        if (execution.slot(slot) instanceof Entry kept) {
            if (isCurrent(kept, execution)) {
                return (T) kept.result;
            }
            if (kept.result instanceof RowBuffer buffer) {
                buffer.close();
            }
            kept.memory.releaseAll();
        }
        @Nullable Object[] inputs = new Object[dependencies.length];
        for (int i = 0; i < inputs.length; i++) {
            inputs[i] = execution.slot(dependencies[i]);
        }
        var entry = new Entry(inputs, new MemoryAccount(execution));
        T result = compute.apply(entry.memory);
        entry.result = result;
        execution.setSlot(slot, entry);
        return result;
    }

    /** Compares by identity, because values that SQL finds equal can differ, such as 1.0 and 1.00. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isCurrent(Entry kept, Execution execution) {
        for (int i = 0; i < dependencies.length; i++) {
            if (kept.inputs[i] != execution.slot(dependencies[i])) {
                return false;
            }
        }
        return true;
    }
}
