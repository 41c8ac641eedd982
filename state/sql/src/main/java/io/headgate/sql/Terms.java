package io.headgate.sql;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The terms of a statement, as ranges of token indexes. A term is a literal, a parameter, a column, a function call, a
 * {@code CASE} or an expression in parentheses, together with the casts and subscripts that follow it.
 */
final class Terms {
    /** Words that may precede a term, and so are neither a column nor a function. */
    private static final Set<String> KEYWORDS = Set.of(("all and as asymmetric between both by distinct else end escape"
                    + " except for from having ilike in intersect is join leading like limit not offset on or"
                    + " placing regexp returning select set symmetric then to trailing union using values when where")
            .split(" "));

    /** Words that continue the name of a type. */
    private static final Set<String> IN_TYPE = Set.of("precision", "varying", "with", "without", "time", "zone");

    /** Operators that bind more tightly than {@code ||}. */
    private static final Set<String> TIGHTER = Set.of("+", "-", "*", "/", "%", "at", "collate");

    private static final Set<String> BEFORE_FURTHER_SELECT = Set.of("union", "except", "intersect", "all", "distinct");
    private static final Set<String> AFTER_SELECT_LIST = Set.of("from", "group", "order", "on", "returning");

    private final List<Token> tokens;

    /** For a token that opens a bracket or a {@code CASE}, the one that closes it; otherwise the token itself. */
    private final int[] closing;

    /** By first token the last one, and by last token the first one; -1 if no term starts or ends there. */
    private final int[] ends;

    private final int[] starts;
    private final List<Cast> casts = new ArrayList<>();

    /** The operand of {@code ::} or {@code CAST}, and the index of the type's name. */
    record Cast(int first, int last, int type) {}

    Terms(List<Token> tokens) {
        this.tokens = tokens;
        closing = new int[tokens.size()];
        ends = new int[tokens.size()];
        starts = new int[tokens.size()];
        Arrays.fill(ends, -1);
        Arrays.fill(starts, -1);
        matchBrackets();
        var isContinuation = new boolean[tokens.size()];
        for (int first = 0; first < tokens.size(); first++) {
            int last = isContinuation[first] ? -1 : read(first);
            if (last >= 0) {
                ends[first] = last;
                starts[last] = first;
                for (int i = closing[first] + 1; i <= last; i = closing[i] + 1) {
                    isContinuation[i] = true;
                }
            }
        }
    }

    private void matchBrackets() {
        var open = new ArrayDeque<Integer>();
        for (int i = 0; i < tokens.size(); i++) {
            closing[i] = i;
            if (is(i, "(") || is(i, "[") || (is(i, "case") && !isLabel(i))) {
                open.push(i);
            } else if (!open.isEmpty()
                    && (is(open.getFirst(), "case") ? is(i, "end") && !isLabel(i) : is(i, ")") || is(i, "]"))) {
                closing[open.pop()] = i;
            }
        }
    }

    private boolean isLabel(int index) {
        return is(index - 1, ".") || is(index - 1, "as");
    }

    /** Returns the last token of the term that starts at an index, or -1. */
    private int read(int first) {
        int last = endOfPrimary(first);
        if (is(first, "cast") && last > first) {
            for (int type : after(first + 1, Set.of("as"))) {
                casts.add(new Cast(first + 2, type - 2, endOfName(type)));
            }
        }
        while (last >= 0
                && (is(last + 1, "[") || (is(last + 1, "::") && token(last + 2).isName()))) {
            if (is(last + 1, "[")) {
                last = closing[last + 1];
                continue;
            }
            int type = endOfName(last + 2);
            casts.add(new Cast(first, last, type));
            last = type;
            while (is(last + 1, "(") || isAny(last + 1, IN_TYPE)) {
                last = closing[last + 1];
            }
        }
        return last;
    }

    private int endOfPrimary(int first) {
        if (is(first, "(") || is(first, "case")) {
            return closing[first];
        }
        return switch (token(first).kind()) {
            case STRING, NUMBER, PARAMETER, RAW -> first;
            case SYMBOL, END -> -1;
            case WORD, QUOTED -> isAny(first, KEYWORDS) ? -1 : endOfNamed(endOfName(first));
        };
    }

