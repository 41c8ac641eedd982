package io.headgate.ratelimit.usage;

import io.headgate.base.ErrorText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** The logs and checkpoints of all periods in a {@link UsageStorage}. Has no state of its own; blocks. */
final class UsageLog {
    /** Bounds the repetitions of a conditional write that other processes keep getting ahead of. */
    static final int MAX_CONFLICTS = 20;

    static final String SECRET = "secret";

    private static final String HEADS = "head/";
    private static final int PART_BYTES = 512 << 10;

    /** Sorts after every character in a name, so {@code prefix + LAST} ends the range of a prefix. */
    static final char LAST = '\u007f';

    private final UsageStorage storage;

    UsageLog(UsageStorage storage) {
        this.storage = storage;
    }

    /** Returns the stored secret, which is {@code proposed} if there was none. */
    UsageSecret agree(UsageSecret proposed) throws IOException {
        for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
            byte[] stored = storage.get(SECRET);
            if (stored != null) {
                return parse(SECRET, stored, UsageSecret::decode);
            }
            if (storage.replace(SECRET, /* expected= */ null, proposed.encode(), Map.of())) {
                return proposed;
            }
        }
        throw contended();
    }

    /** Returns what a ledger lacks that has applied the log up to a position. */
    UsageTail read(UsagePeriod period, long applied) throws IOException {
        UsageHead head = head(period);
        // The log is shorter than what was applied if it has been deleted, or restored from a backup.
        boolean startsOver = applied < head.trimmed() || applied > head.position();
        UsageCheckpoint checkpoint = startsOver ? readCheckpoint(period, head) : null;
        long first = (startsOver ? head.checkpoint() : applied) + 1;
        List<UsageEntry> entries = new ArrayList<>();
        if (first <= head.position()) {
            for (Map.Entry<String, byte[]> entry : storage.range(
                            entry(period, first), entry(period, head.position() + 1))
                    .entrySet()) {
                entries.add(parse(entry.getKey(), entry.getValue(), UsageCodec::entry));
            }
        }
        if (first + entries.size() != head.position() + 1) {
            throw incomplete(period);
        }
        return new UsageTail(head, checkpoint, entries);
    }

    /** Returns the newest checkpoint and the entries after it. */
    UsageTail readAll(UsagePeriod period) throws IOException {
        return read(period, /* applied= */ -1);
    }

    /** Returns whether the log has an entry at a position, and it is not the expected one. */
    boolean differs(UsagePeriod period, long position, UsageEntry expected) throws IOException {
        String name = entry(period, position);
        byte[] stored = storage.get(name);
        return stored != null && !parse(name, stored, UsageCodec::entry).equals(expected);
    }

    private UsageCheckpoint readCheckpoint(UsagePeriod period, UsageHead head) throws IOException {
        if (head.checkpoint() == 0) {
            return UsageCheckpoint.EMPTY;
        }
        String parts = checkpoint(period, head.checkpoint());
        var whole = new ByteArrayOutputStream();
        storage.range(parts, parts + digits(head.checkpointBytes())).values().forEach(whole::writeBytes);
        if (whole.size() != head.checkpointBytes()) {
            throw incomplete(period);
        }
        return parse(parts, whole.toByteArray(), UsageCodec::checkpoint);
    }

    /** Appends an entry and writes {@code others} if the log still has this head, and returns whether it had. */
    boolean append(UsagePeriod period, UsageHead head, UsageEntry entry, Map<String, byte[]> others)
            throws IOException {
        Map<String, byte[]> values = new LinkedHashMap<>(others);
        values.put(entry(period, head.position() + 1), UsageCodec.encode(entry));
        return replace(period, head, head.next(), values);
    }

    UsageInbox inbox(UsagePeriod period) {
        return new UsageInbox(storage, this, period);
    }

    /**
     * Stores a checkpoint, unless there is a newer one, and deletes what it makes unnecessary. Only the writer of the
     * entry at its position may call this, so that no two processes write the same parts.
     */
    void write(UsagePeriod period, UsageCheckpoint checkpoint) throws IOException {
        byte[] whole = UsageCodec.encode(checkpoint);
        for (int from = 0; from < whole.length; from += PART_BYTES) {
            storage.put(
                    checkpoint(period, checkpoint.position()) + digits(from),
                    Arrays.copyOfRange(whole, from, Math.min(whole.length, from + PART_BYTES)));
        }
        for (int conflicts = 0; conflicts < MAX_CONFLICTS; conflicts++) {
            UsageHead head = head(period);
            if (head.checkpoint() >= checkpoint.position() || head.position() < checkpoint.position()) {
                return;
            }
            UsageHead next = head.withCheckpoint(checkpoint.position(), whole.length);
            if (replace(period, head, next, Map.of())) {
                storage.delete(entry(period, 0), entry(period, next.trimmed() + 1));
                storage.delete(checkpoint(period, 0), checkpoint(period, next.checkpoint()));
                return;
            }
        }
        throw contended();
    }

    /** Returns the position of the last entry of every period that has a log. Skips unparsable heads. */
    Map<UsagePeriod, Long> positions(Consumer<String> problems) throws IOException {
        Map<UsagePeriod, Long> positions = new LinkedHashMap<>();
        for (Map.Entry<String, byte[]> head : storage.range(HEADS, HEADS + LAST).entrySet()) {
            try {
                positions.put(
                        UsagePeriod.parse(head.getKey().substring(HEADS.length())),
                        UsageCodec.head(head.getValue()).position());
            } catch (IOException e) {
                problems.accept(unparsable(head.getKey(), e));
            }
        }
        return positions;
    }

    /** Deletes the log of a period that has ended. Its head goes last, so that a later call can finish the work. */
    void deleteEnded(UsagePeriod period) throws IOException {
        deleteData(period);
        deleteHead(period);
    }

    /** Deletes the log of a period that is still to come. Its head goes first, so that the log stays usable. */
    void deleteUpcoming(UsagePeriod period) throws IOException {
        deleteHead(period);
        deleteData(period);
    }

    private void deleteHead(UsagePeriod period) throws IOException {
        storage.delete(HEADS + period.name(), HEADS + period.name() + '\0');
    }

    private void deleteData(UsagePeriod period) throws IOException {
        storage.delete(data(period), data(period) + LAST);
    }

    private UsageHead head(UsagePeriod period) throws IOException {
        byte[] head = storage.get(HEADS + period.name());
        return head == null ? UsageHead.EMPTY : parse(HEADS + period.name(), head, UsageCodec::head);
    }

    @FunctionalInterface
    interface ValueParser<T> {
        T parse(byte[] value) throws IOException;
    }

    /** Parses a stored value, and names it if that fails. */
    <T> T parse(String name, byte[] value, ValueParser<T> parser) throws IOException {
        try {
            return parser.parse(value);
        } catch (IOException e) {
            throw new IOException(unparsable(name, e), e);
        }
    }

    private String unparsable(String name, IOException cause) {
        return "cannot parse " + storage.locate(name) + ": " + ErrorText.of(cause);
    }

    private boolean replace(UsagePeriod period, UsageHead head, UsageHead next, Map<String, byte[]> others)
            throws IOException {
        byte[] expected = head.equals(UsageHead.EMPTY) ? null : UsageCodec.encode(head);
        return storage.replace(HEADS + period.name(), expected, UsageCodec.encode(next), others);
    }

    static String data(UsagePeriod period) {
        return "data/" + period.name() + "/";
    }

    private static String entry(UsagePeriod period, long position) {
        return data(period) + "entry/" + digits(position);
    }

    private static String checkpoint(UsagePeriod period, long position) {
        return data(period) + "checkpoint/" + digits(position) + "/";
    }

    private static String digits(long number) {
        return String.format(Locale.ROOT, "%012d", number);
    }

    static IOException contended() {
        return new IOException("other nodes wrote first " + MAX_CONFLICTS + " times in a row");
    }

    /** Usually a newer checkpoint has replaced what was being read, and the next attempt succeeds. */
    private static IOException incomplete(UsagePeriod period) {
        return new IOException("a part of " + data(period) + " is missing");
    }
}
