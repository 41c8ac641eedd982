package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.SqlToken.Kind;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlExpression;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The parser's position in the tokens, with the terminals of the grammar. Confined to one thread. */
final class TokenCursor {
    private static final Set<String> AFTER_QUERY_OPERAND =
            Set.of("union", "intersect", "except", "order", "limit", "offset", "fetch", "for");

    private final String text;
    private final SqlToken[] tokens;
    private final BitSet queryParentheses = new BitSet();
    private int index;
    private int depth;
    private int operandDepth;

    /** The height of the tallest tree parsed since the last {@link #enter}. */
    private int height;

    TokenCursor(String text) {
        this.text = text;
        this.tokens = SqlLexer.tokens(text).toArray(SqlToken[]::new);
        classifyParentheses();
    }

    /**
     * Marks the parentheses that enclose a query. {@code ((SELECT 1) + 1)} and {@code ((SELECT 1) UNION SELECT 2)}
     * differ only after the inner pair, so deciding while parsing would need backtracking.
     */
    private void classifyParentheses() {
        var open = new ArrayDeque<Integer>();
        for (index = 0; index < tokens.length; index++) {
            if (at("(")) {
                open.push(index);
                if (open.size() > SqlLimits.MAX_DEPTH) {
                    throw tooDeep(SqlLimits.MAX_DEPTH);
                }
                queryParentheses.set(
                        index, at("(", "select") || at("(", "with") || at("(", "table") || at("(", "values", "("));
            } else if (at(")") && !open.isEmpty()) {
                int inner = open.pop();
                boolean continuesQuery = peek(1).is(")")
                        || (peek(1).kind() == Kind.WORD && AFTER_QUERY_OPERAND.contains(peek(1).text()));
                if (queryParentheses.get(inner) && continuesQuery && !open.isEmpty() && open.getFirst() == inner - 1) {
                    queryParentheses.set(inner - 1);
                }
            }
        }
        index = 0;
    }

    SqlToken peek() {
        return peek(0);
    }

    SqlToken peek(int ahead) {
        return tokens[Math.min(index + ahead, tokens.length - 1)];
    }

    SqlToken next() {
        SqlToken token = peek();
        if (token.kind() == Kind.END) {
            throw syntaxError();
        }
        index++;
        return token;
    }

    int position() {
        return peek().position();
    }

    /** Returns the next token if it is a word without quotes, otherwise the empty string. */
    String word() {
        return at(Kind.WORD) ? peek().text() : "";
    }

    boolean at(Kind kind) {
        return peek().kind() == kind;
    }

    boolean at(String symbol) {
        return peek().is(symbol);
    }

    /** Returns whether the given symbols come next, in this order. */
    boolean at(String... symbols) {
        for (int i = 0; i < symbols.length; i++) {
            if (!peek(i).is(symbols[i])) {
                return false;
            }
        }
        return true;
    }

    boolean atStatementEnd() {
        return at(Kind.END) || at(";");
    }

    boolean atParenthesizedQuery() {
        return queryParentheses.get(index);
    }

    boolean accept(String symbol) {
        boolean found = at(symbol);
        index += found ? 1 : 0;
        return found;
    }

    /** Consumes all the symbols, or none. */
    boolean accept(String... symbols) {
        boolean found = at(symbols);
        index += found ? symbols.length : 0;
        return found;
    }

    /** Consumes the words of the first constant whose name, such as {@code NO_ACTION}, comes next. */
    <E extends Enum<E>> @Nullable E acceptOneOf(E[] constants) {
        for (E constant : constants) {
            if (accept(Identifiers.fold(constant.name()).split("_", -1))) {
                return constant;
            }
        }
        return null;
    }

    <E extends Enum<E>> E expectOneOf(E[] constants) {
        E constant = acceptOneOf(constants);
        if (constant == null) {
            throw syntaxError();
        }
        return constant;
    }

    void expect(String... symbols) {
        for (String symbol : symbols) {
            if (!accept(symbol)) {
                throw syntaxError();
            }
        }
    }

    /** Consumes one of two symbols, and returns whether it is the first. */
    boolean either(String first, String second) {
        if (accept(first)) {
            return true;
        }
        expect(second);
        return false;
    }

    /** Consumes one of two optional symbols, and returns whether it is the first. */
    boolean acceptEither(String first, String second) {
        if (accept(first)) {
            return true;
        }
        accept(second);
        return false;
    }

    /** Fails with {@code 0A000} if the symbols come next. */
    void reject(String feature, String... symbols) {
        if (at(symbols)) {
            throw unsupported(feature);
        }
    }

    /** Returns whether the next token can be the name of a column, table or most other objects. */
    boolean atName() {
        return atIdentifier(KeywordCategory.COLUMN_NAME);
    }

    boolean atTypeOrFunctionName() {
        return atIdentifier(KeywordCategory.TYPE_OR_FUNCTION_NAME);
    }

    /** Returns whether an identifier, or a keyword of the given category, comes next. */
    boolean atIdentifier(KeywordCategory allowed) {
        if (!at(Kind.WORD)) {
            return at(Kind.QUOTED_IDENTIFIER);
        }
        KeywordCategory category = KeywordCategory.of(word());
        return category == KeywordCategory.UNRESERVED || category == allowed;
    }

