package io.headgate.sql.session;

import io.headgate.sql.type.DataType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The behaviour of one kind of statement. {@link StatementRunner} calls it with a statement scope and a CPU turn. */
interface ExecutableCommand {
    /** Resolves the statement's names, so that {@link #parameters} and {@link #columns} are known. */
    default void analyze() {}

    default SqlStatement.Kind kind() {
        return SqlStatement.Kind.COMMAND;
    }

    default List<DataType> parameters() {
        return List.of();
    }

    default List<DataType.Field> columns() {
        return List.of();
    }

    /** Returns whether the statement is allowed in a failed transaction block. */
    default boolean endsFailure() {
        return false;
    }

    /** Returns whether the statement may take longer than {@link SqlLimits#MAX_STATEMENT_MILLIS}. */
    default boolean isUnlimited() {
        return false;
    }

    CommandOutput start(@Nullable Object[] parameters);
}
