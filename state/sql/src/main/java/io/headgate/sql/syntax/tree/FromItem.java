package io.headgate.sql.syntax.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An item of {@code FROM} or {@code USING}. */
public sealed interface FromItem {
    /** {@code AS name (columns)}. */
    record Alias(String name, List<String> columns) {}

    /** A table, view or common table expression. {@code ONLY} has no effect without inheritance and is dropped. */
    record Table(QualifiedName name, @Nullable Alias alias) implements FromItem {}

    record Subquery(SqlQuery query, Alias alias, boolean lateral, int position) implements FromItem {}

    /** One function, or those of {@code ROWS FROM}. A column definition list in the alias belongs to the call. */
    record Functions(
            List<Call> calls, boolean ordinality, @Nullable Alias alias, int position) implements FromItem {}

    /** A function call, or syntax like one such as {@code COALESCE} or {@code CAST}, with its column definitions. */
    record Call(SqlExpression expression, List<TypedColumn> columns) {}

    record TypedColumn(String name, TypeName type) {}

    /**
     * A join. A cross join is an inner join that is not natural and has neither {@code on} nor {@code using}.
     *
     * @param usingAlias the name in {@code USING (...) AS name}
     * @param alias the alias of a join in parentheses
     * @param position the position of the first keyword
     * @param end the offset after the right item
     */
    record Join(
            JoinKind kind,
            FromItem left,
            FromItem right,
            boolean natural,
            @Nullable SqlExpression on,
            List<String> using,
            @Nullable String usingAlias,
            @Nullable Alias alias,
            int position,
            int end)
            implements FromItem {}

    enum JoinKind {
        INNER,
        LEFT,
        RIGHT,
        FULL
    }
}
