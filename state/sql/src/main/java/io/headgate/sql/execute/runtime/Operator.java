package io.headgate.sql.execute.runtime;

/** A compiled relational operator. Immutable. A nested loop or a subquery opens it many times in one run. */
@FunctionalInterface
public interface Operator {
    RowSource open(Execution execution);
}
