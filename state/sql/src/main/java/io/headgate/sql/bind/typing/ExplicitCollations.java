package io.headgate.sql.bind.typing;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CallTypes;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Propagates {@code COLLATE} clauses from operands to results, and rejects different ones in one operation. All
 * supported collations sort alike, so they matter only to functions that classify letters or change their case.
 */
public final class ExplicitCollations {
    private final IdentityHashMap<SqlExpression, String> collations = new IdentityHashMap<>();
    private final FunctionTable functions;

    public ExplicitCollations(FunctionTable functions) {
        this.functions = functions;
    }

    /** Returns the bound form of a call or operator, with the collation that its operands name. */
    public Expr applyTo(SqlExpression written, Expr bound) {
        if (collations.isEmpty()) {
            return bound;
        }
        return switch (written) {
            case SqlExpression.Operator _ when bound instanceof Expr.Call call -> collated(call, ofOperands(written));
            // A cast in the form of a call may return its operand.
            case SqlExpression.FunctionCall named
            when bound instanceof Expr.Call call
                    && call.function().name().equals(named.name().name()) -> collated(call, ofOperands(written));
            case SqlExpression.QuantifiedArray _
            when bound instanceof Expr.ArrayTest test ->
                new Expr.ArrayTest(collated(test.comparison(), ofOperands(written)), test.isAll());
            case SqlExpression.QuantifiedSubquery test
            when bound instanceof Expr.Subquery query && query.test() instanceof Expr.Call call ->
                new Expr.Subquery(
                        query.kind(), query.plan(), collated(call, of(test.left())), query.type(), query.modifier());
            default -> bound;
        };
    }

    private Expr.Call collated(Expr.Call call, @Nullable String collation) {
        if (collation == null || !functions.isCollated(call.function())) {
            return call;
        }
        var types = new CallTypes(
                call.types().arguments(), call.type(), call.types().isVariadicArray(), isC(collation));
        return new Expr.Call(call.function(), call.body(), call.arguments(), types, call.notation(), call.operator());
    }

    /** Returns whether a bound expression has the collation C, by a clause or implicitly. */
    public boolean isC(SqlExpression written, Expr bound) {
        String collation = of(written);
        return collation == null ? ImplicitCollation.isC(bound) : isC(collation);
    }

    private static boolean isC(String collation) {
        return !collation.equals("default");
    }

    /** Derives the collation of an expression. Its operands must have been passed to this method before. */
    public void derive(SqlExpression expression, DataType type) {
        if (expression instanceof SqlExpression.Collate collate) {
            collations.put(collate, collate.collation().name());
        } else if (!collations.isEmpty()) {
            String collation = ofOperands(expression);
            if (collation != null && ImplicitCollation.isCollatable(type)) {
                collations.put(expression, collation);
            }
        }
    }

    /**
     * Checks a result column of a subquery. Its collation is implicit outside, where it could conflict with the
     * collation {@code C} of a table's column, which the catalog may not record.
     */
    public void checkOutput(SqlExpression column) {
        String collation = of(column);
        if (collation != null && !collation.equals("C")) {
            throw SqlException.unsupported("collation \"" + collation + "\" for a column of a subquery or VALUES")
                    .at(column.position());
        }
    }

    /** Returns the collation that the operands of one operation agree on, or null if none has one. */
    public @Nullable String common(List<SqlExpression> operands) {
        String common = null;
        for (SqlExpression operand : operands) {
            String own = of(operand);
            if (own != null && common != null && !own.equals(common)) {
                throw new SqlException(
                        SqlState.COLLATION_MISMATCH,
                        "collation mismatch between explicit collations \"%s\" and \"%s\"".formatted(common, own));
            }
            common = own == null ? common : own;
        }
        return common;
    }

    private @Nullable String of(SqlExpression expression) {
        // The binder handles these two as part of the enclosing expression.
        return switch (expression) {
            case SqlExpression.NamedArgument argument -> of(argument.value());
            case SqlExpression.ArrayConstructor array -> common(array.elements());
            default -> collations.get(expression);
        };
    }

    private @Nullable String ofOperands(SqlExpression expression) {
        return switch (expression) {
            case SqlExpression.Operator(var _, var left, var right, int _) ->
                left == null ? of(right) : ofPair(left, right);
            case SqlExpression.IsDistinct test -> ofPair(test.left(), test.right());
            case SqlExpression.QuantifiedArray test -> ofPair(test.left(), test.array());
            case SqlExpression.Between between -> {
                ofPair(between.operand(), between.low());
                yield ofPair(between.operand(), between.high());
            }
            case SqlExpression.InList list -> {
                list.values().forEach(value -> ofPair(list.operand(), value));
                yield null;
            }
            case SqlExpression.Cast cast -> of(cast.operand());
            case SqlExpression.Indirection indirection -> of(indirection.base());
            case SqlExpression.ArrayConstructor array -> of(array);
            case SqlExpression.SpecialForm form
            when form.kind() != SqlExpression.SpecialForm.Kind.GROUPING -> common(form.arguments());
            case SqlExpression.Case choice -> {
                var results = new ArrayList<SqlExpression>();
                choice.branches().forEach(branch -> results.add(branch.result()));
                if (choice.otherwise() != null) {
                    results.add(choice.otherwise());
                }
                yield common(results);
            }
            case SqlExpression.FunctionCall call -> call.withinGroup() ? ofOrderedSet(call) : common(call.arguments());
            default -> null;
        };
    }

    /** Two row constructors are compared field by field. */
    private @Nullable String ofPair(SqlExpression left, SqlExpression right) {
        if (left instanceof SqlExpression.RowConstructor one && right instanceof SqlExpression.RowConstructor other) {
            for (int i = 0; i < Math.min(one.fields().size(), other.fields().size()); i++) {
                common(List.of(one.fields().get(i), other.fields().get(i)));
            }
        }
        return common(List.of(left, right));
    }

    private @Nullable String ofOrderedSet(SqlExpression.FunctionCall call) {
        for (int i = 0; i < Math.min(call.orderBy().size(), call.arguments().size()); i++) {
            common(List.of(call.arguments().get(i), call.orderBy().get(i).expression()));
        }
        return of(call.orderBy().getFirst().expression());
    }
}
