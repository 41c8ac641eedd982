package io.headgate.sql.execute.runtime;

import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.storage.QueryContext;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/** The state of one run of a plan. Confined to the session's thread. */
public final class Execution {
    /** The row for expressions that use no columns. */
    private static final @Nullable Object[] NO_COLUMNS = {};

    private final FunctionContext context;
    private final int snapshot;
    private final @Nullable Object[] parameters;
    private final @Nullable Object[] slots;
    private final ArrayList<RowBuffer> pendingWrites = new ArrayList<>();
    private @Nullable IdentityHashMap<Operator, OperatorProfile> profiles;
    private long reservedBytes;
    private long affectedRows;

    /**
     * Begins a run.
     *
     * @param context a {@link QueryContext}, unless only immutable expressions are evaluated
     */
    public Execution(FunctionContext context, int snapshot, @Nullable Object[] parameters, int slotCount) {
        this.context = context;
        this.snapshot = snapshot;
        this.parameters = parameters;
        slots = slotCount == 0 ? NO_COLUMNS : new Object[slotCount];
    }

    /** Returns the state for an expression without parameters and subqueries. */
    public static Execution ofExpression(FunctionContext context, int slotCount) {
        return new Execution(context, /* snapshot= */ 0, NO_COLUMNS, slotCount);
    }

    public FunctionContext context() {
        return context;
    }

    public QueryContext query() {
        return (QueryContext) context;
    }

    public int snapshot() {
        return snapshot;
    }

    public @Nullable Object parameter(int index) {
        return parameters[index];
    }

    /** Returns the value of an outer variable, or other state to which the planner has given a slot. */
    public @Nullable Object slot(int index) {
        return slots[index];
    }

    public void setSlot(int index, @Nullable Object value) {
        slots[index] = value;
    }

    /** Evaluates an expression that uses no column of a current row. */
    public @Nullable Object evaluate(Evaluator evaluator) {
        return evaluator.evaluate(NO_COLUMNS, this);
    }

    public void checkCancelled() {
        context.checkCancelled();
    }

    void reserve(long bytes) {
        context.reserve(bytes);
        reservedBytes += bytes;
    }

    void release(long bytes) {
        if (bytes != 0) {
            reservedBytes -= bytes;
            query().release(bytes);
        }
    }

    /** Releases all memory that operators still hold. */
    public void releaseAll() {
        release(reservedBytes);
    }

    /** Registers a data-modifying common table expression, which must run to its end even if it is not read. */
    public void completeLater(RowBuffer rows) {
        pendingWrites.add(rows);
    }

    /** Completes the data-modifying common table expressions, the last one first, as PostgreSQL does. */
    public void completeWrites() {
        while (!pendingWrites.isEmpty()) {
            pendingWrites.removeLast().complete();
        }
    }

    public void countAffectedRow() {
        affectedRows++;
    }

    public long affectedRows() {
        return affectedRows;
    }

    /** Starts counting the rows of each operator, for {@code EXPLAIN ANALYZE}. */
    public void startProfiling() {
        profiles = new IdentityHashMap<>();
    }

    /** Returns an operator's counters; null unless this run is profiled. */
    public @Nullable OperatorProfile profile(Operator operator) {
        return profiles == null ? null : profiles.computeIfAbsent(operator, _ -> new OperatorProfile());
    }
}
