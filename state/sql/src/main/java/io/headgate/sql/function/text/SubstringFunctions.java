package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.text.CodePoints;
import java.util.BitSet;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;

/** The functions that locate, extract or replace a part of a string by position, and those that trim it. */
final class SubstringFunctions {
    private SubstringFunctions() {}

    static void register(FunctionTableBuilder table) {
        for (StringKind kind : StringKind.values()) {
            DataType type = kind.type();
            registerPositional(table, type, kind);
            table.function("substr", type, INT4).general(call -> substring(call, kind));
            table.function("substr", type, INT4, INT4).general(call -> substring(call, kind));
            table.function("position", type, type).general(call -> position(kind.read(call, 0), kind.read(call, 1)));
        }
        table.function("strpos", TEXT, TEXT).binary(SubstringFunctions::position);
        table.function("starts_with", TEXT, TEXT).binary((String text, String prefix) -> text.startsWith(prefix));
        table.function("left", TEXT, INT4).binary(SubstringFunctions::left);
        table.function("right", TEXT, INT4).binary(SubstringFunctions::right);
        registerTrim(table, "ltrim", SubstringFunctions::trimStart);
        registerTrim(table, "rtrim", SubstringFunctions::trimEnd);
        registerTrim(table, "btrim", (text, isTrimmed) -> trimEnd(trimStart(text, isTrimmed), isTrimmed));
    }

    static void registerPositional(FunctionTableBuilder table, DataType type, StringKind kind) {
        table.function("substring", type, INT4).general(call -> substring(call, kind));
        table.function("substring", type, INT4, INT4).general(call -> substring(call, kind));
        table.function("overlay", type, type, INT4).general(call -> overlay(call, kind));
        table.function("overlay", type, type, INT4, INT4).general(call -> overlay(call, kind));
    }

    private static void registerTrim(
            FunctionTableBuilder table, String name, BiFunction<String, IntPredicate, String> trim) {
        table.function(name, TEXT).unary((String text) -> trim.apply(text, character -> character == ' '));
        for (StringKind kind : StringKind.values()) {
            table.function(name, kind.type(), kind.type()).general(call -> {
                var trimmed = new BitSet();
                kind.read(call, 1).codePoints().forEach(trimmed::set);
                return kind.value(trim.apply(kind.read(call, 0), trimmed::get));
            });
        }
    }

    private static Object substring(FunctionArguments call, StringKind kind) {
        long first = call.int4(1);
        if (call.size() > 2 && call.int4(2) < 0) {
            throw negativeLength();
        }
        return kind.value(slice(kind.read(call, 0), first, call.size() > 2 ? first + call.int4(2) : Integer.MAX_VALUE));
    }

    /** Returns the characters from position {@code first} up to but excluding {@code end}, counted from 1. */
    private static String slice(String text, long first, long end) {
        long from = Math.max(first, 1);
        int start = CodePoints.advance(text, 0, from - 1);
        return text.substring(start, CodePoints.advance(text, start, Math.max(end - from, 0)));
    }

    private static Object overlay(FunctionArguments call, StringKind kind) {
        String text = kind.read(call, 0);
        String inserted = kind.read(call, 1);
        long first = call.int4(2);
        long end = first + (call.size() > 3 ? call.int4(3) : CodePoints.length(inserted));
        if (first <= 0) {
            throw negativeLength();
        }
        if (end > Integer.MAX_VALUE) {
            throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "integer out of range");
        }
        return kind.value(TextLimit.concat(slice(text, 1, first) + inserted, slice(text, end, Integer.MAX_VALUE)));
    }

    static int position(String text, String part) {
        int index = new TextSearch(part).indexIn(text, 0);
        return index < 0 ? 0 : text.codePointCount(0, index) + 1;
    }

    private static String left(String text, int count) {
        return slice(text, 1, 1L + (count < 0 ? CodePoints.length(text) + count : count));
    }

    /** As in PostgreSQL, negating the smallest integer overflows, so that count keeps the whole text. */
    private static String right(String text, int count) {
        return slice(text, 1L + (count < 0 ? -count : CodePoints.length(text) - count), Long.MAX_VALUE);
    }

    private static String trimStart(String text, IntPredicate isTrimmed) {
        int start = 0;
        while (start < text.length() && isTrimmed.test(text.codePointAt(start))) {
            start += Character.charCount(text.codePointAt(start));
        }
        return text.substring(start);
    }

    private static String trimEnd(String text, IntPredicate isTrimmed) {
        int end = text.length();
        while (end > 0 && isTrimmed.test(text.codePointBefore(end))) {
            end -= Character.charCount(text.codePointBefore(end));
        }
        return text.substring(0, end);
    }

    private static SqlException negativeLength() {
        return new SqlException(SqlState.SUBSTRING_ERROR, "negative substring length not allowed");
    }
}
