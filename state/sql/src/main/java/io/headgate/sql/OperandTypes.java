package io.headgate.sql;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.h2.message.DbException;
import org.h2.table.Column;
import org.h2.table.Table;
import org.h2.value.ValueJson;
import org.jspecify.annotations.Nullable;

/**
 * Finds the string literals and parameters of a statement that stand for {@code json} or {@code bytea} values.
 *
 * <p>PostgreSQL takes their type from the context. H2 treats a literal as text, and plans a statement without the types
 * of its parameters. That is harmless for other types, but H2 converts text to a JSON string, and binary data does not
 * survive as text.
 *
 * <p>The contexts are a declared parameter type, a cast, the target column of an {@code INSERT}, the other side of a
 * comparison, an assignment, {@code IN} or {@code ||}, the other rows of {@code VALUES} or {@code UNION}, and the other
 * alternatives in {@code COALESCE}, {@code NULLIF} or {@code CASE}. Column names are looked up in all tables of the
 * statement, without scopes; an ambiguous name gives no type. Where an operand's type is unknown, a {@link Conversion}
 * checks its values.
 */
final class OperandTypes {
    static final Map<String, SqlType> BY_NAME =
            Map.of("bytea", SqlType.BYTEA, "json", SqlType.JSON, "jsonb", SqlType.JSON);

    private static final Set<String> TEXT_TYPES = Set.of("text", "varchar", "char", "character", "bpchar", "name");
    private static final Set<String> COMPARISONS = Set.of("=", "<>", "!=", "<", "<=", ">", ">=");
    private static final Set<String> AFTER_ALTERNATIVE = Set.of(",", ")", "when", "else", "end");

    /** Words that look like a column. */
    private static final Set<String> CONSTANTS =
            Set.of("null", "true", "false", "current_date", "current_timestamp", "localtime", "localtimestamp");

    /** Functions that PostgreSQL has for {@code bytea}, and H2 only for text. */
    private static final Set<String> TEXT_ONLY = Set.of("string_agg", "btrim", "ltrim", "rtrim", "trim", "overlay");

    /** Functions whose arguments share the type of the result. */
    private static final Set<String> CHOOSING = Set.of("coalesce", "nullif", "greatest", "least");

    /** Functions that return the type of their first argument. */
    private static final Set<String> PRESERVING =
            Set.of("substring", "substr", "min", "max", "lag", "lead", "first_value", "last_value");

    private final List<Token> tokens;
    private final Terms terms;
    private final Function<String, @Nullable Table> tables;
    private final Conversions conversions;

    /** By {@code [column]} and {@code [table or alias, column]}; {@code UNKNOWN} for an ambiguous name. */
    private final Map<List<String>, SqlType> columns = new HashMap<>();

    /** The declared types of parameters, by number. */
    private final Map<Integer, SqlType> parameters = new HashMap<>();

    /** The type of each term, by its first token; absent if unknown. */
    private final Map<Integer, SqlType> termTypes = new HashMap<>();

    /** The casts, by the first token of their term; the last one gives the term its type. */
    private final Map<Integer, List<Terms.Cast>> casts = new HashMap<>();

    private final Map<Token, SqlType> found = new HashMap<>();

    /**
     * A statement with its types.
     *
     * @param tokens with the conversions that it needs
     * @param types {@code JSON} or {@code BYTEA} for each literal and parameter that has one of these types
     */
    record Typed(List<Token> tokens, Map<Token, SqlType> types) {}

    private OperandTypes(List<Token> tokens, Function<String, @Nullable Table> tables) {
        this.tokens = tokens;
        this.tables = tables;
        terms = new Terms(tokens);
        conversions = new Conversions(tokens);
    }

    /**
     * Finds the types. A statement that involves neither JSON nor {@code bytea} is returned unchanged.
     *
     * @param declared the parameter types that the client sent; null for an untyped parameter
     * @param tables returns the table or view with a name, or null
     * @param owner the table of a check constraint, which its expression does not name; null for a statement
     */
    static Typed of(
            List<Token> tokens,
            List<@Nullable SqlType> declared,
            Function<String, @Nullable Table> tables,
            @Nullable Table owner) {
        return find(tokens, declared, tables, owner, /* isFirstPass= */ true);
    }

