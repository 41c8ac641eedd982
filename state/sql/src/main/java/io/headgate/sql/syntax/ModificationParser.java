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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses {@code INSERT}, {@code UPDATE}, {@code DELETE} and {@code MERGE}. */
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
            overriding = overriding(in);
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

    static SqlQuery merge(TokenCursor in, @Nullable With with) {
        if (with != null && with.recursive()) {
            throw in.error("WITH RECURSIVE is not supported for MERGE statement");
        }
        in.expect("merge", "into");
        FromItem.Table table = table(in);
        in.expect("using");
        FromItem source = FromParser.joined(in);
        in.expect("on");
        SqlExpression on = ExpressionParser.expression(in);
        var clauses = new ArrayList<SqlQuery.MergeClause>();
        do {
            clauses.add(mergeClause(in, table));
        } while (in.at("when"));
        return new SqlQuery.Merge(with, table, source, on, List.copyOf(clauses));
    }

    private static SqlQuery.MergeClause mergeClause(TokenCursor in, FromItem.Table table) {
        in.expect("when");
        boolean matched = !in.accept("not");
        in.expect("matched");
        SqlExpression condition = ExpressionParser.after(in, "and");
        in.expect("then");
        SqlQuery action;
        if (in.accept("do", "nothing")) {
            action = null;
        } else if (!matched) {
            action = mergeInsert(in, table);
        } else if (in.either("update", "delete")) {
            action = new SqlQuery.Update(null, table, assignments(in), List.of(), null, List.of());
        } else {
            action = new SqlQuery.Delete(null, table, List.of(), null, List.of());
        }
        return new SqlQuery.MergeClause(matched, condition, action);
    }

    private static SqlQuery mergeInsert(TokenCursor in, FromItem.Table table) {
        in.expect("insert");
        if (in.accept("default", "values")) {
            return new SqlQuery.Insert(null, table, List.of(), Overriding.NONE, null, null, List.of());
        }
        List<TargetColumn> columns = in.at("(") ? in.parenthesizedList(ModificationParser::column) : List.of();
        Overriding overriding = overriding(in);
        in.expect("values");
        var row = new SqlQuery.Values(
                null, List.of(in.parenthesizedList(ExpressionParser::expression)), SqlQuery.Tail.NONE);
        return new SqlQuery.Insert(null, table, columns, overriding, row, null, List.of());
    }

    private static Overriding overriding(TokenCursor in) {
        if (!in.accept("overriding")) {
            return Overriding.NONE;
        }
        Overriding overriding = in.either("system", "user") ? Overriding.SYSTEM_VALUE : Overriding.USER_VALUE;
        in.expect("value");
        return overriding;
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
