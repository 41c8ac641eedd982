package io.headgate.sql;

import io.headgate.sql.RecursionState.Call;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites {@code WITH RECURSIVE ... UNION} so that it drops duplicates. H2 runs it as {@code UNION ALL}, which never
 * ends on a graph with a cycle.
 *
 * <p>H2 does not allow the recursive reference in a derived table, so the output of the recursive term cannot be
 * filtered. Its input is filtered instead, with the calls of {@link RecursionState}, and a second common table removes
 * the duplicates. {@code r (c) AS (first UNION SELECT ... FROM r WHERE condition)} becomes:
 *
 * <pre>{@code
 * "r rows" (c) AS (
 *     first UNION SELECT NULL WHERE start()
 *     UNION (SELECT ... FROM "r rows" AS r WHERE is_new(r.c) AND (condition)
 *            EXCEPT SELECT NULL FROM "r rows" WHERE expanded(c))),
 * r (c) AS (SELECT DISTINCT * FROM "r rows")
 * }</pre>
 *
 * <p>H2 also computes all rows before it returns the first, so an outer {@code LIMIT} cannot end a recursion. Another
 * call, omitted above, counts the input of each iteration so that such a statement fails instead. {@code first UNION
 * ALL term} only gets that call:
 *
 * <pre>{@code
 * first UNION ALL SELECT NULL WHERE start() UNION ALL (SELECT NULL FROM r HAVING count(COUNT(*)) UNION ALL term)
 * }</pre>
 */
final class RecursiveUnion {
    private static final Set<String> AFTER_WHERE =
            Set.of("group", "having", "window", "order", "limit", "offset", "fetch", "except", "intersect");

    /** Words that may follow a table in {@code FROM}, and so are not its alias. */
    private static final Set<String> AFTER_TABLE =
            Set.of("on", "using", "join", "inner", "left", "right", "full", "cross", "natural");

    private final List<Token> tokens;

    /** H2's SQL to insert before the token with an index. */
    private final Map<Integer, String> inserted = new HashMap<>();

    /** New names for the tokens with these indexes. */
    private final Map<Integer, String> renamed = new HashMap<>();

    private RecursiveUnion(List<Token> tokens) {
        this.tokens = tokens;
    }

    /** Returns the tokens of a statement with all its recursive unions rewritten. */
    static List<Token> rewrite(List<Token> tokens) {
        if (tokens.stream().noneMatch(token -> token.is("recursive"))) {
            return tokens;
        }
        var unions = new RecursiveUnion(tokens);
        for (int i = 1; i < tokens.size(); i++) {
            if (tokens.get(i - 1).is("with") && tokens.get(i).is("recursive")) {
                unions.rewriteList(i + 1);
            }
        }
        return unions.result();
    }

    /** Goes through {@code name (columns) AS (query), ...}. H2 reports what does not have that form. */
    private void rewriteList(int first) {
        int name = first;
        while (is(name + 1, "(")) {
            int as = closing(name + 1) + 1;
            if (!is(as, "as") || !is(as + 1, "(")) {
                return;
            }
            int end = closing(as + 1);
            int union = end;
            for (int i = find(as + 2, end, Set.of("union")); i < end; i = find(i + 1, end, Set.of("union"))) {
                union = i;
            }
            if (is(end, ")") && union < end) {
                rewriteUnion(name, union, end);
            }
            if (!is(end + 1, ",")) {
                return;
            }
            name = end + 2;
        }
    }

    /** @param end the parenthesis that closes the query */
    private void rewriteUnion(int name, int union, int end) {
        // The id must differ from those of the unions in the views that this one reads.
        int id = tokens.subList(name, end).stream().map(Token::text).toList().hashCode();
        int term = is(union + 1, "distinct") || is(union + 1, "all") ? union + 2 : union + 1;
        List<String> columns = names(name + 1);
        String nulls = "select " + String.join(" , ", Collections.nCopies(columns.size(), "null"));
        Input input = findInput(name, term, end);
        if (input == null) {
            return;
        }
        String counting = " having " + call(Call.COUNT, id, List.of("count ( * )"));
        if (is(union + 1, "all")) {
            insert(union, "union all " + nulls + " where " + call(Call.START, id, List.of()));
            insert(term, "( " + nulls + " from " + quoted(name) + counting + " union all");
            insert(end, ")");
            return;
        }
        filterInput(id, name, input);
        String rows = Planner.quoted(rowsName(name));
        renamed.put(name, rowsName(name));
        insert(union, "union " + nulls + " where " + call(Call.START, id, List.of()));
        insert(term, "( " + nulls + " from " + rows + counting + " union all");
        insert(end, "except " + nulls + " from " + rows + " where " + call(Call.EXPANDED, id, columns) + " )");
        insert(end, ") , " + quoted(name) + " ( " + String.join(" , ", columns) + " )");
        insert(end, "as ( select distinct * from " + rows);
    }

