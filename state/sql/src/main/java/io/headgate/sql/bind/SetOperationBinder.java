package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.BoundQuery;
import io.headgate.sql.bind.text.QueryNotes;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Binds a chain of set operations. The types are resolved for one pair at a time, from the left. */
final class SetOperationBinder {
    private final QueryLevel level;
    private final CastBuilder casts;

    /** The operands of the operation that is being collected: a run of equal unions becomes one node. */
    private List<LogicalPlan> operands = new ArrayList<>();

    private int height;

    SetOperationBinder(QueryLevel level) {
        this.level = level;
        casts = level.casts();
    }

    /** Returns the first query with untyped literals if there are no branches. */
    BoundQuery bind(SqlQuery first, List<SqlQuery.Branch> branches) {
        // A recursive reference cannot be in the left operand of EXCEPT ALL or INTERSECT ALL.
        int barredUpTo = -1;
        for (int i = 0; i < branches.size(); i++) {
            if (branches.get(i).all() && branches.get(i).operator() != SqlQuery.SetOperator.UNION) {
                barredUpTo = i;
            }
        }
        BoundQuery result = operand(first, barredUpTo >= 0);
        SqlQuery.Branch previous = null;
        for (int i = 0; i < branches.size(); i++) {
            SqlQuery.Branch branch = branches.get(i);
            BoundQuery right =
                    operand(branch.query(), i <= barredUpTo || branch.operator() == SqlQuery.SetOperator.EXCEPT);
            boolean continuesUnion = previous != null
                    && previous.operator() == SqlQuery.SetOperator.UNION
                    && branch.operator() == SqlQuery.SetOperator.UNION
                    && previous.all() == branch.all();
            result = combine(result, right, branch, continuesUnion);
            previous = branch;
        }
        return result;
    }

    /**
     * The two operands of a set operation, converted to their common types.
     *
     * @param outputs new variables for the result
     */
    record Unified(BoundQuery left, BoundQuery right, List<PlanVariable> outputs) {}

    Unified unify(BoundQuery left, BoundQuery right, SqlQuery.Branch branch) {
        String construct = branch.operator().name();
        if (left.outputs().size() != right.outputs().size()) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR, "each " + construct + " query must have the same number of columns")
                    .at(position(branch.query()));
        }
        var leftValues = new ArrayList<Expr>();
        var rightValues = new ArrayList<Expr>();
        var outputs = new ArrayList<PlanVariable>();
        try {
            for (int i = 0; i < left.outputs().size(); i++) {
                BoundQuery.Output column = left.outputs().get(i);
                List<Expr> pair = casts.unify(
                        List.of(column.value(), right.outputs().get(i).value()), construct);
                noteType(column.value(), pair.getFirst());
                noteType(right.outputs().get(i).value(), pair.getLast());
                leftValues.add(pair.getFirst());
                rightValues.add(pair.getLast());
                outputs.add(new PlanVariable(
                        column.name(),
                        CastBuilder.typeOf(pair),
                        CastBuilder.commonModifier(pair),
                        ImplicitCollation.isAnyC(pair)));
                if (!branch.all() || branch.operator() != SqlQuery.SetOperator.UNION) {
                    SelectList.requireOrder(outputs.getLast().type(), "an equality operator");
                }
            }
        } catch (SqlException e) {
            throw e.at(position(branch.query()));
        }
        return new Unified(left.projecting(leftValues), right.projecting(rightValues), outputs);
    }

    BoundQuery combine(BoundQuery left, BoundQuery right, SqlQuery.Branch branch, boolean continuesUnion) {
        Unified unified = unify(left, right, branch);
        if (continuesUnion && unified.left().plan() instanceof LogicalPlan.SetOperation) {
            operands.add(unified.right().plan());
        } else {
            operands = new ArrayList<>(
                    List.of(unified.left().plan(), unified.right().plan()));
            if (++height > SqlLimits.MAX_DEPTH) {
                throw new SqlException(
                        SqlState.STATEMENT_TOO_COMPLEX,
                        "set operations are nested more than " + SqlLimits.MAX_DEPTH + " levels deep");
            }
        }
        LogicalPlan.SetOperation.Kind kind =
                LogicalPlan.SetOperation.Kind.valueOf(branch.operator().name());
        return BoundQuery.of(
                new LogicalPlan.SetOperation(kind, branch.all(), operands, unified.outputs()),
                left.names(),
                unified.outputs());
    }

    BoundQuery operand(SqlQuery query, boolean barsRecursion) {
        if (query instanceof SqlQuery.Select select) {
            RowLocks.NONE.and(select.tail().locking()).reject("UNION, INTERSECT or EXCEPT");
        }
        Supplier<BoundQuery> binding = () -> QueryBinder.untyped(query, level.child());
        return barsRecursion ? level.statement().withoutRecursion("INTERSECT or EXCEPT", binding) : binding.get();
    }

    private void noteType(Expr value, Expr converted) {
        if (value.type() == Types.UNKNOWN) {
            level.statement().note(notes -> notes.origins.put(value, new QueryNotes.Typed(converted)));
        }
    }

    private static int position(SqlQuery query) {
        return query instanceof SqlQuery.Select select && !select.targets().isEmpty()
                ? select.targets().getFirst().expression().position()
                : 0;
    }
}
