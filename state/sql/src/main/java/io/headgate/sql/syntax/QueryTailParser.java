package io.headgate.sql.syntax;

import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SortItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.SqlQuery.LockWait;
import io.headgate.sql.syntax.tree.SqlQuery.Locking;
import io.headgate.sql.syntax.tree.SqlQuery.Tail;
import io.headgate.sql.syntax.tree.SqlQuery.With;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses the sorting, limits and locking that follow a query. As in PostgreSQL, they join those that a query in
 * parentheses already has: {@code (SELECT ... LIMIT 1) ORDER BY a} sorts first.
 */
final class QueryTailParser {
    private final TokenCursor in;
    private final List<Locking> locking;
    private List<SortItem> orderBy;
    private @Nullable SqlExpression limit;
    private @Nullable SqlExpression offset;
    private boolean withTies;

    private QueryTailParser(TokenCursor in, Tail inner) {
        this.in = in;
        this.locking = new ArrayList<>(inner.locking());
        this.orderBy = inner.orderBy();
        this.limit = inner.limit();
        this.offset = inner.offset();
        this.withTies = inner.withTies();
    }

    /** Returns a query that reads, extended by the clauses that come next and the {@code WITH} that preceded it. */
    static SqlQuery attach(TokenCursor in, @Nullable With outer, SqlQuery query) {
        if (outer != null && query.with() != null) {
            throw in.error("multiple WITH clauses not allowed");
        }
        With with = outer == null ? query.with() : outer;
        return switch (query) {
            case SqlQuery.Select select ->
                new SqlQuery.Select(
                        with,
                        select.distinct(),
                        select.distinctOn(),
                        select.targets(),
                        select.from(),
                        select.where(),
                        select.groupBy(),
                        select.groupByDistinct(),
                        select.having(),
                        select.windows(),
                        new QueryTailParser(in, select.tail()).tail());
            case SqlQuery.Values values ->
                new SqlQuery.Values(with, values.rows(), new QueryTailParser(in, values.tail()).tail());
            case SqlQuery.SetOperation set ->
                new SqlQuery.SetOperation(
                        with, set.first(), set.branches(), new QueryTailParser(in, set.tail()).tail());
            case SqlQuery.Insert _, SqlQuery.Update _, SqlQuery.Delete _, SqlQuery.Merge _ ->
                throw new IllegalArgumentException("the query writes");
        };
    }

    private Tail tail() {
        if (in.at("order")) {
            requireFirst(orderBy.isEmpty(), "ORDER BY");
            orderBy = WindowParser.orderBy(in);
        }
        boolean lockingFirst = in.at("for");
        locking();
        limits();
        if (!lockingFirst) {
            locking();
        }
        if (withTies && orderBy.isEmpty()) {
            throw in.error("WITH TIES cannot be specified without ORDER BY clause");
        }
        if (withTies && locking.stream().anyMatch(lock -> lock.waitPolicy() == LockWait.SKIP_LOCKED)) {
            throw in.error("SKIP LOCKED and WITH TIES options cannot be used together");
        }
        return new Tail(orderBy, limit, offset, withTies, List.copyOf(locking));
    }

    private void limits() {
        while (in.at("offset") || in.at("limit") || in.at("fetch")) {
            int position = in.position();
            if (in.accept("offset")) {
                requireFirst(offset == null, "OFFSET");
                offset = ExpressionParser.offset(in);
                continue;
            }
            requireFirst(limit == null, "LIMIT");
            if (in.either("limit", "fetch")) {
                limit = in.accept("all") ? new SqlExpression.NullLiteral(position) : ExpressionParser.expression(in);
            } else {
                fetch(position);
            }
        }
    }

    private void fetch(int position) {
        in.either("first", "next");
        if (in.at("row") || in.at("rows")) {
            limit = new SqlExpression.NumberLiteral("1", position);
        } else {
            limit = in.atSignedNumber()
                    ? new SqlExpression.NumberLiteral(in.signedNumber(), position)
                    : OperandParser.operand(in);
        }
        in.either("row", "rows");
        withTies = in.either("with", "only");
        if (withTies) {
            in.expect("ties");
        }
    }

    private void locking() {
        if (in.accept("for", "read", "only")) {
            return;
        }
        while (in.accept("for")) {
            var strength = in.expectOneOf(SqlQuery.LockStrength.values());
            List<QualifiedName> tables = in.accept("of") ? in.list(TokenCursor::qualifiedName) : List.of();
            LockWait policy = in.accept("nowait")
                    ? LockWait.NOWAIT
                    : in.accept("skip", "locked") ? LockWait.SKIP_LOCKED : LockWait.WAIT;
            locking.add(new Locking(strength, tables, policy));
        }
    }

    private void requireFirst(boolean first, String clause) {
        if (!first) {
            throw in.error("multiple " + clause + " clauses not allowed");
        }
    }
}
