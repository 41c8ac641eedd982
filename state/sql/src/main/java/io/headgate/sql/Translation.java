package io.headgate.sql;

import io.headgate.sql.Dialect.Place;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.h2.util.HasSQL;
import org.h2.value.ValueVarchar;
import org.jspecify.annotations.Nullable;

/** One statement on its way into the library's words, see {@link Dialect}. Used once. */
final class Translation {
    /** Types that the library calls otherwise, or means something else by. */
    private static final Map<String, String> TYPES = Map.ofEntries(
            Map.entry("text", "varchar"),
            Map.entry("name", "varchar"),
            Map.entry("bpchar", "char"),
            Map.entry("jsonb", "json"),
            Map.entry("regtype", "varchar"),
            Map.entry("regproc", "varchar"),
            Map.entry("timestamptz", "timestamp with time zone"),
            Map.entry("timetz", "time with time zone"),
            Map.entry("interval", "interval day to second"),
            Map.entry("bytea", "varbinary"));

    /** Types of which the library would read a text in another way, see {@link Values#written}. */
    private static final Map<String, SqlType> READ_HERE = OperandTypes.BY_NAME;

    /** Makes H2 parse the text before it as JSON. A cast alone would turn the text into a JSON string. */
    private static final String PARSE_JSON = "format json";

    private static final Map<String, String> OPERATORS =
            Map.of("~~", "like", "!~~", "not like", "~~*", "ilike", "!~~*", "not ilike", "~*", "~ *", "!~*", "!~ *");

    /** Functions that the library has as words without parentheses. */
    private static final Map<String, String> CONSTANTS = Map.of(
            "now", "current_timestamp",
            "transaction_timestamp", "current_timestamp",
            "statement_timestamp", "current_timestamp",
            "current_schema", "current_schema",
            "current_database", "current_catalog",
            "current_user", "current_user",
            "version", "'" + Settings.VERSION + "'");

    private final List<Token> tokens;
    private final Map<String, SqlFunction> functions;
    private final Map<Token, SqlType> operandTypes;
    private final StringBuilder out = new StringBuilder();
    private final List<Place> places = new ArrayList<>();

    /** Whether each parenthesis that is open belongs to a {@code CAST}. */
    private final List<Boolean> casts = new ArrayList<>();

    private int at;
    private String inserted = "";
    private OnConflict.@Nullable Clause onConflict;
    private boolean isForUpdate;

    Translation(List<Token> tokens, Map<String, SqlFunction> functions, Map<Token, SqlType> operandTypes) {
        this.tokens = tokens;
        this.functions = functions;
        this.operandTypes = operandTypes;
    }

    Dialect.Translated read() {
        statement();
        var parameterTypes = new HashMap<Integer, SqlType>();
        for (Token token : tokens) {
            if (token.kind() == Token.Kind.PARAMETER && operandTypes.containsKey(token)) {
                parameterTypes.putIfAbsent(Integer.parseInt(token.text()), operandTypes.get(token));
            }
        }
        return new Dialect.Translated(
                out.toString(), List.copyOf(places), inserted, onConflict, isForUpdate, parameterTypes);
    }

    private void statement() {
        int end = tokens.size() - 1;
        Token first = tokens.getFirst();
        boolean isChange = first.is("insert") || first.is("update") || first.is("delete");
        int returning = isChange ? top("returning") : -1;
        int changeEnd = returning < 0 ? end : returning;
        if (returning >= 0) {
            say("select", tokens.get(returning));
            copy(returning + 1, end);
            say(first.is("delete") ? "from old table (" : "from final table (", first);
        }
        change(first, changeEnd);
        if (returning >= 0) {
            say(") as " + Planner.quoted(target()), first);
        }
    }

    private void change(Token first, int end) {
        int set = first.is("update") ? endOfPart(0, end, "set") : end;
        int others = first.is("delete") ? endOfPart(0, end, "using") : others(set, end);
        if (others < end) {
            joined(set, others, end);
            return;
        }
        int conflict = first.is("insert") ? top("conflict") : -1;
        if (conflict < 1 || !tokens.get(conflict - 1).is("on")) {
            copyInsert(end);
            return;
        }
        copyInsert(conflict - 1);
        say("on conflict do nothing", tokens.get(conflict - 1));
        inserted = targetTable();
        onConflict = clause(conflict + 1, end);
    }