    String name() {
        return take(atName());
    }

    /** Consumes an identifier or any keyword. */
    String label() {
        return take(at(Kind.WORD) || at(Kind.QUOTED_IDENTIFIER));
    }

    String unreservedWord() {
        return take(atName() || atTypeOrFunctionName());
    }

    String string() {
        return take(at(Kind.STRING));
    }

    String wordOrString() {
        return at(Kind.STRING) ? string() : unreservedWord();
    }

    /** Consumes the value of a setting or option. */
    String optionValue() {
        if (at("true") || at("false") || at("on")) {
            return label();
        }
        return atSignedNumber() ? signedNumber() : wordOrString();
    }

    boolean atSignedNumber() {
        return at(Kind.NUMBER) || at("-") || at("+");
    }

    String signedNumber() {
        return (acceptEither("-", "+") ? "-" : "") + take(at(Kind.NUMBER));
    }

    int unsignedInteger() {
        try {
            int value = Integer.parseInt(at(Kind.NUMBER) ? peek().text() : "");
            index++;
            return value;
        } catch (NumberFormatException _) {
            throw syntaxError();
        }
    }

    int signedInteger() {
        return acceptEither("-", "+") ? -unsignedInteger() : unsignedInteger();
    }

    List<String> dottedName() {
        var parts = new ArrayList<String>();
        parts.add(name());
        while (accept(".")) {
            parts.add(label());
        }
        return List.copyOf(parts);
    }

    QualifiedName qualifiedName() {
        int position = position();
        return Identifiers.qualifiedName(dottedName(), position);
    }

    /** Consumes a table's name with {@code ONLY} or {@code *}, which have no effect without inheritance. */
    QualifiedName relation() {
        if (accept("only")) {
            return at("(") ? parenthesized(TokenCursor::qualifiedName) : qualifiedName();
        }
        QualifiedName name = qualifiedName();
        accept("*");
        return name;
    }

    /** Consumes {@code (a, b)}. */
    List<String> names() {
        return parenthesizedList(TokenCursor::name);
    }

    List<String> optionalNames() {
        return at("(") ? names() : List.of();
    }

    /** Consumes one or more items with commas between them. */
    <T> List<T> list(Function<TokenCursor, T> item) {
        var items = new ArrayList<T>();
        do {
            items.add(item.apply(this));
        } while (accept(","));
        return List.copyOf(items);
    }

    <T> List<T> parenthesizedList(Function<TokenCursor, T> item) {
        expect("(");
        List<T> items = list(item);
        expect(")");
        return items;
    }

    <T> T parenthesized(Function<TokenCursor, T> content) {
        expect("(");
        T result = content.apply(this);
        expect(")");
        return result;
    }

    /** Returns the offset after the last consumed token. */
    int consumedEnd() {
        return tokens[index - 1].end();
    }

    /** Returns the text from a position to the end of the last consumed token. */
    String textFrom(int position) {
        return text.substring(position - 1, consumedEnd());
    }

    /** Starts an operand. One inside another, as in {@code CASE} or a subscript, costs as much stack as parentheses. */
    void enterOperand() {
        if (operandDepth++ > SqlLimits.MAX_DEPTH) {
            throw tooDeep(SqlLimits.MAX_DEPTH);
        }
    }

    void leaveOperand() {
        operandDepth--;
    }

    /** Starts a subtree, and returns the argument for {@link #leave}. */
    int enter() {
        if (++depth > SqlLimits.MAX_TREE_HEIGHT) {
            throw tooDeep(SqlLimits.MAX_TREE_HEIGHT);
        }
        int siblingHeight = height;
        height = 0;
        return siblingHeight;
    }

    /** Counts a node that a loop puts on top of everything parsed since {@link #enter}. */
    void grow() {
        if (depth + ++height > SqlLimits.MAX_TREE_HEIGHT) {
            throw tooDeep(SqlLimits.MAX_TREE_HEIGHT);
        }
    }

    void leave(int siblingHeight) {
        depth--;
        height = Math.max(siblingHeight, height + 1);
    }

    /** Consumes expressions in parentheses. Those around a single one leave no node, and so add no height. */
    List<SqlExpression> group(Function<TokenCursor, SqlExpression> item) {
        depth--;
        List<SqlExpression> items = parenthesizedList(item);
        depth++;
        height -= items.size() == 1 ? 1 : 0;
        return items;
    }

    SqlException syntaxError() {
        return error(
                at(Kind.END)
                        ? "syntax error at end of input"
                        : "syntax error at or near \"" + text.substring(peek().start(), peek().end()) + "\"");
    }

    /** Returns a syntax error at the next token. */
    SqlException error(String message) {
        return error(message, position());
    }

    static SqlException error(String message, int position) {
        return new SqlException(SqlState.SYNTAX_ERROR, message).at(position);
    }

    SqlException unsupported(String feature) {
        return SqlException.unsupported(feature).at(position());
    }

    private SqlException tooDeep(int limit) {
        return new SqlException(
                        SqlState.STATEMENT_TOO_COMPLEX,
                        "the statement is nested too deeply (expected: at most " + limit + " levels)")
                .at(position());
    }

    private String take(boolean allowed) {
        if (!allowed) {
            throw syntaxError();
        }
        return next().text();
    }
}
