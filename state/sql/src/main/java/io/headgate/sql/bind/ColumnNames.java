package io.headgate.sql.bind;

import io.headgate.sql.syntax.tree.SqlExpression;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Derives the name of a result column that has no alias. */
final class ColumnNames {
    static final String NONE = "?column?";

    private ColumnNames() {}

    /**
     * Returns the name for an expression.
     *
     * @param subqueryName returns the name of a scalar subquery's column
     */
    static String of(SqlExpression expression, Function<SqlExpression.Subquery, String> subqueryName) {
        SqlExpression source = source(expression);
        return switch (source) {
            case null -> fallback(expression);
            case SqlExpression.ColumnReference reference -> reference.parts().getLast();
            case SqlExpression.Star star -> star.qualifier().getLast();
            case SqlExpression.Indirection indirection -> lastField(indirection).orElseThrow();
            case SqlExpression.FunctionCall call -> call.name().name();
            case SqlExpression.SpecialForm form -> form.kind().name().toLowerCase(Locale.ROOT);
            case SqlExpression.SessionValue value -> value.kind().name().toLowerCase(Locale.ROOT);
            case SqlExpression.Subquery subquery -> subqueryName.apply(subquery);
            case SqlExpression.Exists _ -> "exists";
            case SqlExpression.RowConstructor _ -> "row";
            default -> "array";
        };
    }

    /** Returns the part of an expression whose name it takes, if any part has a name of its own. */
    static @Nullable SqlExpression source(SqlExpression expression) {
        return switch (expression) {
            case SqlExpression.ColumnReference _,
                    SqlExpression.FunctionCall _,
                    SqlExpression.SpecialForm _,
                    SqlExpression.SessionValue _,
                    SqlExpression.Subquery _,
                    SqlExpression.Exists _,
                    SqlExpression.RowConstructor _,
                    SqlExpression.ArrayConstructor _,
                    SqlExpression.ArraySubquery _ -> expression;
            case SqlExpression.Star star -> star.qualifier().isEmpty() ? null : star;
            case SqlExpression.Indirection indirection ->
                lastField(indirection).isPresent() ? indirection : source(indirection.base());
            case SqlExpression.Cast cast -> source(cast.operand());
            case SqlExpression.Collate collate -> source(collate.operand());
            case SqlExpression.Case choice when choice.otherwise() != null -> source(choice.otherwise());
            default -> null;
        };
    }

    private static String fallback(SqlExpression expression) {
        return switch (expression) {
            case SqlExpression.Cast cast -> cast.type().name().name();
            case SqlExpression.Case _ -> "case";
            case SqlExpression.Indirection indirection -> fallback(indirection.base());
            case SqlExpression.Collate collate -> fallback(collate.operand());
            default -> NONE;
        };
    }

    private static Optional<String> lastField(SqlExpression.Indirection indirection) {
        for (SqlExpression.Step step : indirection.steps().reversed()) {
            if (step instanceof SqlExpression.Step.Field(String name)) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }
}
