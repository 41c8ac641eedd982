package io.headgate.sql.plan;

import io.headgate.sql.function.ComparisonOperator;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.plan.rewrite.Conjuncts;
import io.headgate.sql.plan.rewrite.PlanFacts;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The equalities between an outer and an inner side that a hash table or a merge can evaluate. Both expressions of a
 * pair have the same type.
 *
 * @param conjuncts the equalities as they were written
 */
record EquiKeys(List<Expr> outer, List<Expr> inner, List<Expr> conjuncts) {
    /** Removes from some conjuncts the equalities of an expression on inner variables with one on none of them. */
    static EquiKeys extract(List<Expr> conjuncts, Predicate<PlanVariable> isInner, PlanFacts facts) {
        var outer = new ArrayList<Expr>();
        var inner = new ArrayList<Expr>();
        List<Expr> taken = Conjuncts.extract(conjuncts, conjunct -> {
            List<Expr> sides = sides(conjunct);
            for (int i = 0; i < sides.size(); i++) {
                Set<PlanVariable> used = facts.variables(sides.get(i));
                Expr other = sides.get(1 - i);
                if (!used.isEmpty()
                        && used.stream().allMatch(isInner)
                        && !facts.uses(other, isInner)
                        && !facts.isVolatile(conjunct)) {
                    inner.add(sides.get(i));
                    outer.add(other);
                    return true;
                }
            }
            return false;
        });
        return new EquiKeys(outer, inner, taken);
    }

    static boolean isEquality(Expr expr) {
        return expr instanceof Expr.Call call
                && call.body() instanceof FunctionBody.Comparison comparison
                && comparison.operator() == ComparisonOperator.EQUAL;
    }

    /** Returns the operands of an equality, widened to one type; empty if there is no such type, or no equality. */
    private static List<Expr> sides(Expr conjunct) {
        if (!isEquality(conjunct)) {
            return List.of();
        }
        var call = (Expr.Call) conjunct;
        DataType left = call.arguments().getFirst().type();
        DataType right = call.arguments().getLast().type();
        if (left.isSame(right) && left.isSame(call.types().arguments().getFirst())) {
            return call.arguments();
        }
        DataType wide = widest(left);
        return wide == widest(right) ? Exprs.map(call.arguments(), each -> widen(each, wide)) : List.of();
    }

    /** Returns the type that can hold, and compares alike, the values of a type and of its relatives. */
    static DataType widest(DataType type) {
        if (type == Types.INT2 || type == Types.INT4) {
            return Types.INT8;
        }
        if (type == Types.NAME || type == Types.VARCHAR) {
            return Types.TEXT;
        }
        return type == Types.FLOAT4 ? Types.FLOAT8 : type;
    }

    static Expr widen(Expr value, DataType type) {
        return value.type() == type
                ? value
                : new Expr.Cast(
                        value, type, ValueCodec.NO_MODIFIER, Expr.Cast.Method.RELABEL, Expr.Notation.IMPLICIT_CAST);
    }

    boolean isEmpty() {
        return conjuncts.isEmpty();
    }

    /** Returns whether {@code IN} can hash these keys. Rows and arrays compare their nested nulls differently. */
    boolean areHashableWithNulls() {
        return !isEmpty() && inner.stream().noneMatch(key -> key.type().isRow());
    }

    List<DataType> types() {
        return inner.stream().map(Expr::type).toList();
    }
}