    private static Typed find(
            List<Token> tokens,
            List<@Nullable SqlType> declared,
            Function<String, @Nullable Table> tables,
            @Nullable Table owner,
            boolean isFirstPass) {
        var types = new OperandTypes(tokens, tables);
        for (int i = 0; i < declared.size(); i++) {
            SqlType type = declared.get(i);
            if (type != null && isJsonOrBytea(type)) {
                types.parameters.put(i + 1, type);
            }
        }
        boolean isNamed = tokens.stream().anyMatch(token -> token.isName() && BY_NAME.containsKey(token.text()));
        if (!types.findColumns(owner, isNamed || !types.parameters.isEmpty())) {
            return new Typed(tokens, Map.of());
        }
        types.findInserted();
        types.findTerms();
        types.findComparisons();
        // An untyped parameter has one type wherever it occurs, which may in turn decide other types.
        List<@Nullable SqlType> inferred = types.withInferred(declared);
        return isFirstPass && !inferred.equals(declared)
                ? find(tokens, inferred, tables, owner, /* isFirstPass= */ false)
                : new Typed(types.conversions.tokens(), types.found);
    }

    private List<@Nullable SqlType> withInferred(List<@Nullable SqlType> declared) {
        var all = new ArrayList<@Nullable SqlType>(declared);
        for (Token token : tokens) {
            int index = token.kind() == Token.Kind.PARAMETER ? Integer.parseInt(token.text()) - 1 : -1;
            if (index >= 0 && found.containsKey(token)) {
                while (all.size() <= index) {
                    all.add(null);
                }
                all.set(index, Objects.requireNonNullElse(all.get(index), found.get(token)));
            }
        }
        return all;
    }

