package io.headgate.sql.syntax;

import io.headgate.sql.syntax.tree.ParsedStatement;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.SchemaStatement.NewTable;
import io.headgate.sql.syntax.tree.SchemaStatement.OnCommit;
import io.headgate.sql.syntax.tree.SchemaStatement.Persistence;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.syntax.tree.StatementOption;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.syntax.tree.TableElement.LikeOption;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Parses {@code CREATE TABLE}. */
final class TableParser {
    private TableParser() {}

    static Persistence persistence(TokenCursor in) {
        if (in.accept("local") || in.accept("global") || in.at("temp") || in.at("temporary")) {
            in.either("temp", "temporary");
            return Persistence.TEMPORARY;
        }
        return in.accept("unlogged") ? Persistence.UNLOGGED : Persistence.PERMANENT;
    }

    /** Parses what follows {@code CREATE TABLE}. */
    static ParsedStatement create(TokenCursor in, Persistence persistence) {
        boolean ifNotExists = in.accept("if", "not", "exists");
        QualifiedName name = in.qualifiedName();
        in.reject("a typed table", "of");
        in.reject("partitioning", "partition");
        if (in.at("(")
                && (in.peek(1).is(")") || !(in.peek(2).is(",") || in.peek(2).is(")")))) {
            List<TableElement> elements = in.accept("(", ")") ? List.of() : in.parenthesizedList(TableParser::element);
            in.reject("table inheritance", "inherits");
            in.reject("partitioning", "partition");
            return new SchemaStatement.CreateTable(clauses(in, name, persistence, ifNotExists), elements);
        }
        List<String> columns = in.optionalNames();
        NewTable table = clauses(in, name, persistence, ifNotExists);
        in.expect("as");
        return in.accept("execute")
                ? new SessionStatement.CreateTableAsExecute(table, columns, SessionParser.execute(in), withData(in))
                : new SchemaStatement.CreateTableAs(table, columns, SelectParser.select(in), withData(in));
    }

    private static boolean withData(TokenCursor in) {
        return in.accept("with", "data") || !in.accept("with", "no", "data");
    }

    private static NewTable clauses(TokenCursor in, QualifiedName name, Persistence persistence, boolean ifNotExists) {
        if (in.accept("using") && !in.name().equals("heap")) {
            throw in.unsupported("a table access method");
        }
        List<StatementOption> options = in.accept("without", "oids") ? List.of() : OptionParser.with(in);
        OnCommit onCommit = in.accept("on", "commit")
                ? in.expectOneOf(new OnCommit[] {OnCommit.PRESERVE_ROWS, OnCommit.DELETE_ROWS, OnCommit.DROP})
                : OnCommit.UNSPECIFIED;
        OptionParser.tablespace(in);
        return new NewTable(name, persistence, ifNotExists, options, onCommit);
    }

    private static TableElement element(TokenCursor in) {
        if (in.accept("like")) {
            return like(in);
        }
        return ConstraintParser.atTableConstraint(in) ? ConstraintParser.tableConstraint(in) : ColumnParser.column(in);
    }

    private static TableElement like(TokenCursor in) {
        QualifiedName source = in.qualifiedName();
        Set<LikeOption> included = EnumSet.noneOf(LikeOption.class);
        while (in.at("including") || in.at("excluding")) {
            boolean including = in.either("including", "excluding");
            Set<LikeOption> options = in.accept("all")
                    ? EnumSet.allOf(LikeOption.class)
                    : EnumSet.of(in.expectOneOf(LikeOption.values()));
            if (including) {
                included.addAll(options);
            } else {
                included.removeAll(options);
            }
        }
        return new TableElement.Like(source, Collections.unmodifiableSet(included));
    }
}