    /** Where {@code UPDATE ... FROM} names other tables; the end if nowhere. */
    private int others(int set, int end) {
        int where = endOfPart(set, end, "where");
        int from = endOfPart(set, where, "from");
        while (from < where && tokens.get(from - 1).is("distinct")) {
            from = endOfPart(from + 1, where, "from");
        }
        return from < where ? from : end;
    }

    /**
     * A change of rows by what other tables have. The library would change a row as often as it finds a match, and
     * knows one other table at most; here each row is changed once, by the first match.
     */
    private void joined(int set, int others, int end) {
        Token first = tokens.get(others);
        if (set < end) {
            copy(0, set + 1);
            assignments(set + 1, others, end);
        } else {
            copy(0, others);
        }
        say("where exists ( select 1 from", first);
        copy(others + 1, end);
        say(")", first);
    }

    /** All values come from one subquery, so that they are of the same match. */
    private void assignments(int from, int others, int end) {
        var columns = new ArrayList<String>();
        var values = new ArrayList<Integer>();
        for (int next = from; next < others; next = endOfPart(next, others, ",") + 1) {
            int equals = endOfPart(next, others, "=");
            if (tokens.get(next).is("(") || equals != next + 1) {
                throw new SqlRefused(
                        SqlState.NOT_SUPPORTED,
                        "UPDATE ... FROM sets one column at a time",
                        tokens.get(next).position(),
                        "Expected: SET column = value, ...");
            }
            columns.add(Planner.quoted(tokens.get(next).text()));
            values.add(equals + 1);
        }
        Token first = tokens.get(from);
        say(columns.size() == 1 ? columns.getFirst() : "( " + String.join(" , ", columns) + " )", first);
        say("= ( select", first);
        for (int value : values) {
            copy(value, endOfPart(value, others, ","));
            say(value == values.getLast() ? "from" : ",", first);
        }
        copy(others + 1, end);
        say("fetch first row only )", first);
    }

    /** The library has no other name for a table that is inserted into. */
    private void copyInsert(int end) {
        int alias = tokens.getFirst().is("insert") ? top("as") : -1;
        boolean isAlias = alias > 0
                && alias < end
                && alias < 7
                && tokens.get(alias - 1).isName()
                && !tokens.get(alias - 1).is("select");
        copy(0, isAlias ? alias : end);
        if (isAlias) {
            copy(alias + 2, end);
        }
    }

    private OnConflict.Clause clause(int from, int end) {
        at = from;
        var columns = new ArrayList<String>();
        String constraint = null;
        if (isNext(0, "on", "constraint")) {
            constraint = peek(2).text();
            at += 3;
        } else if (isNext(0, "(")) {
            for (at++; !isNext(0, ")") && at < end; at++) {
                if (!peek(0).is(",")) {
                    columns.add(peek(0).text());
                }
            }
            at++;
        }
        if (isNext(0, "do", "nothing") && at + 2 == end) {
            return new OnConflict.Clause(target(), columns, constraint, List.of(), /* condition= */ null);
        }
        if (!isNext(0, "do", "update", "set") || (columns.isEmpty() && constraint == null)) {
            throw new SqlRefused(
                    SqlState.SYNTAX_ERROR,
                    "syntax error at or near \"" + peek(0).text() + "\"",
                    peek(0).position(),
                    "Expected: ON CONFLICT (key) DO UPDATE SET ... or ON CONFLICT DO NOTHING");
        }
        at += 3;
        var assignments = new ArrayList<OnConflict.Assignment>();
        int where = endOfPart(at, end, "where");
        while (at < where) {
            int next = endOfPart(at, where, ",");
            assignments.add(new OnConflict.Assignment(peek(0).text(), words(at + 2, next)));
            at = next + 1;
        }
        String condition = where < end ? words(where + 1, end) : null;
        return new OnConflict.Clause(target(), columns, constraint, assignments, condition);
    }

