package io.headgate.sql.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Statements of several sessions, in the order in which they are sent. The sessions {@code a}, {@code b} and {@code c}
 * start in a transaction block, and {@code x} and {@code y} outside one.
 *
 * @param level the default isolation level of all sessions
 * @param setup the statements that create the tables
 */
record Schedule(String name, String level, List<String> setup, List<Step> steps) {
    static final String SESSIONS = "abcxy";

    private static final String IN_BLOCK = "abc";
    private static final Pattern TABLE = Pattern.compile("CREATE TABLE (\\w+)");

    /** @param isAwaited whether a timeout ends some wait, so that the next step is sent only after that */
    record Step(char session, String sql, boolean isAwaited) {
        Step(char session, String sql) {
            this(session, sql, /* isAwaited= */ false);
        }

        @Override
        public String toString() {
            return session + (isAwaited ? "! " : ": ") + sql;
        }
    }

    static boolean startsInBlock(char session) {
        return IN_BLOCK.indexOf(session) >= 0;
    }

    List<Character> sessions() {
        return steps.stream().map(Step::session).distinct().sorted().toList();
    }

    /** Returns the steps, followed by a commit of each session. */
    List<Step> stepsAndCommits() {
        var all = new ArrayList<>(steps);
        sessions().forEach(session -> all.add(new Step(session, "COMMIT")));
        return all;
    }

    List<String> tables() {
        return setup.stream()
                .flatMap(sql -> TABLE.matcher(sql).results())
                .map(match -> match.group(1))
                .toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
