package io.headgate.sql.value.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;

/** The codecs of the character types, which differ in how they limit, pad and compare a string. */
enum CharacterCodec implements ValueCodec<String> {
    TEXT,
    VARCHAR {
        @Override
        public OptionalInt encodeModifier(List<Integer> numbers) {
            return lengthModifier("varchar", numbers);
        }

        @Override
        public String applyModifier(String value, int modifier, boolean isExplicit) {
            return limit("character varying", value, modifier, isExplicit);
        }
    },
    BPCHAR {
        @Override
        public int compare(String left, String right) {
            return CodePoints.compare(CodePoints.withoutPadding(left), CodePoints.withoutPadding(right));
        }

        @Override
        public int hash(String value) {
            return CodePoints.withoutPadding(value).hashCode();
        }

        @Override
        public OptionalInt encodeModifier(List<Integer> numbers) {
            return lengthModifier("char", numbers);
        }

        @Override
        public String applyModifier(String value, int modifier, boolean isExplicit) {
            String limited = limit("character", value, modifier, isExplicit);
            int missing = modifier - MODIFIER_OFFSET - CodePoints.length(limited);
            return missing > 0 ? limited + " ".repeat(missing) : limited;
        }
    },
    NAME {
        @Override
        public String parse(String text, ValueContext context) {
            return Utf8Text.truncate(text, SqlLimits.MAX_NAME_BYTES);
        }

        @Override
        public String receive(ByteBuffer in, ValueContext context) {
            if (in.remaining() > SqlLimits.MAX_NAME_BYTES) {
                throw new SqlException(SqlState.NAME_TOO_LONG, "identifier too long");
            }
            return Utf8Text.decode(in);
        }
    },
    VOID {
        @Override
        public String parse(String text, ValueContext context) {
            return "";
        }
    },
    /** The types of the system catalogs whose text Headgate shows but cannot validate. */
    OUTPUT_ONLY {
        @Override
        public String parse(String text, ValueContext context) {
            throw SqlException.unsupported("input of type aclitem or pg_node_tree");
        }

        @Override
        public String receive(ByteBuffer in, ValueContext context) {
            return parse(Utf8Text.decode(in), context);
        }
    };

    /** The difference between a modifier and the declared length. */
    private static final int MODIFIER_OFFSET = 4;

    /** The largest declared length, as in PostgreSQL. */
    private static final int MAX_DECLARED_LENGTH = 10 << 20;

    @Override
    public String parse(String text, ValueContext context) {
        return text;
    }

    @Override
    public String format(String value, ValueContext context) {
        return value;
    }

    @Override
    public String receive(ByteBuffer in, ValueContext context) {
        return Utf8Text.decode(in);
    }

    @Override
    public byte[] send(String value, ValueContext context) {
        return value.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public int compare(String left, String right) {
        return CodePoints.compare(left, right);
    }

    @Override
    public int hash(String value) {
        return value.hashCode();
    }

    @Override
    public long heapBytes(String value) {
        return 40 + (long) value.length() * Character.BYTES;
    }

    @Override
    public String nameWithModifier(String sqlName, int modifier) {
        if (this != VARCHAR && this != BPCHAR) {
            return ValueCodec.super.nameWithModifier(sqlName, modifier);
        }
        return modifier > MODIFIER_OFFSET ? sqlName + "(" + (modifier - MODIFIER_OFFSET) + ")" : sqlName;
    }

    private static OptionalInt lengthModifier(String type, List<Integer> numbers) {
        return OptionalInt.of(declaredLength(type, numbers, MAX_DECLARED_LENGTH) + MODIFIER_OFFSET);
    }

    static int declaredLength(String type, List<Integer> numbers, int max) {
        if (numbers.size() != 1) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid type modifier");
        }
        int length = numbers.getFirst();
        if (length < 1 || length > max) {
            String rule = length < 1 ? "must be at least 1" : "cannot exceed " + max;
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "length for type " + type + " " + rule);
        }
        return length;
    }

    /** Truncates to the declared length. An assignment may cut off only spaces. */
    private static String limit(String type, String value, int modifier, boolean isExplicit) {
        int length = modifier - MODIFIER_OFFSET;
        if (length < 0 || value.length() <= length) {
            return value;
        }
        int end = CodePoints.advance(value, 0, length);
        if (!isExplicit && CodePoints.withoutPadding(value).length() > end) {
            throw new SqlException(
                    SqlState.STRING_DATA_RIGHT_TRUNCATION, "value too long for type " + type + "(" + length + ")");
        }
        return value.substring(0, end);
    }
}
