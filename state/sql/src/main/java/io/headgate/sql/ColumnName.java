package io.headgate.sql;

import java.util.Locale;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.Format;
import org.h2.expression.aggregate.Aggregate;
import org.h2.expression.function.CastSpecification;
import org.h2.expression.function.JavaFunction;

/** What PostgreSQL calls a column that nobody has given a name: as its function, or as the column that it casts. */
final class ColumnName {
    private ColumnName() {}

    /** @param alias that it was given, or that the library gives */
    static String of(Expression expression, String alias) {
        if (expression instanceof Aggregate aggregate && alias.equals("?column?")) {
            String name = aggregate.getAggregateType().name().toLowerCase(Locale.ROOT);
            return name.equals("count_all") ? "count" : name;
        }
        if (expression instanceof CastSpecification cast) {
            Expression operand = cast.getSubexpression(0);
            if (operand instanceof Format || isConversion(operand)) {
                operand = operand.getSubexpression(operand.getSubexpressionCount() - 1);
            }
            if (operand instanceof ExpressionColumn column) {
                return column.getOriginalColumnName();
            }
        }
        if (expression instanceof JavaFunction function && alias.startsWith("headgate_")) {
            return isConversion(function)
                    ? "?column?"
                    : function.getSubexpression(0).getValue(null).getString();
        }
        return alias;
    }

    private static boolean isConversion(Expression expression) {
        return expression instanceof JavaFunction function
                && (function.getName().equals(Conversion.TEXT_FUNCTION)
                        || function.getName().equals(Conversion.BYTEA_FUNCTION));
    }
}
