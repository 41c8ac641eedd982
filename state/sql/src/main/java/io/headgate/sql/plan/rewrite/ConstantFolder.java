package io.headgate.sql.plan.rewrite;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.logical.Assignment;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the immutable parts of expressions. It folds where PostgreSQL does, because that decides which errors a
 * statement raises: {@code 1/0} fails in a query without rows, but not in a {@code CASE} branch whose condition is the
 * constant false.
 */
public final class ConstantFolder {
    private static final String DATA_EXCEPTION_CLASS = "22";

    private final PlanFacts facts;
    private final Function<Expr, @Nullable Object> evaluator;

    /** The variables of enclosing {@link Expr.Let}s that stand for a constant or another variable. */
    private final Map<PlanVariable, Expr> known = new HashMap<>();

    /** Creates a folder with an evaluator of immutable expressions that have no free variables. */
    public ConstantFolder(PlanFacts facts, Function<Expr, @Nullable Object> evaluator) {
        this.facts = facts;
        this.evaluator = evaluator;
    }

    public LogicalPlan fold(LogicalPlan plan) {
        if (plan instanceof LogicalPlan.Project project) {
            return new LogicalPlan.Project(
                    fold(project.input()),
                    project.assignments().stream().map(this::fold).toList());
        }
        return Plans.map(plan, this::fold, this::fold);
    }

    /** Postpones an invalid value's error, because a column of a subquery or view that is not used raises none. */
    private Assignment fold(Assignment column) {
        try {
            return new Assignment(column.variable(), fold(column.value()));
        } catch (SqlException e) {
            if (!e.state().code().startsWith(DATA_EXCEPTION_CLASS)) {
                throw e;
            }
            facts.recordFailure(column.variable(), e);
            return column;
        }
    }

    public Expr fold(Expr expr) {
        return switch (expr) {
            case Expr.Constant _, Expr.Parameter _ -> expr;
            case PlanVariable variable -> known.getOrDefault(variable, variable);
            case Expr.And and -> junction(and.operands(), /* decisive= */ false);
            case Expr.Or or -> junction(or.operands(), /* decisive= */ true);
            case Expr.Case choice -> choice(choice);
            case Expr.Coalesce coalesce -> coalesce(coalesce);
            case Expr.Let let -> let(let);
            case Expr.Subquery query -> subquery(query);
            default -> evaluated(Exprs.mapOperands(expr, this::fold));
        };
    }

    private Expr evaluated(Expr expr) {
        if (expr instanceof Expr.Call call) {
            if (call.function().returnsSet()) {
                return expr;
            }
            if (call.function().isStrict() && call.arguments().stream().anyMatch(ConstantFolder::isNull)) {
                return new Expr.Constant(call.type(), null);
            }
        }
        boolean hasConstantInputs = expr instanceof Expr.ArrayMap
                ? facts.variables(expr).isEmpty()
                : Exprs.operands(expr).stream().allMatch(Expr.Constant.class::isInstance);
        if (!hasConstantInputs
                || Exprs.contains(expr, each -> PlanFacts.volatility(each) != FunctionSignature.Volatility.IMMUTABLE)) {
            return expr;
        }
        return new Expr.Constant(expr.type(), expr.modifier(), evaluator.apply(expr));
    }

    private Expr junction(List<Expr> operands, boolean decisive) {
        var kept = new ArrayList<Expr>();
        for (Expr operand : operands) {
            Expr folded = fold(operand);
            if (Conjuncts.is(folded, decisive)) {
                return folded;
            }
            if (decisive && folded instanceof Expr.Or(var nested)) {
                kept.addAll(nested);
            } else if (!Conjuncts.is(folded, !decisive)) {
                kept.add(folded);
            }
        }
        if (kept.size() <= 1) {
            return kept.isEmpty() ? new Expr.Constant(Types.BOOL, !decisive) : kept.getFirst();
        }
        return evaluated(decisive ? new Expr.Or(kept) : new Expr.And(kept));
    }

    private Expr choice(Expr.Case choice) {
        var branches = new ArrayList<Expr.When>();
        Expr otherwise = choice.otherwise();
        for (Expr.When branch : choice.branches()) {
            Expr condition = fold(branch.condition());
            if (Conjuncts.is(condition, true)) {
                otherwise = branch.result();
                break;
            }
            if (!(condition instanceof Expr.Constant)) {
                branches.add(new Expr.When(condition, fold(branch.result())));
            }
        }
        otherwise = fold(otherwise);
        return branches.isEmpty() ? otherwise : new Expr.Case(branches, otherwise, choice.type(), choice.modifier());
    }

    private Expr coalesce(Expr.Coalesce coalesce) {
        var kept = new ArrayList<Expr>();
        for (Expr operand : coalesce.operands()) {
            Expr folded = fold(operand);
            if (!isNull(folded)) {
                kept.add(folded);
                if (folded instanceof Expr.Constant) {
                    break;
                }
            }
        }
        return switch (kept.size()) {
            case 0 -> new Expr.Constant(coalesce.type(), null);
            case 1 -> kept.getFirst();
            default -> new Expr.Coalesce(kept, coalesce.type(), coalesce.modifier());
        };
    }

    private Expr let(Expr.Let let) {
        Expr value = fold(let.value());
        if (!(value instanceof Expr.Constant || value instanceof PlanVariable || value instanceof Expr.Parameter)) {
            return new Expr.Let(let.variable(), value, fold(let.body()));
        }
        known.put(let.variable(), value);
        Expr body = fold(let.body());
        known.remove(let.variable());
        return body;
    }

    private Expr subquery(Expr.Subquery query) {
        LogicalPlan plan = query.kind() == Expr.Subquery.Kind.EXISTS ? rowsOnly(query.plan()) : query.plan();
        return new Expr.Subquery(query.kind(), fold(plan), fold(query.test()), query.type(), query.modifier());
    }

    /** Removes the operators that cannot change whether a plan has a row. */
    private LogicalPlan rowsOnly(LogicalPlan plan) {
        return switch (plan) {
            case LogicalPlan.Project _, LogicalPlan.Sort _, LogicalPlan.Distinct _ ->
                rowsOnly(((LogicalPlan.Unary) plan).input());
            case LogicalPlan.Limit limit
            when isNull(fold(limit.offset()))
                    && fold(limit.count()) instanceof Expr.Constant count
                    && count.value() instanceof Long rows
                    && rows > 0 -> rowsOnly(limit.input());
            default -> plan;
        };
    }

    private static boolean isNull(Expr expr) {
        return expr instanceof Expr.Constant constant && constant.value() == null;
    }
}
