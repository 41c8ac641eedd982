package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.BPCHAR;
import static io.headgate.sql.type.Types.CHAR;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.NAME;
import static io.headgate.sql.type.Types.OID;
import static io.headgate.sql.type.Types.TEXT;
import static io.headgate.sql.type.Types.VARCHAR;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.ComparisonOperator;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.text.CodePoints;
import io.headgate.sql.value.text.TextCodecs;
import io.headgate.sql.value.text.Utf8Text;
import java.util.List;

/** The casts, comparisons and lengths of the character types. */
final class CharacterTypeFunctions {
    private CharacterTypeFunctions() {}

    static void register(FunctionTableBuilder table) {
        registerCasts(table);
        registerComparisons(table);
        for (String name : List.of("length", "char_length", "character_length")) {
            table.function(name, TEXT).unary(CodePoints::length);
            table.function(name, BPCHAR).unary((String text) -> CodePoints.length(CodePoints.withoutPadding(text)));
        }
        table.function("textlen", TEXT).unary(CodePoints::length);
        table.function("octet_length", TEXT).unary(Utf8Text::length);
        table.function("octet_length", BPCHAR).unary(Utf8Text::length);
        table.function("bit_length", TEXT).unary((String text) -> Utf8Text.length(text) * Byte.SIZE);
    }

    private static void registerCasts(FunctionTableBuilder table) {
        table.cast(BPCHAR, TEXT).unary(CodePoints::withoutPadding);
        for (DataType type : List.of(TEXT, VARCHAR, BPCHAR)) {
            table.cast(NAME, type).unary((String name) -> name);
        }
        table.cast(TEXT, NAME).unary(CharacterTypeFunctions::toName);
        table.cast(VARCHAR, NAME).unary(CharacterTypeFunctions::toName);
        table.cast(BPCHAR, NAME).unary((String text) -> CodePoints.withoutPadding(toName(text)));
        table.cast(TEXT, CHAR).general(call -> TextCodecs.CHAR.parse(call.text(0), call.context()));
        table.cast(CHAR, TEXT).general(call -> TextCodecs.CHAR.format(call.text(0), call.context()));
        table.cast(CHAR, BPCHAR).unary(CharacterTypeFunctions::requireAscii);
        table.cast(CHAR, INT4).general(call -> (int) TextCodecs.CHAR.send(call.text(0), call.context())[0]);
        table.cast(INT4, CHAR).unary(CharacterTypeFunctions::toSingleByte);
        table.function("nameconcatoid", NAME, OID).binary((String name, Long oid) -> {
            String suffix = "_" + oid;
            return Utf8Text.truncate(name, SqlLimits.MAX_NAME_BYTES - suffix.length()) + suffix;
        });
    }

    private static void registerComparisons(FunctionTableBuilder table) {
        table.comparisons(NAME, TEXT, (left, right, _) -> CodePoints.compare((String) left, (String) right));
        for (ComparisonOperator operator : ComparisonOperator.values()) {
            if (operator != ComparisonOperator.EQUAL && operator != ComparisonOperator.NOT_EQUAL) {
                for (DataType type : List.of(TEXT, BPCHAR)) {
                    table.operator("~" + operator.symbol() + "~", type, type)
                            .binary((left, right) -> operator.test(type.codec().compare(left, right)));
                }
            }
        }
    }

    private static String toName(String text) {
        return Utf8Text.truncate(text, SqlLimits.MAX_NAME_BYTES);
    }

    /** PostgreSQL copies the byte, even if the result is no valid text. */
    private static String requireAscii(String singleByte) {
        if (singleByte.isEmpty() || singleByte.charAt(0) >= 128) {
            throw SqlException.unsupported("a cast of an empty or non-ASCII \"char\" to character");
        }
        return singleByte;
    }

    private static String toSingleByte(int value) {
        if (value != (byte) value) {
            throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "\"char\" out of range");
        }
        return value == 0 ? "" : Character.toString(value & 0xFF);
    }
}
