package io.headgate.sql.function.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.text.CodePoints;
import java.util.List;

/** One call of {@code format}, whose specifiers are {@code %[position$][-][width]type}. */
final class FormatTemplate {
    private static final int ABSENT = -1;

    private final String template;
    private final List<TextArgument> arguments;
    private final FunctionContext context;
    private final StringBuilder result = new StringBuilder();
    private int index;
    private int nextArgument;

    FormatTemplate(String template, List<TextArgument> arguments, FunctionContext context) {
        this.template = template;
        this.arguments = arguments;
        this.context = context;
    }

    String expand() {
        for (int percent = template.indexOf('%'); percent >= 0; percent = template.indexOf('%', index)) {
            context.checkCancelled();
            TextLimit.append(result, template, index, percent);
            index = percent + 1;
            if (accept('%')) {
                result.append('%');
            } else {
                specifier();
            }
        }
        TextLimit.append(result, template, index, template.length());
        return result.toString();
    }

    private void specifier() {
        int position = position();
        // Digits that are no position are the width, which the flag cannot follow.
        boolean isLeftAligned = false;
        while (accept('-')) {
            isLeftAligned = true;
        }
        boolean hasWidthArgument = accept('*');
        int widthPosition = hasWidthArgument ? position() : ABSENT;
        int width = hasWidthArgument ? 0 : Math.max(number(), 0);
        char type = peek();
        if (type != 's' && type != 'I' && type != 'L') {
            throw invalid(
                    "unrecognized format() type specifier \"" + Character.toString(template.codePointAt(index)) + "\"");
        }
        index++;
        if (hasWidthArgument) {
            width = widthOf(argument(widthPosition));
        }
        pad(convert(type, argument(position)), isLeftAligned || width < 0, width);
    }

    private void pad(String text, boolean isLeftAligned, int width) {
        if (width == Integer.MIN_VALUE) {
            throw outOfRange();
        }
        int missing = Math.max(Math.abs(width) - CodePoints.length(text), 0);
        TextLimit.check((long) result.length() + text.length() + missing);
        result.repeat(' ', isLeftAligned ? 0 : missing).append(text).repeat(' ', isLeftAligned ? missing : 0);
    }

    private static String convert(char type, TextArgument argument) {
        if (type == 'I' && argument.isNull()) {
            throw new SqlException(
                    SqlState.NULL_VALUE_NOT_ALLOWED, "null values cannot be formatted as an SQL identifier");
        }
        return switch (type) {
            case 'I' -> Identifiers.quote(argument.output());
            case 'L' -> argument.isNull() ? "NULL" : Identifiers.quoteLiteral(argument.output());
            default -> argument.output();
        };
    }

    private int widthOf(TextArgument argument) {
        return argument.isNull() ? 0 : (Integer) Types.INT4.codec().parse(argument.output(), context);
    }

    private TextArgument argument(int position) {
        if (position != ABSENT) {
            nextArgument = position - 1;
        }
        if (nextArgument >= arguments.size()) {
            throw invalid("too few arguments for format()");
        }
        return arguments.get(nextArgument++);
    }

    /** Reads {@code n$} if it is next. */
    private int position() {
        int start = index;
        int position = number();
        if (position == ABSENT || !accept('$')) {
            index = start;
            return ABSENT;
        }
        if (position == 0) {
            throw invalid("format specifies argument 0, but arguments are numbered from 1");
        }
        return position;
    }

    private int number() {
        long number = ABSENT;
        for (; peek() >= '0' && peek() <= '9'; index++) {
            number = Math.max(number, 0) * 10 + peek() - '0';
            if (number > Integer.MAX_VALUE) {
                throw outOfRange();
            }
        }
        return (int) number;
    }

    private boolean accept(char expected) {
        boolean isNext = peek() == expected;
        index += isNext ? 1 : 0;
        return isNext;
    }

    private char peek() {
        if (index == template.length()) {
            throw invalid("unterminated format() type specifier");
        }
        return template.charAt(index);
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }

    private static SqlException outOfRange() {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "number is out of range");
    }
}