    /** Returns the end of a column, a typed literal such as {@code date '2026-01-01'}, or a call. */
    private int endOfNamed(int name) {
        int last = is(name + 2, "time") && is(name + 3, "zone") && isAny(name + 1, IN_TYPE) ? name + 3 : name;
        if (token(last + 1).kind() == Token.Kind.STRING) {
            return last + 1;
        }
        if (!is(name + 1, "(")) {
            return name;
        }
        last = closing[name + 1];
        if (is(last + 1, "within") && is(last + 3, "(")) {
            last = closing[last + 3];
        }
        if (is(last + 1, "filter") && is(last + 2, "(")) {
            last = closing[last + 2];
        }
        return is(last + 1, "over") && last + 2 < tokens.size() ? closing[last + 2] : last;
    }

    /** Returns the last part of a qualified name. */
    int endOfName(int first) {
        int last = first;
        while (is(last + 1, ".") && token(last + 2).isName()) {
            last += 2;
        }
        return last;
    }

    /** Returns the last token of the term that starts at an index, or -1. */
    int end(int first) {
        return first < 0 || first >= ends.length ? -1 : ends[first];
    }

    /** Returns the first token of the term that ends at an index, or -1. */
    int start(int last) {
        return last < 0 ? -1 : starts[last];
    }

    /** Returns all casts; of two whose operands start at the same token, the inner one comes first. */
    List<Cast> casts() {
        return casts;
    }

    /** Returns whether a term starts at an index and is not an operand of arithmetic or {@code AT TIME ZONE}. */
    boolean isWhole(int first) {
        boolean isZone = is(first - 1, "zone") || is(first, "zone");
        return end(first) >= 0 && !isZone && !isAny(first - 1, TIGHTER) && !isAny(end(first) + 1, TIGHTER);
    }

    /** Returns the first token of each item of a list in parentheses. */
    List<Integer> items(int open) {
        var items = new ArrayList<Integer>(List.of(open + 1));
        items.addAll(after(open, Set.of(",")));
        return items;
    }

    /** Returns the tokens that follow some words or symbols directly inside a bracket or a {@code CASE}. */
    List<Integer> after(int open, Set<String> words) {
        var found = new ArrayList<Integer>();
        for (int i = open + 1; i < closing[open]; i = closing[i] + 1) {
            if (isAny(i, words)) {
                found.add(i + 1);
            }
        }
        return found;
    }

    /** An operand is a term or a concatenation. Returns -1 if none ends at the index. */
    int startOfOperand(int last) {
        int first = start(last);
        while (is(first - 1, "||")) {
            first = start(first - 2);
        }
        return first;
    }

    int endOfOperand(int first) {
        int last = end(first);
        while (last >= 0 && is(last + 1, "||")) {
            last = end(last + 2);
        }
        return last;
    }

    /** Returns the items of each row of a {@code VALUES} list. */
    List<List<Integer>> rows(int values) {
        var rows = new ArrayList<List<Integer>>();
        for (int row = values + 1; is(row, "(") && (rows.isEmpty() || is(row - 1, ",")); row = closing[row] + 2) {
            rows.add(items(row));
        }
        return rows;
    }

    /** Returns the items of a select list, and those of the lists that {@code UNION} and the like add to it. */
    List<List<Integer>> selectLists(int select) {
        var lists = new ArrayList<List<Integer>>();
        boolean isInList = false;
        for (int i = select; i < tokens.size() && !is(i, ")"); i = closing[i] + 1) {
            if (is(i, "select")) {
                if (i > select && !continuesUnion(i)) {
                    break;
                }
                lists.add(new ArrayList<>(List.of(is(i + 1, "distinct") ? i + 2 : i + 1)));
                isInList = true;
            } else if (isAny(i, AFTER_SELECT_LIST) || (is(i, "*") && end(i + 1) < 0)) {
                // After a wildcard, the positions of the columns are unknown.
                isInList = false;
            } else if (isInList && is(i, ",")) {
                lists.getLast().add(i + 1);
            }
        }
        return lists;
    }

    /** Returns whether a {@code SELECT} follows {@code UNION}, {@code EXCEPT} or {@code INTERSECT}. */
    boolean continuesUnion(int select) {
        return isAny(select - 1, BEFORE_FURTHER_SELECT);
    }

    boolean is(int index, String word) {
        return token(index).is(word);
    }

    boolean isAny(int index, Set<String> words) {
        String text = token(index).text();
        return words.contains(text) && is(index, text);
    }

    /** Returns the end token for an index outside the statement. */
    Token token(int index) {
        return index < 0 || index >= tokens.size() ? tokens.getLast() : tokens.get(index);
    }
}