    /** Where a word stands outside of parentheses that were opened since; the end if nowhere. */
    private int endOfPart(int from, int end, String word) {
        int open = 0;
        for (int i = from; i < end; i++) {
            Token token = tokens.get(i);
            if (open == 0 && token.is(word)) {
                return i;
            }
            open += token.is("(") ? 1 : token.is(")") ? -1 : 0;
        }
        return end;
    }

    /** A part in the library's words, apart from the rest. */
    private String words(int from, int to) {
        var part = new Translation(tokens, functions, operandTypes);
        part.copy(from, to);
        return part.out.toString();
    }

    /** The table that is inserted into, without its schema. */
    private String targetTable() {
        int i = 2;
        while (tokens.get(i + 1).is(".")) {
            i += 2;
        }
        return tokens.get(i).text();
    }

    /** Where a word stands outside of all parentheses; -1 if nowhere. */
    private int top(String word) {
        int open = 0;
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            if (open == 0 && token.is(word)) {
                return i;
            }
            open += token.is("(") ? 1 : token.is(")") ? -1 : 0;
        }
        return -1;
    }

    /** What the changed table is called in the statement. */
    private String target() {
        int i = 1;
        while (tokens.get(i).is("into")
                || tokens.get(i).is("from")
                || tokens.get(i).is("only")) {
            i++;
        }
        while (tokens.get(i + 1).is(".")) {
            i += 2;
        }
        Token next = tokens.get(i + 1);
        if (next.is("as")) {
            return tokens.get(i + 2).text();
        }
        boolean isAlias = next.isName()
                && !next.is("set")
                && !next.is("where")
                && !next.is("using")
                && !tokens.getFirst().is("insert")
                && !next.is("returning");
        return isAlias ? next.text() : tokens.get(i).text();
    }

    private void copy(int from, int to) {
        at = from;
        while (at < to) {
            one();
        }
    }

    private Token peek(int ahead) {
        return tokens.get(Math.min(at + ahead, tokens.size() - 1));
    }

    private boolean isNext(int ahead, String... words) {
        for (int i = 0; i < words.length; i++) {
            if (!peek(ahead + i).is(words[i])) {
                return false;
            }
        }
        return true;
    }

    private void one() {
        Token token = peek(0);
        switch (token.kind()) {
            case WORD -> word(token);
            case QUOTED -> next(Planner.quoted(token.text()));
            case STRING -> string(token);
            case PARAMETER -> parameter(token);
            case SYMBOL -> symbol(token);
            case NUMBER, RAW -> next(token.text());
            case END -> at++;
        }
        if (operandTypes.get(token) == SqlType.JSON) {
            say(PARSE_JSON, token);
        }
    }

    private void parameter(Token token) {
        String sql = "?" + token.text();
        next(operandTypes.get(token) == SqlType.BYTEA ? Conversion.TO_BYTEA.opening() + " " + sql + " )" : sql);
    }

    private void string(Token token) {
        if (operandTypes.get(token) == SqlType.BYTEA) {
            next(written(token, SqlType.BYTEA));
        } else if (isNext(1, "::", "interval")) {
            say(IntervalLiteral.of(token), token);
            at += 3;
        } else if (isNext(1, "::") && READ_HERE.containsKey(peek(2).text()) && !isNext(3, "[")) {
            say(written(token, peek(2)), token);
            at += 3;
        } else {
            next("'" + token.text().replace("'", "''") + "'");
        }
    }

    /** A text with its type, as the library writes such a value. */
    private static String written(Token text, Token type) {
        return written(text, READ_HERE.getOrDefault(type.text(), SqlType.TEXT));
    }

    private static String written(Token text, SqlType its) {
        try {
            return Values.written(ValueVarchar.get(text.text()), its).getSQL(HasSQL.DEFAULT_SQL_FLAGS);
        } catch (SqlRefused _) {
            throw Values.invalid(its, text.text(), text.position());
        }
    }

    private void symbol(Token token) {
        switch (token.text()) {
            case "(" -> {
                boolean isCast = at > 0 && tokens.get(at - 1).is("cast");
                casts.add(isCast);
                next("(");
                if (isCast) {
                    castOperand();
                }
            }
            case ")" -> {
                if (!casts.isEmpty()) {
                    casts.removeLast();
                }
                next(")");
            }
            case "::" -> {
                if (isJsonType(1)) {
                    say(PARSE_JSON, token);
                }
                next("::");
                type();
            }
            default -> next(OPERATORS.getOrDefault(token.text(), token.text()));
        }
    }

    /** Translates the operand of {@code CAST (operand AS json)}; does nothing for another type. */
    private void castOperand() {
        int end = endOfPart(at, tokens.size() - 1, ")");
        int as = endOfPart(at, end, "as");
        if (as < end && isJsonType(as + 1 - at)) {
            say("(", peek(0));
            copy(at, as);
            say(") " + PARSE_JSON, peek(0));
        }
    }

    private boolean isJsonType(int ahead) {
        int name = isNext(ahead, "pg_catalog", ".") ? ahead + 2 : ahead;
        return READ_HERE.get(peek(name).text()) == SqlType.JSON && !isNext(name + 1, "[");
    }

    private void word(Token token) {
        if (isNext(0, "pg_catalog", ".") && peek(3).is("(")) {
            at += 2;
        } else if (isNext(0, "operator", "(")) {
            operator();
        } else if (token.is("collate")) {
            at += isNext(2, ".") ? 4 : 2;
        } else if (token.is("interval") && peek(1).kind() == Token.Kind.STRING) {
            say(IntervalLiteral.of(peek(1)), token);
            at += 2;
        } else if (isNext(0, "cast", "(")
                && peek(2).kind() == Token.Kind.STRING
                && READ_HERE.containsKey(peek(4).text())
                && isNext(5, ")")) {
            say(written(peek(2), peek(4)), peek(2));
            at += 6;
        } else if (token.is("as") && !casts.isEmpty() && casts.getLast()) {
            next("as");
            type();
        } else if (functions.containsKey(token.text()) && isNext(1, "(")) {
            call(functions.get(token.text()));
        } else if (CONSTANTS.containsKey(token.text()) && isNext(1, "(", ")")) {
            say(CONSTANTS.get(token.text()), token);
            at += 3;
        } else if (token.is("for") && isLock()) {
            lock();
        } else if (isNext(0, "limit", "all")) {
            at += 2;
        } else if (isNext(0, "generate_series", "(")) {
            next("system_range");
        } else if (token.is("timestamptz") && peek(1).kind() == Token.Kind.STRING) {
            next("timestamp with time zone");
        } else {
            next(token.text());
        }
    }

    /** {@code OPERATOR(pg_catalog.~)}: an operator with its schema. */
    private void operator() {
        at += 2;
        while (isNext(1, ".")) {
            at += 2;
        }
        symbol(peek(0));
        at++;
    }

    private void call(SqlFunction function) {
        Token name = peek(0);
        say(FunctionBridge.alias(function) + " ( '" + function.name() + "'", name);
        casts.add(false);
        at += 2;
        if (!isNext(0, ")")) {
            say(",", name);
        }
    }

    private boolean isLock() {
        return isNext(1, "update")
                || isNext(1, "share")
                || isNext(1, "no", "key", "update")
                || isNext(1, "key", "share");
    }

    /** Drops {@code OF}, {@code NOWAIT} and {@code SKIP LOCKED}: locks never wait, and conflict only at commit. */
    private void lock() {
        say("for update", peek(0));
        while (!isNext(0, "update") && !isNext(0, "share")) {
            at++;
        }
        isForUpdate |= isNext(0, "update");
        at++;
        while (peek(0).kind() != Token.Kind.END && !peek(0).is(")") && !peek(0).is("limit") && !peek(0).is("for")) {
            at++;
        }
    }

    private void type() {
        if (isNext(0, "pg_catalog", ".")) {
            at += 2;
        }
        Token name = peek(0);
        if (name.is("numeric") && !isNext(1, "(")) {
            next("decfloat");
        } else if (name.isName()) {
            next(TYPES.getOrDefault(name.text(), name.text()));
        }
        if (isNext(0, "[", "]")) {
            say("array", name);
            at += 2;
        }
    }

    private void next(String text) {
        say(text, tokens.get(at));
        at++;
    }

    private void say(String text, Token origin) {
        if (!out.isEmpty()) {
            out.append(' ');
        }
        places.add(new Place(out.length(), origin.position()));
        out.append(text);
    }
}
