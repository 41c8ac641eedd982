package io.headgate.sql.bind;

import io.headgate.sql.bind.algebra.ExprSearch;
import io.headgate.sql.bind.text.TextReference;
import io.headgate.sql.bind.typing.CastBuilder;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.type.DataType;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One query, subquery or view: its names in scope, and the calls that it computes for groups and windows. */
final class QueryLevel {
    private final StatementState statement;
    private final @Nullable QueryLevel parent;
    private final int depth;
    private final FromScope scope = new FromScope();
    private final WithClause withClause = new WithClause(this);
    private final Aggregation aggregation = new Aggregation(this);
    private final WindowBinder windows = new WindowBinder(this);

    /** The place of the expression that is being bound, or that contains the subquery that is. */
    private Clause clause = Clause.FROM;

    private int setReturningCalls;

    private QueryLevel(StatementState statement, @Nullable QueryLevel parent, int depth) {
        this.statement = statement;
        this.parent = parent;
        this.depth = depth;
    }

    static QueryLevel top(StatementState statement) {
        return new QueryLevel(statement, null, 0);
    }

    QueryLevel child() {
        return new QueryLevel(statement, this, depth + 1);
    }

    /** Returns the level for a view, which sees none of the enclosing names. */
    QueryLevel isolatedChild() {
        return new QueryLevel(statement, null, depth + 1);
    }

    StatementState statement() {
        return statement;
    }

    @Nullable
    QueryLevel parent() {
        return parent;
    }

    int depth() {
        return depth;
    }

    FromScope scope() {
        return scope;
    }

    WithClause withClause() {
        return withClause;
    }

    Aggregation aggregation() {
        return aggregation;
    }

    WindowBinder windows() {
        return windows;
    }

    CastBuilder casts() {
        return statement.casts();
    }

    Clause clause() {
        return clause;
    }

    /** Returns how many set-returning calls were bound so far, from which a construct sees whether it contains any. */
    int setReturningCalls() {
        return setReturningCalls;
    }

    void addSetReturningCall() {
        clause.checkSetReturningCall();
        setReturningCalls++;
    }

    /** Binds a part of the current clause. */
    Expr bind(SqlExpression expression) {
        return new ExpressionBinder(this).bind(expression);
    }

    /** Binds an item of a select list, a row constructor or {@code VALUES}. */
    Expr bindItem(SqlExpression item) {
        if (item instanceof SqlExpression.ColumnReference) {
            statement.record(() -> new TextReference.ListItem(item.position()));
        }
        return bind(item);
    }

    Expr bind(SqlExpression expression, Clause place) {
        return in(place, () -> bind(expression));
    }

    /** Binds a boolean clause, which is true if it is absent. */
    Expr condition(@Nullable SqlExpression expression, Clause place) {
        if (expression == null) {
            return Expr.Constant.TRUE;
        }
        Expr condition = in(place, () -> new ExpressionBinder(this).condition(expression, place.toString()));
        note(expression, condition);
        return condition;
    }

    /** Checks the collation of a bound result column. A view may predate the check, and is exempt. */
    void checkCollation(SqlExpression column) {
        if (depth > 0 && !statement.isInView()) {
            statement.collations().checkOutput(column);
        }
    }

    /** Notes the value of a clause or key for a printer. */
    void note(SqlExpression written, Expr value) {
        statement.note(notes -> notes.values.put(written, value));
    }

    /** Binds an expression that must have one value for the whole query, such as a limit. */
    Expr rowIndependent(SqlExpression expression, Clause place, DataType type) {
        try {
            Expr value = casts().argument(bind(expression, place), type, place.toString());
            note(expression, value);
            return requireRowIndependent(value, place);
        } catch (SqlException e) {
            throw e.at(expression.position());
        }
    }

    Expr requireRowIndependent(Expr value, Clause place) {
        if (usesColumns(value)) {
            throw new SqlException(
                    SqlState.INVALID_COLUMN_REFERENCE, "argument of " + place + " must not contain variables");
        }
        return value;
    }

    /** Returns whether an expression, or a subquery in it, refers to a column of this level. */
    boolean usesColumns(Expr value) {
        return ExprSearch.anywhere(value, part -> {
            FromEntry origin = statement.origins().get(part);
            return origin != null && origin.level() == this;
        });
    }

    <T> T in(Clause place, Supplier<T> binding) {
        Clause enclosing = clause;
        clause = place;
        T bound = binding.get();
        clause = enclosing;
        return bound;
    }
}
