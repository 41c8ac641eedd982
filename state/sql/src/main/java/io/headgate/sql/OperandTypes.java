package io.headgate.sql;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.h2.table.Column;
import org.h2.table.Table;
import org.jspecify.annotations.Nullable;

/**
 * Finds the string literals and parameters of a statement that stand for {@code json} or {@code bytea} values.
 *
 * <p>PostgreSQL takes their type from the context. H2 treats a literal as text, and types a parameter only next to a
 * column, and never in a statement with {@code RETURNING}. That is harmless for other types, but H2 converts text to a
 * JSON string, and binary data does not survive as text.
 *
 * <p>The contexts are a cast, the target column of an {@code INSERT}, and a column that is the other side of a
 * comparison, an assignment or {@code IN}, or an alternative in {@code COALESCE}, {@code NULLIF} or {@code CASE}.
 * Column names are looked up in all tables of the statement, without scopes; an ambiguous name gives no type.
 */
final class OperandTypes {
    static final Map<String, SqlType> BY_NAME =
            Map.of("bytea", SqlType.BYTEA, "json", SqlType.JSON, "jsonb", SqlType.JSON);

    /** Operators that bind more tightly than a comparison: a token next to one is only a part of an operand. */
    private static final Set<String> TIGHTER = Set.of("||", "::", ".", "[", "+", "-", "*", "/", "%");

    private final List<Token> tokens;
    private final Function<String, @Nullable Table> tables;

    /** By {@code [column]} and {@code [table or alias, column]}; {@code UNKNOWN} for an ambiguous name. */
    private final Map<List<String>, SqlType> columns = new HashMap<>();

    private final Map<Token, SqlType> found = new HashMap<>();

    /** Alternatives that share one type, as the indexes of their first tokens; {@code isShared} is false for others. */
    private record Group(boolean isShared, List<Integer> operands) {}

    private OperandTypes(List<Token> tokens, Function<String, @Nullable Table> tables) {
        this.tokens = tokens;
        this.tables = tables;
    }

    /**
     * Returns {@code JSON} or {@code BYTEA} for each token that has one of these types.
     *
     * @param tables returns the table or view with a name, or null
     * @param owner the table of a check constraint, which its expression does not name; null for a statement
     */
    static Map<Token, SqlType> of(List<Token> tokens, Function<String, @Nullable Table> tables, @Nullable Table owner) {
        var types = new OperandTypes(tokens, tables);
        if (types.findColumns(owner)) {
            types.findInserted();
            types.findComparisons();
            types.findAlternatives();
        }
        types.findCasts();
        return types.found;
    }

    /** Returns whether any table of the statement has a column of the two types. */
    private boolean findColumns(@Nullable Table owner) {
        var named = new HashMap<String, List<Table>>();
        if (owner != null) {
            name(named, owner.getName(), owner);
        }
        for (int i = 0; i < tokens.size(); i++) {
            Table table = token(i).isName() ? tables.apply(token(i).text()) : null;
            if (table != null) {
                name(named, table.getName(), table);
                name(named, token(token(i + 1).is("as") ? i + 2 : i + 1).text(), table);
            }
        }
        if (named.values().stream()
                .flatMap(List::stream)
                .flatMap(table -> Arrays.stream(table.getColumns()))
                .noneMatch(column -> BY_NAME.containsValue(Values.type(column.getType())))) {
            return false;
        }
        named.forEach((qualifier, its) -> its.forEach(table -> addColumns(qualifier, table)));
        for (int i = 0; i < tokens.size(); i++) {
            if (token(i).is("as")) {
                // An alias may hide a column.
                columns.put(List.of(token(i + 1).text()), SqlType.UNKNOWN);
            }
        }
        return true;
    }

    private static void name(Map<String, List<Table>> named, String qualifier, Table table) {
        List<Table> its = named.computeIfAbsent(qualifier, _ -> new ArrayList<>());
        if (!its.contains(table)) {
            its.add(table);
        }
    }

    private void addColumns(String qualifier, Table table) {
        for (Column column : table.getColumns()) {
            for (List<String> name : List.of(List.of(column.getName()), List.of(qualifier, column.getName()))) {
                columns.merge(
                        name, Values.type(column.getType()), (one, other) -> one == other ? one : SqlType.UNKNOWN);
            }
        }
    }

    private void findCasts() {
        for (int i = 0; i < tokens.size(); i++) {
            boolean isCast = token(i + 1).is("::")
                    || (token(i + 1).is("as") && token(i - 2).is("cast"));
            if (token(i).kind() == Token.Kind.PARAMETER && isCast) {
                int name = token(i + 2).is("pg_catalog") ? i + 4 : i + 2;
                if (!token(name + 1).is("[")) {
                    put(i, BY_NAME.get(token(name).text()));
                }
            }
        }
    }

