package io.headgate.sql.function.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.value.regex.RegexOptions;

/**
 * The {@code flags} argument of a regular expression function.
 *
 * @param isGlobal whether the function applies to all matches instead of the first
 */
record RegexFlags(RegexOptions options, boolean isGlobal) {
    /** Parses the argument at an index, which the call may lack. */
    static RegexFlags of(FunctionArguments call, int index) {
        String letters = index < call.size() ? call.text(index) : "";
        RegexOptions options = RegexOptions.DEFAULT;
        for (int i = 0; i < letters.length(); i++) {
            int letter = letters.codePointAt(i);
            if (letter != 'g') {
                // In PostgreSQL the flag "e" selects basic expressions, unlike the embedded option.
                options = options.with(letter == 'e' ? 'b' : letter)
                        .orElseThrow(() -> new SqlException(
                                SqlState.INVALID_PARAMETER_VALUE,
                                "invalid regular expression option: \"" + Character.toString(letter) + "\""));
            }
        }
        return new RegexFlags(options, letters.indexOf('g') >= 0);
    }

    /** Returns the options for a function that has no use for {@code g}. */
    RegexOptions withoutGlobal(String function) {
        if (isGlobal) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, function + "() does not support the \"global\" option");
        }
        return options;
    }
}
