package io.headgate.sql.bind.typing;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Propagates {@code COLLATE} clauses from operands to results, and rejects different ones in one operation. All
 * supported collations sort alike, so they have no other effect.
 */
public final class ExplicitCollations {
    private final IdentityHashMap<SqlExpression, String> collations = new IdentityHashMap<>();

    public static boolean isCollatable(DataType type) {
        DataType element = type.isArray() ? type.element() : type;
        return element == Types.UNKNOWN
                || element.category() == CastRules.STRING_CATEGORY
                || element == Types.PG_NODE_TREE;
    }

    /** Derives the collation of an expression. Its operands must have been passed to this method before. */
    public void derive(SqlExpression expression, DataType type) {
        if (expression instanceof SqlExpression.Collate collate) {
            collations.put(collate, collate.collation().name());
        } else if (!collations.isEmpty()) {
            String collation = ofOperands(expression);
            if (collation != null && isCollatable(type)) {
                collations.put(expression, collation);
            }
        }
    }

    /**
     * Checks a result column of a subquery. Its collation is implicit outside, where it could conflict with the
     * collation {@code C} of a table's column, which the catalog does not record.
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
