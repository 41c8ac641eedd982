package io.headgate.drill.report;

import org.jspecify.annotations.Nullable;

/**
 * The stored metadata of a drill run: its kind, plan, sites, times and outcome. Stored as JSON.
 *
 * @param id the number of the run, from 1
 * @param kind the word of its {@code RunKind}
 * @param plan the name of its plan
 * @param file where the plan was read; names of files are taken from there
 * @param begun in ISO 8601
 * @param by who has begun it
 * @param ended in ISO 8601; null: it goes on, or waits for somebody to go on with it
 * @param ending {@code done} or {@code put back}; of a rehearsal {@code passed} or {@code failed}; null with
 *     {@code ended}
 * @param why it has ended so; empty if there is nothing to say
 * @param forced whether it was begun with {@code --force}; null in records of earlier releases
 * @param drainsFirst whether a disaster run begins by draining the lost site; null in records of release 0.3.0 and
 *     earlier, whose journals have no such step
 * @param scalesFirst whether the run scales its target's pools; null in records of earlier releases
 */
public record RunRecord(
        long id,
        String kind,
        String plan,
        String file,
        String from,
        String to,
        String begun,
        String by,
        @Nullable String ended,
        @Nullable String ending,
        String why,
        @Nullable Boolean forced,
        @Nullable Boolean drainsFirst,
        @Nullable Boolean scalesFirst) {
    /** A run that was not forced. */
    public RunRecord(
            long id,
            String kind,
            String plan,
            String file,
            String from,
            String to,
            String begun,
            String by,
            @Nullable String ended,
            @Nullable String ending,
            String why) {
        this(
                id,
                kind,
                plan,
                file,
                from,
                to,
                begun,
                by,
                ended,
                ending,
                why,
                /* forced= */ false,
                /* drainsFirst= */ true,
                /* scalesFirst= */ false);
    }

    /** The same, ended. */
    public RunRecord ended(String when, String how, String reason) {
        return new RunRecord(
                id, kind, plan, file, from, to, begun, by, when, how, reason, forced, drainsFirst, scalesFirst);
    }
}
