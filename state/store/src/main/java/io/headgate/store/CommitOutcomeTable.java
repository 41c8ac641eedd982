package io.headgate.store;

import io.headgate.pages.EntryCursor;
import io.headgate.pages.PageReader;
import io.headgate.pages.TreeEntry;
import io.headgate.pages.TreeScan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records which transactions have committed, so that a retried commit is not applied twice. It is cached in memory and
 * stored in {@link StoreTrees#OUTCOMES}. Confined to the applying thread.
 *
 * <p>Expiry depends only on the log: on the number of commits and on the times of their entries. Each commit takes a
 * revision of its own and the newest outcome is always kept, so a transaction that starts now is never too old. Aborts
 * are not recorded: an aborted commit aborts again, because modification revisions only grow.
 */
final class CommitOutcomeTable {
    /** A transaction that has committed at a revision, at a time of the log. */
    record Outcome(TransactionId id, long revision, long timeMillis) {
        static Outcome of(TreeEntry entry) {
            var source = new CodecInput(entry.data(), entry.from(), entry.to());
            var id = new TransactionId(source.signed(), source.signed());
            return new Outcome(id, StoreTrees.numberOf(entry.key()), source.signed());
        }

        TreeEntry toEntry() {
            return TreeEntry.of(StoreTrees.numberKey(revision), CodecOutput.toArray(sink -> {
                sink.signed(id.high());
                sink.signed(id.low());
                sink.signed(timeMillis);
            }));
        }
    }

    private final Map<TransactionId, Outcome> byId = new HashMap<>();
    private final ArrayDeque<Outcome> byAge = new ArrayDeque<>();

    /** Outcomes that were added or have expired since the last {@link #save}. */
    private final List<Outcome> added = new ArrayList<>();

    private final List<Outcome> expired = new ArrayList<>();
    private long forgottenThrough;

    /** @param forgottenThrough as {@link #forgottenThrough} */
    CommitOutcomeTable(long forgottenThrough) {
        this.forgottenThrough = forgottenThrough;
    }

    /** Fills this table from the trees. */
    void load(PageReader pages) {
        EntryCursor cursor = pages.scan(StoreTrees.OUTCOMES, TreeScan.ALL);
        for (TreeEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
            index(Outcome.of(entry));
        }
    }

    @Nullable
    Outcome find(TransactionId id) {
        return byId.get(id);
    }

    /** Returns the highest revision of an expired outcome; 0 for none. */
    long forgottenThrough() {
        return forgottenThrough;
    }

    /** Adds an outcome. This cannot be undone, so it is the last step of its command. */
    void add(Outcome outcome) {
        index(outcome);
        added.add(outcome);
    }

    private void index(Outcome outcome) {
        byId.put(outcome.id(), outcome);
        byAge.add(outcome);
    }

    /** Drops the outcomes that are too old or too many. A command that is restarted may repeat this. */
    void expire(long nowMillis) {
        long oldestMillis = nowMillis - Limits.OUTCOME_LIFE.toMillis();
        while (byAge.size() > Limits.MAX_OUTCOMES
                || (byAge.size() > 1 && byAge.getFirst().timeMillis() < oldestMillis)) {
            Outcome oldest = byAge.removeFirst();
            byId.remove(oldest.id());
            expired.add(oldest);
            forgottenThrough = oldest.revision();
        }
    }

    /** Writes the changes of this table to an edit that is about to be published. */
    void save(StoreEdit edit) {
        for (Outcome outcome : added) {
            edit.pages.put(StoreTrees.OUTCOMES, outcome.toEntry());
        }
        for (Outcome outcome : expired) {
            edit.pages.delete(StoreTrees.OUTCOMES, StoreTrees.numberKey(outcome.revision()));
        }
        added.clear();
        expired.clear();
        edit.summary.forgottenThrough = forgottenThrough;
    }
}