    /** Matches the lists after {@code VALUES}, or the select list, with the columns of {@code INSERT}. */
    private void findInserted() {
        int at = token(3).is(".") ? 4 : 2;
        Table table = token(0).is("insert") ? tables.apply(token(at).text()) : null;
        if (table == null) {
            return;
        }
        addColumns("excluded", table);
        at += token(at + 1).is("as") ? 3 : 1;
        var names = new ArrayList<String>();
        if (token(at).is("(")) {
            do {
                names.add(token(at + 1).text());
                at += 2;
            } while (token(at).is(","));
            at++;
        } else {
            Arrays.stream(table.getColumns()).forEach(column -> names.add(column.getName()));
        }
        int listDepth = token(at).is("values") ? 1 : 0;
        int depth = 0;
        int place = 0;
        for (int i = at; i < tokens.size() && !(depth == 0 && endsInserted(token(i))); i++) {
            depth += token(i).is("(") || token(i).is("[") ? 1 : token(i).is(")") || token(i).is("]") ? -1 : 0;
            if (depth == listDepth && (token(i).is(",") || token(i).is(listDepth == 1 ? "(" : "select"))) {
                place = token(i).is(",") ? place + 1 : 0;
                // Literals need no type here: the table reads text that is assigned to such a column.
                if (place < names.size() && token(i + 1).kind() == Token.Kind.PARAMETER) {
                    expect(i + 1, columns.get(List.of("excluded", names.get(place))));
                }
            }
        }
    }

    private static boolean endsInserted(Token token) {
        return token.is("from") || token.is("on") || token.is("returning");
    }

    private void findComparisons() {
        for (int i = 0; i < tokens.size(); i++) {
            if (token(i).is("=") || token(i).is("<>") || token(i).is("!=")) {
                unify(List.of(startOfOperand(i - 1), i + 1));
            } else if (token(i).is("distinct") && token(i + 1).is("from")) {
                unify(List.of(startOfOperand(token(i - 1).is("not") ? i - 3 : i - 2), i + 2));
            }
        }
    }

    private void findAlternatives() {
        var open = new ArrayDeque<Group>();
        for (int i = 0; i < tokens.size(); i++) {
            Token token = token(i);
            Token before = token(i - 1);
            if (token.is("case")) {
                open.push(new Group(/* isShared= */ true, new ArrayList<>()));
            } else if (token.is("(") || token.is("[")) {
                boolean isList = before.is("in") && !token(i + 1).is("select");
                var group = new Group(
                        isList || before.is("coalesce") || before.is("nullif"), new ArrayList<>(List.of(i + 1)));
                if (isList) {
                    group.operands().add(startOfOperand(token(i - 2).is("not") ? i - 3 : i - 2));
                }
                open.push(group);
            } else if (!open.isEmpty() && (token.is(",") || token.is("then") || token.is("else"))) {
                open.getFirst().operands().add(i + 1);
            } else if (!open.isEmpty() && (token.is(")") || token.is("]") || token.is("end"))) {
                Group group = open.pop();
                if (group.isShared()) {
                    unify(group.operands());
                }
            }
        }
    }

    /** Gives the literals and parameters among some operands the type of a column among them. */
    private void unify(List<Integer> operands) {
        for (int operand : operands) {
            SqlType type = columnType(operand);
            if (type == SqlType.JSON || type == SqlType.BYTEA) {
                operands.forEach(each -> expect(each, type));
                return;
            }
        }
    }

    private int startOfOperand(int last) {
        int first = last;
        while (token(first - 1).is(".")) {
            first -= 2;
        }
        return first;
    }

    /** Returns null unless the operand is a column and nothing else. */
    private @Nullable SqlType columnType(int first) {
        int last = first;
        while (token(last + 1).is(".")) {
            last += 2;
        }
        if (!token(last).isName() || token(last + 1).is("(") || !isWholeOperand(first, last)) {
            return null;
        }
        String name = token(last).text();
        return columns.get(
                last == first ? List.of(name) : List.of(token(last - 2).text(), name));
    }

    private void expect(int index, @Nullable SqlType type) {
        Token.Kind kind = token(index).kind();
        if ((kind == Token.Kind.STRING || kind == Token.Kind.PARAMETER) && isWholeOperand(index, index)) {
            put(index, type);
        }
    }

    private void put(int index, @Nullable SqlType type) {
        if (type == SqlType.JSON || type == SqlType.BYTEA) {
            found.put(token(index), type);
        }
    }

    private boolean isWholeOperand(int first, int last) {
        return !isTighter(token(first - 1)) && !isTighter(token(last + 1));
    }

    private static boolean isTighter(Token token) {
        return token.kind() == Token.Kind.SYMBOL && TIGHTER.contains(token.text());
    }

    /** Returns the end token for an index outside the statement. */
    private Token token(int index) {
        return index < 0 || index >= tokens.size() ? tokens.getLast() : tokens.get(index);
    }
}
