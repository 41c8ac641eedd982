package io.headgate.sql.syntax;

import io.headgate.sql.syntax.tree.ParsedStatement;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.StatementOption;
import io.headgate.sql.syntax.tree.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

/** Parses SQL text. Every method consumes the whole text or throws {@link SqlException}. */
public final class SqlParser {
    /** The first words of PostgreSQL's other statements. */
    private static final Set<String> UNSUPPORTED_STATEMENTS = KeywordCategory.words("""
            call checkpoint cluster do grant import listen load notify reassign refresh revoke security""");

    private SqlParser() {}

    /** Returns the statements of a script, without the empty ones. */
    public static List<ScriptStatement> statements(String text) {
        var in = new TokenCursor(text);
        var statements = new ArrayList<ScriptStatement>();
        while (!in.at(SqlToken.Kind.END)) {
            if (in.accept(";")) {
                continue;
            }
            int start = in.peek().start();
            statements.add(new ScriptStatement(statement(in), start, in.consumedEnd()));
            if (!in.atStatementEnd()) {
                throw in.syntaxError();
            }
        }
        return List.copyOf(statements);
    }

    public static SqlExpression expression(String text) {
        return whole(text, ExpressionParser::expression);
    }

    /** Returns a query that reads or writes. */
    public static SqlQuery query(String text) {
        return whole(text, SelectParser::query);
    }

    public static TypeName typeName(String text) {
        return whole(text, TypeParser::type);
    }

    /** Returns the types in a list with commas, which may be empty. */
    public static List<TypeName> typeNames(String text) {
        return whole(text, in -> in.at(SqlToken.Kind.END) ? List.of() : in.list(TypeParser::type));
    }

    private static <T> T whole(String text, Function<TokenCursor, T> parser) {
        var in = new TokenCursor(text);
        T result = parser.apply(in);
        if (!in.at(SqlToken.Kind.END)) {
            throw in.syntaxError();
        }
        return result;
    }

    private static ParsedStatement statement(TokenCursor in) {
        if (SelectParser.atStatement(in)) {
            return SelectParser.statement(in);
        }
        String word = in.word();
        if (UNSUPPORTED_STATEMENTS.contains(word)) {
            throw in.unsupported(word.toUpperCase(Locale.ROOT));
        }
        SqlToken first = in.next();
        return switch (word) {
            case "create" -> SchemaParser.create(in);
            case "alter" -> AlterParser.alter(in);
            case "drop" -> SchemaParser.drop(in);
            case "truncate" -> SchemaParser.truncate(in);
            case "comment" -> SchemaParser.comment(in);
            case "analyze", "analyse", "vacuum" -> SchemaParser.analyze(in, first.is("vacuum"));
            case "reindex" -> SchemaParser.reindex(in);
            case "begin" -> SessionParser.begin(in);
            case "start" -> SessionParser.start(in);
            case "commit", "end" -> SessionParser.commit(in);
            case "rollback", "abort" -> SessionParser.rollback(in);
            case "savepoint" -> new SessionStatement.Savepoint(in.name());
            case "release" -> new SessionStatement.Release(SessionParser.nameAfter(in, "savepoint"));
            case "set" -> SettingParser.set(in);
            case "reset" -> new SessionStatement.Reset(SettingParser.name(in));
            case "show" -> new SessionStatement.Show(SettingParser.name(in));
            case "prepare" -> SessionParser.prepare(in, first.position());
            case "execute" -> SessionParser.execute(in);
            case "deallocate" -> SessionParser.deallocate(in);
            case "declare" -> SessionParser.declare(in);
            case "fetch", "move" -> SessionParser.fetch(in, first.is("move"));
            case "close" -> new SessionStatement.CloseCursor(in.accept("all") ? null : in.name());
            case "discard" -> SessionParser.discard(in);
            case "lock" -> SessionParser.lock(in);
            case "unlisten" -> SessionParser.unlisten(in);
            case "copy" -> CopyParser.copy(in);
            case "explain" -> explain(in);
            default ->
                throw TokenCursor.error(
                        "syntax error at or near \"" + in.textFrom(first.position()) + "\"", first.position());
        };
    }

    private static ParsedStatement explain(TokenCursor in) {
        var options = new ArrayList<StatementOption>();
        int position = in.position();
        if (in.at("(") && !in.atParenthesizedQuery()) {
            options.addAll(OptionParser.utilityOptions(in));
        } else {
            if (in.accept("analyze") || in.accept("analyse")) {
                options.add(new StatementOption("analyze", null, List.of(), position));
            }
            if (in.accept("verbose")) {
                options.add(new StatementOption("verbose", null, List.of(), position));
            }
        }
        if (!SelectParser.atStatement(in)
                && !Set.of("execute", "declare", "create", "refresh").contains(in.word())) {
            throw in.syntaxError();
        }
        return new SessionStatement.Explain(statement(in), List.copyOf(options));
    }
}
