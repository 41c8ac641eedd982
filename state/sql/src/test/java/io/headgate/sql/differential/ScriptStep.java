package io.headgate.sql.differential;

import java.util.regex.Pattern;

/**
 * One statement of a script.
 *
 * @param copyData the input of {@code COPY FROM STDIN}
 * @param isMarkedUnsupported whether the comment {@code -- unsupported} precedes it, or follows on its last line
 */
record ScriptStep(String sql, int line, String copyData, boolean isMarkedUnsupported) {
    ScriptStep(String sql) {
        this(sql, 0, "", /* isMarkedUnsupported= */ false);
    }

    /** Returns whether the statement starts with one of the alternatives of a regular expression. */
    boolean startsWith(String keywords) {
        return Pattern.compile("(?i)(?:" + keywords + ")\\b").matcher(sql).lookingAt();
    }
}