    /** The indexes of the recursive reference, of {@code WHERE} and of the token after its condition. */
    private record Input(int reference, int where, int end) {}

    /** Returns null if the term is not recursive. */
    private @Nullable Input findInput(int name, int term, int termEnd) {
        int select = term;
        int end = termEnd;
        while (is(select, "(")) {
            end = closing(select++);
        }
        int from = find(select, end, Set.of("from"));
        end = find(from, end, AFTER_WHERE);
        int where = find(from, end, Set.of("where"));
        int reference = from;
        while (reference < where && !isReference(reference, name)) {
            reference++;
        }
        return reference == where ? null : new Input(reference, where, end);
    }

    /** Makes the recursive term skip rows that it has expanded. */
    private void filterInput(int id, int name, Input input) {
        int reference = input.reference();
        int where = input.where();
        int end = input.end();
        renamed.put(reference, rowsName(name));
        int alias = is(reference + 1, "as") ? reference + 2 : reference + 1;
        boolean hasAlias = alias < where && tokens.get(alias).isName() && !isAny(alias, AFTER_TABLE);
        if (!hasAlias) {
            insert(reference + 1, "as " + quoted(name));
        }
        String table = quoted(hasAlias ? alias : name);
        List<String> columns = names(hasAlias && is(alias + 1, "(") ? alias + 1 : name + 1).stream()
                .map(column -> table + " . " + column)
                .toList();
        if (where == end) {
            insert(end, "where " + call(Call.IS_NEW, id, columns));
        } else {
            insert(where + 1, call(Call.IS_NEW, id, columns) + " and (");
            insert(end, ")");
        }
    }

    private boolean isReference(int index, int name) {
        int before = index - 1;
        while (is(before, "(")) {
            before--;
        }
        return tokens.get(index).isName()
                && tokens.get(index).text().equals(tokens.get(name).text())
                && isAny(before, Set.of("from", "join", ","))
                && !is(index + 1, ".");
    }

    private static String call(Call call, int id, List<String> columns) {
        return FunctionBridge.RECURSION + " ( '" + call + "' , " + id
                + columns.stream().map(column -> " , " + column).collect(Collectors.joining()) + " )";
    }

    private String rowsName(int name) {
        return tokens.get(name).text() + " rows";
    }

    /** Returns the quoted names in the parentheses that open at an index. */
    private List<String> names(int open) {
        return tokens.subList(open, closing(open)).stream()
                .filter(Token::isName)
                .map(token -> Planner.quoted(token.text()))
                .toList();
    }

    private String quoted(int index) {
        return Planner.quoted(tokens.get(index).text());
    }

    private int closing(int open) {
        return find(open + 1, tokens.size() - 1, Set.of(")"));
    }

    /** Returns the index of the first of some words outside nested parentheses, or {@code end}. */
    private int find(int from, int end, Set<String> words) {
        int depth = 0;
        for (int i = from; i < end; i++) {
            if (depth == 0 && isAny(i, words) && !is(i - 1, ".")) {
                return i;
            }
            depth += is(i, "(") ? 1 : is(i, ")") ? -1 : 0;
        }
        return end;
    }

    private boolean is(int index, String word) {
        return index < tokens.size() && tokens.get(index).is(word);
    }

    private boolean isAny(int index, Set<String> words) {
        String text = tokens.get(index).text();
        return words.contains(text) && is(index, text);
    }

    private void insert(int before, String sql) {
        inserted.merge(before, sql, (earlier, later) -> earlier + " " + later);
    }

    private List<Token> result() {
        var result = new ArrayList<Token>();
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            String sql = inserted.get(i);
            if (sql != null) {
                result.add(new Token(Token.Kind.RAW, sql, token.from(), token.from()));
            }
            String name = renamed.get(i);
            result.add(name == null ? token : new Token(Token.Kind.QUOTED, name, token.from(), token.to()));
        }
        return result;
    }
}
