package io.headgate.fleet.writer;

import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The writer records in the store. Thread-safe; blocks.
 *
 * <p>Below {@code /headgate/datastore/NAME/}, drills keep {@code EPOCH SITE POSITION} in {@code writer}, with a dash
 * for a missing value. The generation has its own key, because fencing agents of release 0.3.0 read that format.
 */
public final class WriterRepository {
    private static final String ROOT = "/headgate/datastore/";

    /** The keys to watch for new records. */
    public static final KeyRange KEYS = KeyRange.prefix(Bytes.of(ROOT));

    private static final String WRITER = "/writer";
    private static final String GENERATION = "/generation";
    private static final String MISSING = "-";
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");
    private static final Pattern ASSIGNMENT = Pattern.compile("(" + NUMBER + ") ([^ ]+) .*", Pattern.DOTALL);

    private final Store store;

    public WriterRepository(Store store) {
        this.store = store;
    }

    /** Returns the records of one store revision, by data store. An invalid one counts as missing. */
    public SortedMap<String, WriterRecord> all() {
        return parse(store.range(KEYS, 0));
    }

    /**
     * Records a writer in a new generation. That is taken from the clock, because nodes may know a generation that a
     * restored store has lost. The epoch stays, because the epochs of later drills derive from this store's revisions.
     */
    public WriterRecord set(String dataStore, String site, Instant now) {
        return store.run(IsolationLevel.SERIALIZABLE, transaction -> {
            WriterRecord before =
                    parse(transaction.range(KEYS)).getOrDefault(dataStore, new WriterRecord(0, 0, /* site= */ null));
            var after = new WriterRecord(Math.max(before.generation() + 1, now.toEpochMilli()), before.epoch(), site);
            if (!site.equals(before.site())) {
                transaction.put(
                        Bytes.of(ROOT + dataStore + WRITER), Bytes.of(after.epoch() + " " + site + " " + MISSING));
            }
            transaction.put(Bytes.of(ROOT + dataStore + GENERATION), Bytes.of(Long.toString(after.generation())));
            return after;
        });
    }

    private static SortedMap<String, WriterRecord> parse(List<KeyValue> entries) {
        Map<String, String> values = new HashMap<>();
        entries.forEach(entry -> values.put(
                entry.key().text().substring(ROOT.length()), entry.value().text()));
        SortedMap<String, WriterRecord> records = new TreeMap<>();
        values.forEach((key, value) -> {
            Matcher assignment = ASSIGNMENT.matcher(value);
            if (key.endsWith(WRITER) && assignment.matches()) {
                String name = key.substring(0, key.length() - WRITER.length());
                String generation = values.getOrDefault(name + GENERATION, "");
                records.put(
                        name,
                        new WriterRecord(
                                NUMBER.matcher(generation).matches() ? Long.parseLong(generation) : 0,
                                Long.parseLong(assignment.group(1)),
                                assignment.group(2).equals(MISSING) ? null : assignment.group(2)));
            }
        });
        return records;
    }
}
