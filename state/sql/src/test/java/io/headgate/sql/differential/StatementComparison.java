package io.headgate.sql.differential;

import io.headgate.sql.differential.StatementOutcome.Failure;
import io.headgate.sql.differential.StatementOutcome.Success;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The outcomes of one statement on both servers. */
record StatementComparison(ScriptStep step, Agreement agreement, StatementOutcome postgres, StatementOutcome headgate) {
    private static final int SHOWN_ROWS = 4;
    private static final int SHOWN_CHARACTERS = 600;

    enum Agreement {
        SAME,
        /** Headgate returned {@code 0A000}, and PostgreSQL did not. */
        UNSUPPORTED,
        /** PostgreSQL exceeded the time limit, so there is nothing to compare with. */
        UNDECIDED,
        DIFFERENT
    }

    /** Returns the statement, and the parts of the two outcomes that differ. */
    @Override
    public String toString() {
        return step.sql().replaceAll("\\s*\\n\\s*", " ")
                + "\n  postgres: " + shorten(describe(postgres, headgate))
                + "\n  headgate: " + shorten(describe(headgate, postgres));
    }

    private static String describe(StatementOutcome outcome, StatementOutcome other) {
        return switch (outcome) {
            case Failure failure -> failure.toString();
            case Success success ->
                other instanceof Success peer ? contrast(success, peer) : success.tag() + " " + show(success.rows());
        };
    }

    private static String contrast(Success result, Success other) {
        if (!result.columns().equals(other.columns())) {
            return "columns " + result.columns();
        }
        if (result.rows().size() == 1
                && other.rows().size() == 1
                && result.columns().size() > 1) {
            return IntStream.range(0, result.columns().size())
                    .filter(i -> !Objects.equals(
                            result.rows().getFirst().get(i),
                            other.rows().getFirst().get(i)))
                    .mapToObj(i -> "column " + (i + 1) + ": "
                            + result.rows().getFirst().get(i))
                    .collect(Collectors.joining("; ", result.tag() + " ", ""));
        }
        var surplus = new ArrayList<>(result.rows());
        other.rows().forEach(surplus::remove);
        boolean isOnlyOrder =
                surplus.isEmpty() && result.rows().size() == other.rows().size();
        return result.tag() + (isOnlyOrder ? " in the order " + show(result.rows()) : " with " + show(surplus));
    }

    private static String show(List<List<@Nullable String>> rows) {
        return rows.stream().limit(SHOWN_ROWS).map(List::toString).collect(Collectors.joining(" "))
                + (rows.size() > SHOWN_ROWS ? " and " + (rows.size() - SHOWN_ROWS) + " more" : "");
    }

    private static String shorten(String text) {
        return text.length() > SHOWN_CHARACTERS ? text.substring(0, SHOWN_CHARACTERS) + "..." : text;
    }
}
