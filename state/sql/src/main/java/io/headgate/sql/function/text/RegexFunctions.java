package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.BPCHAR;
import static io.headgate.sql.type.Types.NAME;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.SqlLocale;
import io.headgate.sql.value.regex.RegexOptions;
import io.headgate.sql.value.regex.SqlRegex;
import io.headgate.sql.value.regex.SqlRegexCache;
import io.headgate.sql.value.regex.SqlRegexMatcher;
import io.headgate.sql.value.text.CodePoints;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** The operators and functions on regular expressions, including those behind {@code SIMILAR TO}. */
final class RegexFunctions {
    private final SqlRegexCache cache = SqlRegexCache.SHARED;

    private RegexFunctions() {}

    static void register(FunctionTableBuilder table) {
        var functions = new RegexFunctions();
        functions.registerOperators(table);
        functions.registerSubstrings(table);
        overloads(table, "regexp_like").forEach(slot -> slot.general(functions::like));
        overloads(table, "regexp_count").forEach(slot -> slot.general(functions::count));
        overloads(table, "regexp_instr").forEach(slot -> slot.general(functions::instr));
        overloads(table, "regexp_substr").forEach(slot -> slot.general(functions::substr));
        overloads(table, "regexp_replace").forEach(slot -> slot.general(functions::replace));
        overloads(table, "regexp_match").forEach(slot -> slot.general(functions::match));
        overloads(table, "regexp_matches").forEach(slot -> slot.setReturning(functions::matches));
        overloads(table, "regexp_split_to_array")
                .forEach(slot -> slot.general(
                        call -> TextSplitFunctions.toArray(functions.split(call, "regexp_split_to_array"))));
        overloads(table, "regexp_split_to_table")
                .forEach(slot -> slot.setReturning(
                        call -> functions.split(call, "regexp_split_to_table").iterator()));
    }

    private static Stream<FunctionTableBuilder.Slot> overloads(FunctionTableBuilder table, String name) {
        return table.overloads(name).stream()
                .map(each -> table.function(name, each.parameters().toArray(DataType[]::new))
                        .collated());
    }

    private void registerOperators(FunctionTableBuilder table) {
        for (DataType type : List.of(TEXT, NAME, BPCHAR)) {
            table.operator("~", type, TEXT).collated().general(call -> isFound(call, RegexOptions.DEFAULT));
            table.operator("!~", type, TEXT).collated().general(call -> !isFound(call, RegexOptions.DEFAULT));
            table.operator("~*", type, TEXT).collated().general(call -> isFound(call, RegexOptions.IGNORE_CASE));
            table.operator("!~*", type, TEXT).collated().general(call -> !isFound(call, RegexOptions.IGNORE_CASE));
        }
    }

    private void registerSubstrings(FunctionTableBuilder table) {
        table.function("similar_to_escape", TEXT).unary((String pattern) -> SimilarPattern.toRegex(pattern, "\\"));
        table.function("similar_to_escape", TEXT, TEXT).binary(SimilarPattern::toRegex);
        table.function("similar_escape", TEXT, TEXT)
                .general(call -> call.isNull(0)
                        ? null
                        : SimilarPattern.toRegex(call.text(0), call.isNull(1) ? "\\" : call.text(1)));
        table.function("substring", TEXT, TEXT).collated().general(call -> substring(call, call.text(1)));
        table.function("substring", TEXT, TEXT, TEXT)
                .collated()
                .general(call -> substring(call, SimilarPattern.toRegex(call.text(1), call.text(2))));
    }

    private SqlRegex compiled(FunctionArguments call, String pattern, RegexOptions options) {
        return cache.get(
                pattern, options, SqlRegex.dependsOnLocale(pattern, call.text(0)) ? call.locale() : SqlLocale.C);
    }

    private boolean isFound(FunctionArguments call, RegexOptions options) {
        return compiled(call, call.text(1), options).isFoundIn(call.text(0), call.context());
    }

    private SqlRegexMatcher matcher(FunctionArguments call, RegexOptions options) {
        return compiled(call, call.text(1), options).matcher(call.text(0), call.context());
    }

    private @Nullable String substring(FunctionArguments call, String pattern) {
        SqlRegexMatcher matcher = compiled(call, pattern, RegexOptions.DEFAULT).matcher(call.text(0), call.context());
        return matcher.find(0) ? matcher.group(Math.min(matcher.groupCount(), 1)) : null;
    }

    private boolean like(FunctionArguments call) {
        return isFound(call, RegexFlags.of(call, 2).withoutGlobal("regexp_like"));
    }

    private int count(FunctionArguments call) {
        int from = startIndex(call, 2);
        SqlRegexMatcher matcher = matcher(call, RegexFlags.of(call, 3).withoutGlobal("regexp_count"));
        int count = 0;
        for (boolean isFound = matcher.find(from); isFound; isFound = matcher.findNext()) {
            count++;
        }
        return count;
    }

    private int instr(FunctionArguments call) {
        int from = startIndex(call, 2);
        int occurrence = parameter(call, 3, "n", 1);
        int endOption = parameter(call, 4, "endoption", 0);
        if (endOption > 1) {
            throw invalidParameter("endoption", endOption);
        }
        int wanted = parameter(call, 6, "subexpr", 0);
        SqlRegexMatcher matcher = matcher(call, RegexFlags.of(call, 5).withoutGlobal("regexp_instr"));
        int group = findGroup(matcher, from, occurrence, wanted);
        return group < 0
                ? 0
                : call.text(0).codePointCount(0, endOption == 0 ? matcher.start(group) : matcher.end(group)) + 1;
    }

