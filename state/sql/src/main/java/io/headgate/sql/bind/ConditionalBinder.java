package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.SharedOperands;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Binds {@code CASE}, and the constructs that look like functions but are not. */
final class ConditionalBinder {
    private final QueryLevel level;
    private final CastBuilder casts;

    ConditionalBinder(QueryLevel level) {
        this.level = level;
        casts = level.casts();
    }

    Expr choice(SqlExpression.Case choice) {
        int setReturningCalls = level.setReturningCalls();
        var shared = new SharedOperands();
        SqlExpression written = choice.operand();
        Expr operand = written == null ? null : shared.variable("case", casts.typed(level.bind(written)));
        var conditions = new ArrayList<Expr>();
        var results = new ArrayList<Expr>();
        for (SqlExpression.When branch : choice.branches()) {
            conditions.add(condition(operand, branch.condition()));
            results.add(level.bind(branch.result()));
        }
        // The ELSE branch comes first in the choice of the type.
        SqlExpression otherwise = choice.otherwise();
        results.addFirst(otherwise == null ? new Expr.Constant(Types.UNKNOWN, null) : level.bind(otherwise));
        List<Expr> unified = casts.unify(results, "CASE");
        rejectSetsSince(setReturningCalls, "CASE");
        var branches = new ArrayList<Expr.When>();
        for (int i = 0; i < conditions.size(); i++) {
            branches.add(new Expr.When(conditions.get(i), unified.get(i + 1)));
        }
        return shared.around(new Expr.Case(
                branches, unified.getFirst(), CastBuilder.typeOf(unified), CastBuilder.commonModifier(unified)));
    }

    private Expr condition(@Nullable Expr operand, SqlExpression when) {
        if (operand == null) {
            return new ExpressionBinder(level).condition(when, "CASE/WHEN");
        }
        try {
            return level.statement().operators().infix("=", operand, level.bind(when));
        } catch (SqlException e) {
            throw e.at(when.position());
        }
    }

    Expr specialForm(SqlExpression.SpecialForm form) {
        int setReturningCalls = level.setReturningCalls();
        List<Expr> arguments = new ExpressionBinder(level).bind(form.arguments());
        return switch (form.kind()) {
            case GROUPING -> new AggregateBinder(level).grouping(arguments, form.position());
            case NULLIF -> nullIf(arguments.getFirst(), arguments.getLast());
            case COALESCE -> {
                List<Expr> unified = casts.unify(arguments, "COALESCE");
                rejectSetsSince(setReturningCalls, "COALESCE");
                yield new Expr.Coalesce(unified, CastBuilder.typeOf(unified), CastBuilder.commonModifier(unified));
            }
            case GREATEST, LEAST -> {
                List<Expr> unified = casts.unify(arguments, form.kind().name());
                DataType type = CastBuilder.typeOf(unified);
                SelectList.requireOrder(type, "a comparison function");
                boolean isGreatest = form.kind() == SqlExpression.SpecialForm.Kind.GREATEST;
                yield new Expr.Extremum(isGreatest, unified, type, CastBuilder.commonModifier(unified));
            }
        };
    }

    /** The result is the first operand as the equality operator takes it. */
    private Expr nullIf(Expr left, Expr right) {
        Expr.Call equality = level.statement().operators().infix("=", left, right);
        var shared = new SharedOperands();
        Expr value = shared.variable("nullif", equality.arguments().getFirst());
        var isEqual = new Expr.When(
                equality.withArguments(List.of(value, equality.arguments().getLast())),
                new Expr.Constant(value.type(), null));
        return shared.around(new Expr.Case(List.of(isEqual), value, value.type(), value.modifier()));
    }

    private void rejectSetsSince(int setReturningCalls, String construct) {
        if (level.setReturningCalls() != setReturningCalls) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "set-returning functions are not allowed in " + construct);
        }
    }
}
