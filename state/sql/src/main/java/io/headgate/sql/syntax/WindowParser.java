package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SortItem;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.WindowSpecification;
import io.headgate.sql.syntax.tree.WindowSpecification.Bound;
import io.headgate.sql.syntax.tree.WindowSpecification.BoundKind;
import io.headgate.sql.syntax.tree.WindowSpecification.Exclusion;
import io.headgate.sql.syntax.tree.WindowSpecification.Frame;
import io.headgate.sql.syntax.tree.WindowSpecification.Unit;
import java.util.List;
import java.util.Set;

/** Parses windows and sort orders. */
final class WindowParser {
    private static final Set<String> CLAUSES = Set.of("partition", "range", "rows", "groups");

    private WindowParser() {}

    /** Consumes {@code ORDER BY} if it comes next. */
    static List<SortItem> orderBy(TokenCursor in) {
        if (!in.accept("order")) {
            return List.of();
        }
        in.expect("by");
        return in.list(WindowParser::sortItem);
    }

    static SortItem sortItem(TokenCursor in) {
        SqlExpression key = ExpressionParser.expression(in);
        boolean descending =
                in.accept("using") ? isDescending(ExpressionParser.operatorName(in)) : in.acceptEither("desc", "asc");
        return new SortItem(key, descending, nullsFirst(in, descending));
    }

    static boolean nullsFirst(TokenCursor in, boolean descending) {
        return in.accept("nulls") ? in.either("first", "last") : descending;
    }

    static WindowSpecification over(TokenCursor in) {
        int position = in.position();
        return in.at("(")
                ? specification(in)
                : new WindowSpecification(in.name(), true, List.of(), List.of(), null, position);
    }

    static WindowSpecification specification(TokenCursor in) {
        int position = in.position();
        in.expect("(");
        String base = in.atName() && !CLAUSES.contains(in.word()) ? in.name() : null;
        List<SqlExpression> partitionBy =
                in.accept("partition", "by") ? in.list(ExpressionParser::expression) : List.of();
        List<SortItem> orderBy = orderBy(in);
        Unit unit = in.acceptOneOf(Unit.values());
        Frame frame = unit == null ? null : frame(in, unit);
        in.expect(")");
        return new WindowSpecification(base, false, partitionBy, orderBy, frame, position);
    }

    private static boolean isDescending(QualifiedName operator) {
        return switch (operator.toString()) {
            case "<", "pg_catalog.<" -> false;
            case ">", "pg_catalog.>" -> true;
            default ->
                throw SqlException.unsupported("ORDER BY USING " + operator).at(operator.position());
        };
    }

    private static Frame frame(TokenCursor in, Unit unit) {
        boolean between = in.accept("between");
        int position = in.position();
        Bound start = bound(in);
        var end = new Bound(BoundKind.CURRENT_ROW, null);
        if (between) {
            in.expect("and");
            end = bound(in);
        }
        if (start.kind() == BoundKind.UNBOUNDED_FOLLOWING
                || end.kind() == BoundKind.UNBOUNDED_PRECEDING
                || start.kind().compareTo(end.kind()) > 0) {
            throw new SqlException(
                            SqlState.WINDOWING_ERROR,
                            "a frame cannot extend from " + words(start) + " to " + words(end))
                    .at(position);
        }
        return new Frame(
                unit,
                between,
                start,
                end,
                in.accept("exclude") ? in.expectOneOf(Exclusion.values()) : Exclusion.NO_OTHERS);
    }

    private static Bound bound(TokenCursor in) {
        BoundKind fixed = in.acceptOneOf(
                new BoundKind[] {BoundKind.UNBOUNDED_PRECEDING, BoundKind.CURRENT_ROW, BoundKind.UNBOUNDED_FOLLOWING});
        if (fixed != null) {
            return new Bound(fixed, null);
        }
        SqlExpression offset = ExpressionParser.expression(in);
        return new Bound(in.either("preceding", "following") ? BoundKind.PRECEDING : BoundKind.FOLLOWING, offset);
    }

    private static String words(Bound bound) {
        return bound.kind().name().replace('_', ' ');
    }
}
