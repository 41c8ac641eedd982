package io.headgate.sql.syntax;

import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SessionStatement;
import io.headgate.sql.syntax.tree.SqlQuery;
import io.headgate.sql.syntax.tree.StatementOption;
import java.util.ArrayList;
import java.util.List;

/** Parses {@code COPY}, with its options in either syntax. */
final class CopyParser {
    private CopyParser() {}

    static SessionStatement copy(TokenCursor in) {
        var options = new ArrayList<StatementOption>();
        if (in.at("(")) {
            if (!(in.parenthesized(SelectParser::statement) instanceof SqlQuery query)) {
                throw in.unsupported("COPY of SELECT INTO");
            }
            in.expect("to");
            streamAndOptions(in, options);
            return new SessionStatement.CopyTo(null, List.of(), query, List.copyOf(options));
        }
        if (in.at("binary")) {
            options.add(oldOption(in));
        }
        QualifiedName table = in.qualifiedName();
        List<String> columns = in.optionalNames();
        boolean from = in.either("from", "to");
        streamAndOptions(in, options);
        return from
                ? new SessionStatement.CopyFrom(
                        table, columns, List.copyOf(options), ExpressionParser.after(in, "where"))
                : new SessionStatement.CopyTo(table, columns, null, List.copyOf(options));
    }

    private static void streamAndOptions(TokenCursor in, List<StatementOption> options) {
        if (in.at(SqlToken.Kind.STRING) || in.at("program")) {
            throw in.unsupported("COPY with a file or program on the server").withHint("Use psql's \\copy.");
        }
        // As in PostgreSQL, both words mean the client's connection in either direction.
        in.either("stdin", "stdout");
        int position = in.position();
        if (in.accept("using", "delimiters") || in.accept("delimiters")) {
            options.add(new StatementOption("delimiter", in.string(), List.of(), position));
        }
        in.accept("with");
        if (in.at("(")) {
            options.addAll(OptionParser.utilityOptions(in));
            return;
        }
        while (!in.atStatementEnd() && !in.at("where")) {
            options.add(oldOption(in));
        }
    }

    private static StatementOption oldOption(TokenCursor in) {
        int position = in.position();
        return switch (in.word()) {
            case "binary", "csv" -> new StatementOption("format", in.label(), List.of(), position);
            case "freeze", "header" -> new StatementOption(in.label(), null, List.of(), position);
            case "delimiter", "null", "quote", "escape", "encoding" -> {
                String name = in.label();
                in.accept("as");
                yield new StatementOption(name, in.string(), List.of(), position);
            }
            default -> {
                in.expect("force");
                if (in.accept("quote", "*")) {
                    yield new StatementOption("force_quote", "*", List.of(), position);
                }
                String name = in.accept("not", "null")
                        ? "force_not_null"
                        : in.either("quote", "null") ? "force_quote" : "force_null";
                yield new StatementOption(name, null, in.list(TokenCursor::name), position);
            }
        };
    }
}
