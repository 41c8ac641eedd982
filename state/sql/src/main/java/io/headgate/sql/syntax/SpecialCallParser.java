package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlExpression.SessionValue;
import io.headgate.sql.syntax.tree.SqlExpression.SpecialForm;
import io.headgate.sql.syntax.tree.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Parses the functions for which the SQL standard has keywords, such as {@code TRIM(LEADING 'x' FROM s)}. */
final class SpecialCallParser {
    private static final Set<String> TIMES = Set.of("current_time", "current_timestamp", "localtime", "localtimestamp");
    private static final Set<String> VALUES =
            KeywordCategory.words("current_date current_role current_user session_user user current_catalog");
    private static final Set<String> FUNCTIONS = KeywordCategory.words("""
            cast coalesce nullif greatest least grouping extract normalize overlay position substring treat trim
            xmlconcat xmlelement xmlexists xmlforest xmlparse xmlpi xmlroot xmlserialize xmltable""");

    private SpecialCallParser() {}

    static boolean atCall(TokenCursor in) {
        return atSessionValue(in)
                || (FUNCTIONS.contains(in.word()) && in.peek(1).is("("))
                || in.at("collation", "for");
    }

    static SqlExpression call(TokenCursor in) {
        if (atSessionValue(in)) {
            return sessionValue(in);
        }
        int position = in.position();
        String word = in.label();
        in.accept("for");
        in.expect("(");
        SqlExpression call = switch (word) {
            case "cast", "treat" -> cast(in, word, position);
            case "coalesce", "greatest", "least", "grouping" ->
                new SpecialForm(
                        SpecialForm.Kind.valueOf(word.toUpperCase(Locale.ROOT)),
                        in.list(ExpressionParser::expression),
                        position);
            case "nullif" ->
                new SpecialForm(
                        SpecialForm.Kind.NULLIF, List.of(ExpressionParser.expression(in), after(in, ",")), position);
            case "collation" ->
                CallParser.system("pg_collation_for", position, List.of(ExpressionParser.expression(in)));
            case "extract" -> CallParser.system(word, position, List.of(field(in), after(in, "from")));
            case "normalize" -> {
                SqlExpression text = ExpressionParser.expression(in);
                yield CallParser.system(
                        word,
                        position,
                        in.accept(",") ? List.of(text, ExpressionParser.normalForm(in)) : List.of(text));
            }
            case "position" -> {
                SqlExpression sought = ExpressionParser.restricted(in);
                in.expect("in");
                yield CallParser.system(word, position, List.of(ExpressionParser.restricted(in), sought));
            }
            case "overlay", "substring" -> withOptionalKeywords(in, word, position);
            case "trim" -> trim(in, position);
            default -> throw SqlException.unsupported("XML").at(position);
        };
        in.expect(")");
        return call;
    }

    private static boolean atSessionValue(TokenCursor in) {
        return TIMES.contains(in.word())
                || VALUES.contains(in.word())
                || (in.at("current_schema") && !in.peek(1).is("("));
    }

    private static SqlExpression sessionValue(TokenCursor in) {
        SqlToken word = in.next();
        Integer precision =
                TIMES.contains(word.text()) && in.at("(") ? in.parenthesized(TokenCursor::unsignedInteger) : null;
        return new SessionValue(
                SessionValue.Kind.valueOf(word.text().toUpperCase(Locale.ROOT)), precision, word.position());
    }

    private static SqlExpression cast(TokenCursor in, String word, int position) {
        SqlExpression operand = ExpressionParser.expression(in);
        in.expect("as");
        TypeName type = TypeParser.type(in);
        return word.equals("cast")
                ? new SqlExpression.Cast(operand, type, position)
                : CallParser.system(type.name().name(), position, List.of(operand));
    }

    private static SqlExpression field(TokenCursor in) {
        if (!in.at(SqlToken.Kind.STRING) && !in.atIdentifier(KeywordCategory.UNRESERVED)) {
            throw in.syntaxError();
        }
        int position = in.position();
        return new SqlExpression.StringLiteral(in.next().text(), position);
    }

    /** Parses the arguments of a function that can also be called with commas. */
    private static SqlExpression withOptionalKeywords(TokenCursor in, String function, int position) {
        var arguments = new ArrayList<SqlExpression>();
        if (!in.at(")")) {
            arguments.add(CallParser.argument(in));
            if (in.accept(",")) {
                arguments.addAll(in.list(CallParser::argument));
            } else if (!in.at(")")) {
                arguments.addAll(function.equals("overlay") ? overlayArguments(in) : substringArguments(in, position));
                return CallParser.system(function, position, arguments);
            }
        }
        return SqlExpression.FunctionCall.of(QualifiedName.of(function, position), arguments);
    }

    private static List<SqlExpression> overlayArguments(TokenCursor in) {
        SqlExpression replacement = after(in, "placing");
        SqlExpression start = after(in, "from");
        return in.at("for") ? List.of(replacement, start, after(in, "for")) : List.of(replacement, start);
    }

    private static List<SqlExpression> substringArguments(TokenCursor in, int position) {
        if (in.at("similar")) {
            return List.of(after(in, "similar"), after(in, "escape"));
        }
        if (in.at("from")) {
            SqlExpression start = after(in, "from");
            return in.at("for") ? List.of(start, after(in, "for")) : List.of(start);
        }
        SqlExpression length = after(in, "for");
        if (in.at("from")) {
            return List.of(after(in, "from"), length);
        }
        var integer = new TypeName(QualifiedName.system("int4", position), List.of(), false);
        return List.of(
                new SqlExpression.NumberLiteral("1", position), new SqlExpression.Cast(length, integer, position));
    }

    private static SqlExpression trim(TokenCursor in, int position) {
        String function = in.accept("leading") ? "ltrim" : in.acceptEither("trailing", "both") ? "rtrim" : "btrim";
        boolean afterFrom = in.accept("from");
        var arguments = new ArrayList<>(in.list(ExpressionParser::expression));
        if (!afterFrom && arguments.size() == 1 && in.accept("from")) {
            arguments.addAll(0, in.list(ExpressionParser::expression));
        }
        return CallParser.system(function, position, arguments);
    }

    private static SqlExpression after(TokenCursor in, String symbol) {
        in.expect(symbol);
        return ExpressionParser.expression(in);
    }
}
