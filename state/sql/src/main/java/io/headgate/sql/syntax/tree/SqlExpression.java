package io.headgate.sql.syntax.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An expression. Parentheses leave no node. */
public sealed interface SqlExpression {
    /** Returns the position of the node's operator or keyword if it has one, otherwise of its first token. */
    int position();

    /** A number as written, with a minus sign that precedes it. It is an integer if it has no point or exponent. */
    record NumberLiteral(String text, int position) implements SqlExpression {}

    record StringLiteral(String value, int position) implements SqlExpression {}

    /** A bit string, whose digits follow {@code b} or {@code x}. */
    record BitLiteral(String value, int position) implements SqlExpression {}

    record BooleanLiteral(boolean value, int position) implements SqlExpression {}

    record NullLiteral(int position) implements SqlExpression {}

    /** {@code $number}. */
    record Parameter(int number, int position) implements SqlExpression {}

    /** {@code DEFAULT}, which parses wherever an expression does. */
    record Default(int position) implements SqlExpression {}

    /** {@code a}, {@code t.a}, {@code s.t.a} and longer. */
    record ColumnReference(List<String> parts, int position) implements SqlExpression {}

    /** {@code *} or {@code t.*}. */
    record Star(List<String> qualifier, int position) implements SqlExpression {}

    /** Subscripts and field selections in the order written: {@code a[1][2:3]}, {@code (r).f}, {@code (r).*}. */
    record Indirection(SqlExpression base, List<Step> steps, int position) implements SqlExpression {}

    /** A step of an {@link Indirection} or of an assignment's target. */
    sealed interface Step {
        record Subscript(SqlExpression index) implements Step {}

        record Slice(
                @Nullable SqlExpression lower, @Nullable SqlExpression upper) implements Step {}

        record Field(String name) implements Step {}

        /** {@code .*}, which is always the last step. */
        record AllFields() implements Step {}
    }

    /** An operator, which is a prefix if {@code left} is null. {@code !=} is {@code <>}. */
    record Operator(QualifiedName name, @Nullable SqlExpression left, SqlExpression right, int position)
            implements SqlExpression {}

    record And(List<SqlExpression> operands, int position) implements SqlExpression {}

    record Or(List<SqlExpression> operands, int position) implements SqlExpression {}

    record Not(SqlExpression operand, int position) implements SqlExpression {}

    /** {@code operand IS [NOT] NULL}, and likewise {@code TRUE}, {@code FALSE} and {@code UNKNOWN}. */
    record Is(SqlExpression operand, Test test, boolean negated, int position) implements SqlExpression {
        public enum Test {
            NULL,
            TRUE,
            FALSE,
            UNKNOWN
        }
    }

    /** {@code left IS [NOT] DISTINCT FROM right}. */
    record IsDistinct(SqlExpression left, SqlExpression right, boolean negated, int position)
            implements SqlExpression {}

    record Between(
            SqlExpression operand,
            SqlExpression low,
            SqlExpression high,
            boolean symmetric,
            boolean negated,
            int position)
            implements SqlExpression {}

    record InList(SqlExpression operand, List<SqlExpression> values, boolean negated, int position)
            implements SqlExpression {}

    /** {@code left operator ANY (array)}, or {@code ALL}. */
    record QuantifiedArray(QualifiedName operator, SqlExpression left, SqlExpression array, boolean all, int position)
            implements SqlExpression {}

    /** {@code left operator ANY (query)}, or {@code ALL}. {@code IN (query)} is {@code = ANY}. */
    record QuantifiedSubquery(QualifiedName operator, SqlExpression left, SqlQuery query, boolean all, int position)
            implements SqlExpression {}

    record Subquery(SqlQuery query, int position) implements SqlExpression {}

    record Exists(SqlQuery query, int position) implements SqlExpression {}

    /** {@code ARRAY(query)}. */
    record ArraySubquery(SqlQuery query, int position) implements SqlExpression {}

    /** {@code ARRAY[...]}, or an inner {@code [...]}. */
    record ArrayConstructor(List<SqlExpression> elements, int position) implements SqlExpression {}

    /** {@code ROW(a, b)} if explicit, otherwise {@code (a, b)}. */
    record RowConstructor(List<SqlExpression> fields, boolean explicit, int position) implements SqlExpression {}

    record Cast(SqlExpression operand, TypeName type, int position) implements SqlExpression {}

    record Collate(SqlExpression operand, QualifiedName collation, int position) implements SqlExpression {}

    record Case(
            @Nullable SqlExpression operand,
            List<When> branches,
            @Nullable SqlExpression otherwise,
            int position) implements SqlExpression {}

    record When(SqlExpression condition, SqlExpression result) {}

    /** Syntax that looks like a call but is no function. Its column name is that of its kind, in lower case. */
    record SpecialForm(SpecialForm.Kind kind, List<SqlExpression> arguments, int position) implements SqlExpression {
        public enum Kind {
            COALESCE,
            NULLIF,
            GREATEST,
            LEAST,
            GROUPING
        }
    }

    /** A keyword for a value of the session. Its column name is that of its kind, in lower case. */
    record SessionValue(SessionValue.Kind kind, @Nullable Integer precision, int position) implements SqlExpression {
        public enum Kind {
            CURRENT_DATE,
            CURRENT_TIME,
            CURRENT_TIMESTAMP,
            LOCALTIME,
            LOCALTIMESTAMP,
            CURRENT_ROLE,
            CURRENT_USER,
            SESSION_USER,
            USER,
            CURRENT_CATALOG,
            CURRENT_SCHEMA
        }
    }

    /**
     * A call of a function, aggregate or window function.
     *
     * @param arguments may contain {@link NamedArgument}s; empty if {@code star}
     * @param variadic whether {@code VARIADIC} precedes the last argument
     * @param orderBy the order among the arguments, or that of {@code WITHIN GROUP}
     */
    record FunctionCall(
            QualifiedName name,
            List<SqlExpression> arguments,
            boolean star,
            boolean distinct,
            boolean variadic,
            List<SortItem> orderBy,
            boolean withinGroup,
            @Nullable SqlExpression filter,
            @Nullable WindowSpecification over,
            int position)
            implements SqlExpression {
        /** Returns a call without any clause. */
        public static FunctionCall of(QualifiedName name, List<SqlExpression> arguments) {
            return new FunctionCall(
                    name, List.copyOf(arguments), false, false, false, List.of(), false, null, null, name.position());
        }
    }

    /** {@code name => value}, which occurs only as an argument of a {@link FunctionCall}. */
    record NamedArgument(String name, SqlExpression value, int position) implements SqlExpression {}
}
