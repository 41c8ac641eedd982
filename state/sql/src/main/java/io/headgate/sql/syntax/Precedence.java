package io.headgate.sql.syntax;

/** The binding strength of operators, weakest first. */
enum Precedence {
    NONE,
    OR,
    AND,
    NOT,
    IS,
    COMPARISON,
    /** {@code BETWEEN}, {@code IN}, {@code LIKE}, {@code ILIKE} and {@code SIMILAR TO}. */
    PREDICATE,
    /** Any operator without a level of its own. */
    OTHER,
    ADDITION,
    MULTIPLICATION,
    EXPONENTIATION,
    TIME_ZONE,
    COLLATE,
    SIGN,
    CAST;

    /** Returns the level of the infix or postfix operator that comes next, or {@link #NONE}. */
    static Precedence ofNext(TokenCursor in) {
        SqlToken token = in.peek();
        return switch (token.kind()) {
            case OPERATOR -> ofSymbol(token.text());
            case PUNCTUATION -> token.is("::") ? CAST : NONE;
            case WORD ->
                switch (token.text()) {
                    case "or" -> OR;
                    case "and" -> AND;
                    case "is", "isnull", "notnull" -> IS;
                    case "operator" -> in.peek(1).is("(") ? OTHER : NONE;
                    case "at" -> in.peek(1).is("time") ? TIME_ZONE : NONE;
                    case "collate" -> COLLATE;
                    default -> atPredicate(in, token.is("not") ? 1 : 0) ? PREDICATE : NONE;
                };
            default -> NONE;
        };
    }

    static Precedence ofSymbol(String operator) {
        return switch (operator) {
            case "<", ">", "=", "<=", ">=", "<>" -> COMPARISON;
            case "+", "-" -> ADDITION;
            case "*", "/", "%" -> MULTIPLICATION;
            case "^" -> EXPONENTIATION;
            default -> OTHER;
        };
    }

    private static boolean atPredicate(TokenCursor in, int ahead) {
        SqlToken token = in.peek(ahead);
        return token.is("between")
                || token.is("in")
                || token.is("like")
                || token.is("ilike")
                || (token.is("similar") && in.peek(ahead + 1).is("to"));
    }
}
