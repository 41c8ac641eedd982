package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.INT8;
import static io.headgate.sql.type.Types.NUMERIC;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.value.number.NumericValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The functions that write and read sizes with units, such as {@code 20 MB}. */
final class ByteSizeFunctions {
    /** Each unit is 1024 times the one before it. */
    private static final List<String> UNITS = List.of("bytes", "kB", "MB", "GB", "TB", "PB");

    private static final int UNIT_BITS = 10;

    /** The number from which the next unit is used. */
    private static final BigInteger THRESHOLD = BigInteger.valueOf(10 << UNIT_BITS);

    private static final Pattern SIZE =
            Pattern.compile("\\s*+([+-]?+(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?+\\d++)?+)\\s*+([a-zA-Z]*+)\\s*+");

    private ByteSizeFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("pg_size_pretty", INT8).unary((Long size) -> pretty(NumericValue.of(size)));
        table.function("pg_size_pretty", NUMERIC).unary(ByteSizeFunctions::pretty);
        table.function("pg_size_bytes", TEXT).unary(ByteSizeFunctions::parse);
    }

    private static String pretty(NumericValue size) {
        if (!size.isFinite()) {
            return size + " " + UNITS.getLast();
        }
        BigInteger bytes = size.decimal().toBigInteger().abs();
        if (bytes.compareTo(THRESHOLD) < 0) {
            return size + " " + UNITS.getFirst();
        }
        for (int unit = 1; ; unit++) {
            BigInteger rounded =
                    bytes.shiftRight(unit * UNIT_BITS - 1).add(BigInteger.ONE).shiftRight(1);
            if (rounded.compareTo(THRESHOLD) < 0 || unit == UNITS.size() - 1) {
                return (size.signum() < 0 ? "-" : "") + rounded + " " + UNITS.get(unit);
            }
        }
    }

    private static long parse(String text) {
        Matcher size = SIZE.matcher(text);
        if (size.matches()) {
            BigDecimal number = NumericValue.parse(size.group(1)).decimal();
            for (int unit = 0; unit < UNITS.size(); unit++) {
                if (size.group(2).isEmpty() || size.group(2).equalsIgnoreCase(UNITS.get(unit))) {
                    return NumericValue.of(number.multiply(BigDecimal.valueOf(1L << (unit * UNIT_BITS))))
                            .toInt8();
                }
            }
        }
        throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid size: \"" + text + "\"")
                .withHint("Expected: a number, and optionally one of the units " + String.join(", ", UNITS) + ".");
    }
}
