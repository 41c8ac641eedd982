package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.function.FunctionTableBuilder;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The functions on code points, Unicode escapes and normal forms. */
final class UnicodeFunctions {
    /**
     * A run without the characters that Unicode 15 and 16 added and that take part in normalization. PostgreSQL 15 has
     * the tables of Unicode 14, so it leaves them alone and moves nothing across them.
     */
    private static final Pattern KNOWN_RUN = Pattern.compile("[^\\x{897}\\x{105C0}-\\x{105FF}\\x{10D40}-\\x{10D8F}"
            + "\\x{10EFC}-\\x{10EFF}\\x{11380}-\\x{113FF}\\x{11F00}-\\x{11F5F}\\x{16100}-\\x{1613F}"
            + "\\x{16D40}-\\x{16D7F}\\x{1CC00}-\\x{1CEBF}\\x{1E030}-\\x{1E08F}\\x{1E4D0}-\\x{1E4FF}"
            + "\\x{1E5D0}-\\x{1E5FF}]++");

    private UnicodeFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("ascii", TEXT).unary((String text) -> text.isEmpty() ? 0 : text.codePointAt(0));
        table.function("chr", INT4).unary(UnicodeFunctions::chr);
        table.function("unistr", TEXT).unary(UnicodeFunctions::unistr);
        table.function("normalize", TEXT, TEXT).general(UnicodeFunctions::normalize);
        table.function("is_normalized", TEXT, TEXT)
                .general(call -> normalize(call).equals(call.text(0)));
    }

    private static String chr(int codePoint) {
        if (codePoint < 0) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "character number must be positive");
        }
        if (codePoint == 0) {
            throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "null character not permitted");
        }
        if (!Character.isValidCodePoint(codePoint) || Character.getType(codePoint) == Character.SURROGATE) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED, "requested character not valid for encoding: " + codePoint);
        }
        return Character.toString(codePoint);
    }

    private static String unistr(String text) {
        var result = new StringBuilder();
        int index = 0;
        while (index < text.length()) {
            if (text.charAt(index) == '\\' && !text.startsWith("\\\\", index)) {
                index = appendEscape(text, index + 1, result);
            } else {
                appendPaired(result, text.codePointAt(index));
                index += text.charAt(index) == '\\' ? 2 : Character.charCount(text.codePointAt(index));
            }
        }
        if (endsInHalfPair(result)) {
            throw invalidPair();
        }
        return result.toString();
    }

    /** Appends the character of the escape that continues at an index, and returns the index after it. */
    private static int appendEscape(String text, int index, StringBuilder result) {
        char marker = index < text.length() ? text.charAt(index) : ' ';
        int start = marker == 'u' || marker == 'U' || marker == '+' ? index + 1 : index;
        int end = start + (marker == 'U' ? 8 : marker == '+' ? 6 : 4);
        if (end > text.length() || !text.substring(start, end).chars().allMatch(HexFormat::isHexDigit)) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "invalid Unicode escape");
        }
        int codePoint = HexFormat.fromHexDigits(text, start, end);
        if (codePoint == 0 || !Character.isValidCodePoint(codePoint)) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "invalid Unicode code point: " + text.substring(start, end));
        }
        appendPaired(result, codePoint);
        return end;
    }

    private static void appendPaired(StringBuilder result, int codePoint) {
        boolean isLow = codePoint >= Character.MIN_LOW_SURROGATE && codePoint <= Character.MAX_LOW_SURROGATE;
        if (isLow != endsInHalfPair(result)) {
            throw invalidPair();
        }
        result.appendCodePoint(codePoint);
    }

    private static boolean endsInHalfPair(StringBuilder text) {
        return !text.isEmpty() && Character.isHighSurrogate(text.charAt(text.length() - 1));
    }

    private static SqlException invalidPair() {
        return new SqlException(SqlState.SYNTAX_ERROR, "invalid Unicode surrogate pair");
    }

    private static String normalize(FunctionArguments call) {
        String text = call.text(0);
        Normalizer.Form form = Arrays.stream(Normalizer.Form.values())
                .filter(each -> each.name().equalsIgnoreCase(call.text(1)))
                .findFirst()
                .orElseThrow(() -> new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE, "invalid normalization form: " + call.text(1)));
        if (text.length() > SqlLimits.MAX_COMBINING_MARKS) {
            checkCost(text, form, call.context());
        }
        return KNOWN_RUN
                .matcher(text)
                .replaceAll(run -> Matcher.quoteReplacement(Normalizer.normalize(run.group(), form)));
    }

    /** Checks the limits on the length of the result and on runs of combining marks. */
    private static void checkCost(String text, Normalizer.Form form, FunctionContext context) {
        long length = 0;
        int marks = 0;
        for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
            context.checkCancelled();
            int character = text.codePointAt(i);
            String normal = character < 128 ? " " : Normalizer.normalize(Character.toString(character), form);
            length += normal.length();
            TextLimit.check(length);
            int type = Character.getType(normal.codePointAt(0));
            marks = type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK ? marks + 1 : 0;
            if (marks > SqlLimits.MAX_COMBINING_MARKS) {
                throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "too many consecutive combining marks");
            }
        }
    }
}
