package io.headgate.sql.logical;

import io.headgate.sql.type.DataType;
import java.util.List;

/**
 * A query or data-modifying statement that is ready for planning.
 *
 * @param columns of the result, which are the first outputs of the plan; empty without {@code RETURNING}
 * @param writes whether it changes a table, also in a common table expression
 * @param locks whether it has a locking clause
 */
public record BoundStatement(
        LogicalPlan plan,
        Command command,
        boolean returnsRows,
        List<DataType.Field> columns,
        List<DataType> parameterTypes,
        boolean writes,
        boolean locks) {
    /** The kind of the top-level statement, for its command tag. */
    public enum Command {
        SELECT,
        INSERT,
        UPDATE,
        DELETE,
        MERGE
    }
}