    /** Returns false, and finds none, if they are not needed otherwise and no column has one of the two types. */
    private boolean findColumns(@Nullable Table owner, boolean isNeeded) {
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
        if (!isNeeded
                && named.values().stream()
                        .flatMap(List::stream)
                        .flatMap(table -> Arrays.stream(table.getColumns()))
                        .noneMatch(column -> isJsonOrBytea(Values.type(column.getType())))) {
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

    /** Goes from right to left, so that the terms inside a term have their types before it. */
    private void findTerms() {
        for (Terms.Cast cast : terms.casts()) {
            int term = token(cast.last() + 1).is("as") ? cast.first() - 2 : cast.first();
            casts.computeIfAbsent(term, _ -> new ArrayList<>()).add(cast);
        }
        for (int i = tokens.size() - 1; i >= 0; i--) {
            if (terms.end(i) >= 0) {
                SqlType type = primaryType(i);
                for (Terms.Cast cast : casts.getOrDefault(i, List.of())) {
                    type = castType(cast, cast.first() == i ? type : typeOf(cast.first()));
                }
                termTypes.put(i, type);
                if (!token(i - 1).is("||") && token(terms.end(i) + 1).is("||")) {
                    concatenation(i);
                }
            } else if (token(i).is("values") && !isInserted(i)) {
                unifyColumns(terms.rows(i));
            } else if (token(i).is("select") && !terms.continuesUnion(i)) {
                unifyColumns(terms.selectLists(i));
            }
        }
    }

    /** Returns the type of a term without its casts. */
    private SqlType primaryType(int first) {
        Token token = token(first);
        if (token.kind() == Token.Kind.PARAMETER) {
            SqlType type = parameters.getOrDefault(Integer.parseInt(token.text()), SqlType.UNKNOWN);
            put(first, type);
            return type;
        }
        if (token.kind() == Token.Kind.NUMBER) {
            return SqlType.NUMERIC;
        }
        if (token.is("case")) {
            return choose(terms.after(first, Set.of("then", "else")));
        }
        if (token.is("(")) {
            int inner = token(first + 1).is("select") ? first + 2 : first + 1;
            int next = terms.endOfOperand(inner) + 1;
            return token(next).is(")") || token(next).is("from") ? typeOf(inner) : SqlType.UNKNOWN;
        }
        if (!token.isName()) {
            return SqlType.UNKNOWN;
        }
        int last = terms.endOfName(first);
        if (token.is("array")) {
            return SqlType.TEXT_ARRAY;
        }
        if (token(last + 1).is("(")) {
            return callType(last);
        }
        String name = token(last).text();
        return token(last + 1).is("[")
                ? SqlType.UNKNOWN
                : columns.getOrDefault(
                        last == first ? List.of(name) : List.of(token(last - 2).text(), name), SqlType.UNKNOWN);
    }

    /** Converts or rejects the arguments of a function where H2 would read them as text, and returns its type. */
    private SqlType callType(int name) {
        List<Integer> arguments = terms.items(name + 1);
        if (terms.isAny(name, CHOOSING)) {
            return token(name).is("nullif") ? unify(arguments) : choose(arguments);
        }
        var strings = new ArrayList<>(arguments);
        strings.addAll(terms.after(name + 1, Set.of("from", "distinct")));
        strings.removeIf(each -> typeOf(each) != SqlType.BYTEA);
        if (terms.isAny(name, TEXT_ONLY) && !strings.isEmpty()) {
            throw new SqlRefused(
                    SqlState.NOT_SUPPORTED,
                    "function " + token(name).text() + " is not supported for bytea",
                    token(name).position(),
                    "Use substring and ||, or process the value in the application.");
        }
        if (token(name).is("concat") || token(name).is("concat_ws")) {
            strings.forEach(each -> conversions.add(Conversion.TO_TEXT, each, terms.endOfOperand(each)));
        }
        return terms.isAny(name, PRESERVING) ? typeOf(name + 2) : SqlType.UNKNOWN;
    }

    /** Converts the operand of a cast if H2 would do it differently, and returns the type of the result. */
    private SqlType castType(Terms.Cast cast, SqlType from) {
        if (token(cast.type() + 1).is("[")) {
            return SqlType.TEXT_ARRAY;
        }
        String name = token(cast.type()).text();
        // NUMERIC stands for all types that need no conversion.
        SqlType to = BY_NAME.getOrDefault(name, TEXT_TYPES.contains(name) ? SqlType.TEXT : SqlType.NUMERIC);
        if (cast.first() == cast.last() && from == SqlType.UNKNOWN && isLiteralOrParameter(cast.first())) {
            // Translation reads a literal together with its cast.
            if (token(cast.first()).kind() == Token.Kind.PARAMETER) {
                put(cast.first(), to);
            }
        } else if (to == SqlType.TEXT && (from == SqlType.BYTEA || from == SqlType.UNKNOWN)) {
            conversions.add(Conversion.TO_TEXT, cast.first(), cast.last());
        } else if (to == SqlType.BYTEA && from != SqlType.BYTEA) {
            conversions.add(Conversion.TO_BYTEA, cast.first(), cast.last());
        }
        return to;
    }

    /** Types and checks the operands of {@code a || b || ...}, and gives the first one the type of the result. */
    private void concatenation(int first) {
        var operands = new ArrayList<Integer>(List.of(first));
        while (terms.end(operands.getLast()) >= 0
                && token(terms.end(operands.getLast()) + 1).is("||")) {
            operands.add(terms.end(operands.getLast()) + 2);
        }
        operands.removeIf(operand -> !terms.isWhole(operand) || token(operand).is("null"));
        List<SqlType> types = operands.stream().map(this::termType).toList();
        if (types.contains(SqlType.TEXT_ARRAY)) {
            termTypes.put(first, SqlType.TEXT_ARRAY);
            return;
        }
        boolean isBytea = types.contains(SqlType.BYTEA);
        if (types.contains(SqlType.JSON) && operands.stream().limit(2).noneMatch(this::isText)) {
            throw Conversion.concatenationRejected(
                    SqlType.JSON, token(terms.end(first) + 1).position());
        }
        for (int operand : operands) {
            if (terms.end(operand) == operand && isLiteralOrParameter(operand)) {
                put(operand, isBytea ? SqlType.BYTEA : SqlType.TEXT);
            } else if (isBytea ? termType(operand) != SqlType.BYTEA : termType(operand) == SqlType.UNKNOWN) {
                conversions.add(
                        isBytea ? Conversion.BYTEA_OPERAND : Conversion.TEXT_OPERAND, operand, terms.end(operand));
            }
        }
        termTypes.put(first, isBytea ? SqlType.BYTEA : SqlType.TEXT);
    }

    /** Returns whether a term is text and cannot stand for JSON, which makes {@code ||} a concatenation of text. */
    private boolean isText(int term) {
        return termType(term) == SqlType.TEXT
                || (terms.end(term) == term
                        && token(term).kind() == Token.Kind.STRING
                        && !isJson(token(term).text()));
    }

    private static boolean isJson(String text) {
        try {
            ValueJson.fromJson(text);
            return true;
        } catch (DbException _) {
            return false;
        }
    }

    /** Returns whether {@code VALUES} belongs to an {@code INSERT}, whose columns give the types. */
    private boolean isInserted(int values) {
        return token(0).is("insert") && !token(values - 1).is("(");
    }

    private void unifyColumns(List<List<Integer>> rows) {
        var byColumn = new HashMap<Integer, List<Integer>>();
        for (List<Integer> row : rows) {
            for (int i = 0; i < row.size(); i++) {
                byColumn.computeIfAbsent(i, _ -> new ArrayList<>()).add(row.get(i));
            }
        }
        byColumn.values().forEach(this::unify);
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
            int left = token(i - 1).is("not") ? i - 2 : i - 1;
            if (terms.isAny(i, COMPARISONS)) {
                unify(List.of(terms.startOfOperand(i - 1), i + 1));
            } else if (token(i).is("distinct") && token(i + 1).is("from")) {
                unify(List.of(terms.startOfOperand(left - 1), i + 2));
            } else if (token(i).is("between")) {
                unify(List.of(terms.startOfOperand(left), i + 1, terms.endOfOperand(i + 1) + 2));
            } else if (token(i).is("in") && token(i + 1).is("(")) {
                List<Integer> operands = terms.items(i + 1);
                operands.add(terms.startOfOperand(left));
                unify(operands);
            }
        }
    }

    /** Unifies the alternatives of {@code COALESCE} or {@code CASE}, or checks them if one has an unknown type. */
    private SqlType choose(List<Integer> alternatives) {
        // Any other token continues the alternative, as in "THEN body IS NULL".
        List<Integer> operands = alternatives.stream()
                .filter(each -> terms.isAny(terms.endOfOperand(each) + 1, AFTER_ALTERNATIVE))
                .toList();
        SqlType type = unify(operands);
        if (type == SqlType.UNKNOWN) {
            operands.stream()
                    .filter(this::isColumn)
                    .findFirst()
                    .ifPresent(column -> operands.stream()
                            .filter(this::isUntyped)
                            .forEach(
                                    each -> conversions.addCheck(each, tokens.subList(column, terms.end(column) + 1))));
        }
        return type;
    }

    /** Gives the literals and parameters among some operands the type of the others, and returns that type. */
    private SqlType unify(List<Integer> operands) {
        SqlType shared = SqlType.UNKNOWN;
        for (int operand : operands) {
            SqlType type = typeOf(operand);
            shared = isJsonOrBytea(shared) || type == SqlType.UNKNOWN ? shared : type;
        }
        for (int operand : operands) {
            expect(operand, shared);
        }
        return shared;
    }

    private SqlType termType(int first) {
        return termTypes.getOrDefault(first, SqlType.UNKNOWN);
    }

    /** Returns the type of the expression that starts at an index; unknown unless it is a single operand. */
    private SqlType typeOf(int first) {
        return terms.isWhole(first) ? termType(first) : SqlType.UNKNOWN;
    }

    private boolean isColumn(int first) {
        return token(first).isName()
                && !terms.isAny(first, CONSTANTS)
                && terms.isWhole(first)
                && terms.endOfOperand(first) == terms.endOfName(first);
    }

    /** Returns whether an operand is a literal or a parameter and nothing else. */
    private boolean isUntyped(int index) {
        return isLiteralOrParameter(index) && terms.isWhole(index) && terms.endOfOperand(index) == index;
    }

    private boolean isLiteralOrParameter(int index) {
        return token(index).kind() == Token.Kind.STRING || token(index).kind() == Token.Kind.PARAMETER;
    }

    private void expect(int index, @Nullable SqlType type) {
        if (type != null && isUntyped(index)) {
            put(index, type);
        }
    }

    private void put(int index, SqlType type) {
        if (isJsonOrBytea(type)) {
            found.putIfAbsent(token(index), type);
        }
    }

    private static boolean isJsonOrBytea(SqlType type) {
        return type == SqlType.JSON || type == SqlType.BYTEA;
    }

    private Token token(int index) {
        return terms.token(index);
    }
}
