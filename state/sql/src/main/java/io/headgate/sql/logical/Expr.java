package io.headgate.sql.logical;

import io.headgate.sql.function.CallTypes;
import io.headgate.sql.function.ComparisonOperator;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A typed scalar expression. Aggregates, window functions and set-returning calls belong to nodes of the plan. */
public sealed interface Expr
        permits PlanVariable,
                Expr.Constant,
                Expr.Parameter,
                Expr.Call,
                Expr.Cast,
                Expr.Condition,
                Expr.Case,
                Expr.Let,
                Expr.Coalesce,
                Expr.Extremum,
                Expr.ArrayOf,
                Expr.ArrayMap,
                Expr.RowOf,
                Expr.FieldOf,
                Expr.Subscripted,
                Expr.Subquery {

    DataType type();

    default int modifier() {
        return ValueCodec.NO_MODIFIER;
    }

    /** A literal, or the result of folding. */
    record Constant(DataType type, int modifier, @Nullable Object value) implements Expr {
        public static final Constant TRUE = new Constant(Types.BOOL, true);
        public static final Constant FALSE = new Constant(Types.BOOL, false);

        public Constant(DataType type, @Nullable Object value) {
            this(type, ValueCodec.NO_MODIFIER, value);
        }
    }

    /** A parameter of the statement: {@code $1} has index 0. */
    record Parameter(int index, DataType type) implements Expr {}

    /**
     * A call of a function, an operator or a cast function, with arguments of the parameters' types.
     *
     * @param operator the operator's name if {@code notation} is {@code OPERATOR}, otherwise empty
     */
    record Call(
            FunctionSignature function,
            FunctionBody body,
            List<Expr> arguments,
            CallTypes types,
            Notation notation,
            String operator)
            implements Expr {
        @Override
        public DataType type() {
            return types.result();
        }

        public Call withArguments(List<Expr> others) {
            return new Call(function, body, others, types, notation, operator);
        }
    }

    /** The way in which a call or cast was written, which matters only for printing it. */
    enum Notation {
        FUNCTION,
        OPERATOR,
        EXPLICIT_CAST,
        IMPLICIT_CAST
    }

    /** A cast that needs no function. */
    record Cast(Expr operand, DataType type, int modifier, Method method, Notation notation) implements Expr {
        /** The conversions that codecs perform. */
        public enum Method {
            /** Binary-coercible, as {@link CastSignature.Method#RELABEL}. */
            RELABEL,
            /** Formats the value as text, and parses that. */
            TEXT_FORMAT,
            /** Applies the modifier to a value of the same type; it truncates if the notation is explicit. */
            MODIFIER
        }
    }

    /** An expression that is always a boolean. */
    sealed interface Condition extends Expr {
        @Override
        default DataType type() {
            return Types.BOOL;
        }
    }

    /** A conjunction of any number of operands. */
    record And(List<Expr> operands) implements Condition {}

    /** A disjunction of any number of operands. */
    record Or(List<Expr> operands) implements Condition {}

    /** A negation. */
    record Not(Expr operand) implements Condition {}

    /** {@code IS [NOT] NULL}. With {@code testsFields}, the operand is a row and all of its fields must pass. */
    record IsNull(Expr operand, boolean isNegated, boolean testsFields) implements Condition {}

    /** {@code IS [NOT] TRUE} and {@code IS [NOT] FALSE}. */
    record IsBoolean(Expr operand, boolean value, boolean isNegated) implements Condition {}

    /** {@code IS DISTINCT FROM} on the two arguments of an equality operator. */
    record IsDistinct(Call equality) implements Condition {}

    /**
     * {@code x op ANY (array)}, {@code x op ALL (array)} and {@code IN} lists.
     *
     * @param comparison resolved for an element, but its second argument is the array
     */
    record ArrayTest(Call comparison, boolean isAll) implements Condition {}

    /** An ordering comparison of two row constructors. Each call compares one pair of fields with that operator. */
    record RowComparison(ComparisonOperator operator, List<Call> fields) implements Condition {}

    /** A searched {@code CASE}. A simple one is inside a {@link Let}. */
    record Case(List<When> branches, Expr otherwise, DataType type, int modifier) implements Expr {}

    /** A branch of a {@link Case}. */
    record When(Expr condition, Expr result) {}

    /** Evaluates a value once for several uses, as a simple {@code CASE}, {@code NULLIF} and a cast of a row need. */
    record Let(PlanVariable variable, Expr value, Expr body) implements Expr {
        @Override
        public DataType type() {
            return body.type();
        }

        @Override
        public int modifier() {
            return body.modifier();
        }
    }

    /** {@code COALESCE}. */
    record Coalesce(List<Expr> operands, DataType type, int modifier) implements Expr {}

    /** {@code GREATEST} or {@code LEAST}. */
    record Extremum(boolean isGreatest, List<Expr> operands, DataType type, int modifier) implements Expr {}

    /** {@code ARRAY[...]}. Elements that are arrays themselves make it multidimensional. */
    record ArrayOf(List<Expr> elements, DataType type, int modifier) implements Expr {}

    /** A cast of an array: {@code body} is evaluated with {@code element} bound to each element that is not null. */
    record ArrayMap(Expr array, PlanVariable element, Expr body, DataType type, int modifier) implements Expr {}

    /** {@code ROW(...)}. The type has the fields. */
    record RowOf(List<Expr> fields, DataType type) implements Expr {}

    /** A field of a row, counted from 0. */
    record FieldOf(Expr row, int index, DataType type, int modifier) implements Expr {}

    /**
     * An element or slice of an array, or a path in a {@code jsonb}; with {@code assigned}, the container with that
     * part replaced. If one subscript is a slice, all are: the binder turns {@code [n]} into {@code [1:n]}.
     */
    record Subscripted(
            Expr container,
            List<Subscript> subscripts,
            boolean isSlice,
            @Nullable Expr assigned,
            DataType type,
            int modifier)
            implements Expr {}

    /** One subscript, which is {@code upper} unless it is a slice. An omitted bound of a slice is null. */
    record Subscript(@Nullable Expr lower, @Nullable Expr upper) {}

    /**
     * A subquery.
     *
     * @param test for {@code ANY} and {@code ALL}, the comparison of outer values with the plan's outputs; otherwise
     *     {@link Constant#TRUE}
     */
    record Subquery(Kind kind, LogicalPlan plan, Expr test, DataType type, int modifier) implements Expr {
        /** The uses of a subquery. {@code SCALAR} and {@code ARRAY} take the first output, which may be a row. */
        public enum Kind {
            SCALAR,
            ARRAY,
            EXISTS,
            ANY,
            ALL
        }
    }
}
