package io.headgate.sql.syntax;

import io.headgate.sql.syntax.tree.FromItem;
import io.headgate.sql.syntax.tree.IndexElement;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.SqlQuery.Assignment;
import io.headgate.sql.syntax.tree.SqlQuery.Overriding;
import io.headgate.sql.syntax.tree.SqlQuery.TargetColumn;
import io.headgate.sql.syntax.tree.SqlQuery.With;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses {@code INSERT}, {@code UPDATE} and {@code DELETE}. */
final class ModificationParser {
    private ModificationParser() {}

    static SqlQuery insert(TokenCursor in, @Nullable With with) {
        in.expect("insert", "into");
        var table = new FromItem.Table(
                in.qualifiedName(), in.accept("as") ? new FromItem.Alias(in.name(), List.of()) : null);
        List<TargetColumn> columns = List.of();
        Overriding overriding = Overriding.NONE;
        SqlQuery source = null;
        if (!in.accept("default", "values")) {
            if (in.at("(") && !in.atParenthesizedQuery()) {
                columns = in.parenthesizedList(ModificationParser::column);
            }
            if (in.accept("overriding")) {
                overriding = in.either("system", "user") ? Overriding.SYSTEM_VALUE : Overriding.USER_VALUE;
                in.expect("value");
            }
            source = SelectParser.select(in);
        }
        return new SqlQuery.Insert(
                with, table, columns, overriding, source, in.at("on") ? onConflict(in) : null, returning(in));
    }

    static SqlQuery update(TokenCursor in, @Nullable With with) {
        in.expect("update");
        return new SqlQuery.Update(
                with,
                table(in),
                assignments(in),
                in.accept("from") ? FromParser.items(in) : List.of(),
                where(in),
                returning(in));
    }

    static SqlQuery delete(TokenCursor in, @Nullable With with) {
        in.expect("delete", "from");
        return new SqlQuery.Delete(
                with, table(in), in.accept("using") ? FromParser.items(in) : List.of(), where(in), returning(in));
    }

    private static FromItem.Table table(TokenCursor in) {
        QualifiedName name = in.relation();
        boolean aliased = in.accept("as") || (in.atName() && !in.at("set"));
        return new FromItem.Table(name, aliased ? new FromItem.Alias(in.name(), List.of()) : null);
    }

    private static SqlQuery.OnConflict onConflict(TokenCursor in) {
        int position = in.position();
        in.expect("on", "conflict");
        List<IndexElement> keys = in.at("(") ? in.parenthesizedList(SchemaParser::indexElement) : List.of();
        SqlExpression predicate = keys.isEmpty() ? null : ExpressionParser.after(in, "where");
        String constraint = keys.isEmpty() && in.accept("on", "constraint") ? in.name() : null;
        in.expect("do");
        if (in.either("nothing", "update")) {
            return new SqlQuery.OnConflict(keys, predicate, constraint, List.of(), null, position);
        }
        return new SqlQuery.OnConflict(
                keys, predicate, constraint, assignments(in), ExpressionParser.after(in, "where"), position);
    }

    private static List<Assignment> assignments(TokenCursor in) {
        in.expect("set");
        return in.list(_ -> {
            boolean multiple = in.at("(");
            List<TargetColumn> columns =
                    multiple ? in.parenthesizedList(ModificationParser::column) : List.of(column(in));
            in.expect("=");
            return new Assignment(columns, multiple, ExpressionParser.expression(in));
        });
    }

    private static TargetColumn column(TokenCursor in) {
        int position = in.position();
        return new TargetColumn(in.name(), OperandParser.steps(in), position);
    }

    private static @Nullable SqlExpression where(TokenCursor in) {
        in.reject("WHERE CURRENT OF", "where", "current", "of");
        return ExpressionParser.after(in, "where");
    }

    private static List<SqlQuery.Target> returning(TokenCursor in) {
        return in.accept("returning") ? in.list(SelectParser::target) : List.of();
    }
}