    private @Nullable String substr(FunctionArguments call) {
        int from = startIndex(call, 2);
        int occurrence = parameter(call, 3, "n", 1);
        int wanted = parameter(call, 5, "subexpr", 0);
        SqlRegexMatcher matcher = matcher(call, RegexFlags.of(call, 4).withoutGlobal("regexp_substr"));
        int group = findGroup(matcher, from, occurrence, wanted);
        return group < 0 ? null : matcher.group(group);
    }

    /** Returns the group if it has matched in an occurrence, or else -1. Without groups, 1 means the whole match. */
    private static int findGroup(SqlRegexMatcher matcher, int from, int occurrence, int wanted) {
        int group = wanted == 1 && matcher.groupCount() == 0 ? 0 : wanted;
        return group <= matcher.groupCount() && find(matcher, from, occurrence) && matcher.start(group) >= 0
                ? group
                : -1;
    }

    private static boolean find(SqlRegexMatcher matcher, int from, int occurrence) {
        boolean isFound = matcher.find(from);
        for (int i = 1; isFound && i < occurrence; i++) {
            isFound = matcher.findNext();
        }
        return isFound;
    }

    private String replace(FunctionArguments call) {
        boolean hasStart = call.size() > 3 && call.value(3) instanceof Integer;
        int from = hasStart ? startIndex(call, 3) : 0;
        RegexFlags flags = RegexFlags.of(call, hasStart ? 5 : 3);
        int occurrence = call.size() > 4 ? parameter(call, 4, "n", 0) : flags.isGlobal() ? 0 : 1;
        SqlRegexMatcher matcher = matcher(call, flags.options());
        String text = call.text(0);
        var result = new StringBuilder();
        int copied = 0;
        for (boolean isFound = find(matcher, from, occurrence);
                isFound;
                isFound = occurrence == 0 && matcher.findNext()) {
            TextLimit.append(result, text, copied, matcher.start(0));
            appendReplacement(result, call, matcher);
            copied = matcher.end(0);
        }
        TextLimit.append(result, text, copied, text.length());
        return result.toString();
    }

    /** Expands {@code \1} to {@code \9}, {@code \&} and {@code \\}. Any other backslash stands for itself. */
    private static void appendReplacement(StringBuilder result, FunctionArguments call, SqlRegexMatcher matcher) {
        String template = call.text(2);
        int copied = 0;
        for (int at = template.indexOf('\\');
                at >= 0 && at + 1 < template.length();
                at = template.indexOf('\\', at + 2)) {
            call.context().checkCancelled();
            char next = template.charAt(at + 1);
            int group = "&123456789".indexOf(next);
            if (group >= 0 || next == '\\') {
                TextLimit.append(result, template, copied, next == '\\' ? at + 1 : at);
                copied = at + 2;
            }
            if (group >= 0 && group <= matcher.groupCount() && matcher.start(group) >= 0) {
                TextLimit.append(result, call.text(0), matcher.start(group), matcher.end(group));
            }
        }
        TextLimit.append(result, template, copied, template.length());
    }

    private @Nullable ArrayValue match(FunctionArguments call) {
        SqlRegexMatcher matcher = matcher(call, RegexFlags.of(call, 2).withoutGlobal("regexp_match"));
        return matcher.find(0) ? groups(matcher) : null;
    }

    private Iterator<ArrayValue> matches(FunctionArguments call) {
        RegexFlags flags = RegexFlags.of(call, 2);
        SqlRegexMatcher matcher = matcher(call, flags.options());
        return Stream.iterate(matcher.find(0), isFound -> isFound, _ -> flags.isGlobal() && matcher.findNext())
                .map(_ -> groups(matcher))
                .iterator();
    }

    /** Returns the groups of a match, or the whole match if the pattern has none. */
    private static ArrayValue groups(SqlRegexMatcher matcher) {
        var groups = new ArrayList<@Nullable String>();
        long length = 0;
        for (int group = Math.min(matcher.groupCount(), 1); group <= matcher.groupCount(); group++) {
            length += matcher.end(group) - matcher.start(group);
            TextLimit.check(length);
            groups.add(matcher.group(group));
        }
        return ArrayValue.of(groups);
    }

    private Stream<String> split(FunctionArguments call, String function) {
        SqlRegexMatcher matcher = matcher(call, RegexFlags.of(call, 2).withoutGlobal(function));
        return StreamSupport.stream(new RegexSplitter(call.text(0), matcher), /* parallel= */ false);
    }

    /** Converts the parameter {@code start} to an index, which is beyond the text if the position is. */
    private static int startIndex(FunctionArguments call, int index) {
        String text = call.text(0);
        int skipped = parameter(call, index, "start", 1) - 1;
        return skipped > CodePoints.length(text) ? text.length() + 1 : CodePoints.advance(text, 0, skipped);
    }

    /** Returns an optional integer parameter, whose default is its minimum. */
    private static int parameter(FunctionArguments call, int index, String name, int min) {
        int value = index < call.size() ? call.int4(index) : min;
        if (value < min) {
            throw invalidParameter(name, value);
        }
        return value;
    }

    private static SqlException invalidParameter(String name, int value) {
        return new SqlException(
                SqlState.INVALID_PARAMETER_VALUE, "invalid value for parameter \"" + name + "\": " + value);
    }
}
