package io.headgate.store;

import io.headgate.pages.PageFile;
import io.headgate.pages.TreeEntry;
import java.util.Arrays;

/**
 * One record of the store's checkpoint format. In a stream, each is preceded by its size as an unsigned varint. Version
 * 1, in this order:
 *
 * <pre>
 * kind 1  header    version (1)  slot  revision  compacted revision  log time  last fencing token  forgotten through
 *      2  alarm     member  kind (1 byte, as {@link CommandCodec} writes it)
 *     10  auth      key  value                                      users and roles, by key (cluster format 2)
 *      3  lease     id  ttl  fencing token                          by id
 *      4  outcome   id (2 numbers)  revision  time                  oldest first
 *      5  base      key  value  created  modified  version  lease   what the compacted revision left, by key
 *      6  trace     as base                                         what the compacted revision changed, in order
 *      7  change    as base                                         what later revisions changed, in order
 *      8  nothing   a later revision that changed nothing           in its place among the changes
 *     11  extension its size                                        only if it has data (cluster format 2)
 *     12  entry     tree (1 byte)  key  value  stamp  counted       of the extension, by tree and key
 *      9  end       number of records before
 * </pre>
 *
 * Numbers are signed varints, bytes stand after their number. A key's tombstone is a version 0.
 */
sealed interface StateRecord {
    /** Version of the format. */
    int VERSION = 1;

    /** Bytes of one record at most: a command's key and value, and some numbers. */
    int MAX_BYTES = Limits.MAX_COMMAND_BYTES + 256;

    record Header(
            long slot, long revision, long compactedRevision, long logTimeMillis, long lastToken, long forgottenThrough)
            implements StateRecord {}

    record Raised(Alarm alarm) implements StateRecord {}

    /** One of the {@link io.headgate.store.auth.AuthRecords}. */
    record Auth(Bytes key, Bytes value) implements StateRecord {
        /** Omits the value, which may contain a password hash. */
        @Override
        public String toString() {
            return "Auth[" + key + "]";
        }
    }

    record Granted(LeaseTable.Terms terms) implements StateRecord {}

    record Remembered(CommitOutcomeTable.Outcome outcome) implements StateRecord {}

    record Base(KeyValue version) implements StateRecord {}

    record Trace(KeyValue version) implements StateRecord {}

    record Change(KeyValue version) implements StateRecord {}

    record Nothing(long revision) implements StateRecord {}

    /** Precedes the entries of the {@linkplain Keyspace#applyToExtension extension}. */
    record Extension(long bytes) implements StateRecord {}

    record ExtensionEntry(int tree, Bytes key, Bytes value, long stamp, boolean isCounted) implements StateRecord {
        static ExtensionEntry of(int tree, TreeEntry entry) {
            Bytes value = Bytes.wrap(Arrays.copyOfRange(entry.data(), entry.from(), entry.to()));
            return new ExtensionEntry(tree, Bytes.wrap(entry.key()), value, entry.stamp(), entry.isCounted());
        }
    }

    record End(long records) implements StateRecord {}

    /** Puts a record into a sink. */
    static void write(StateRecord record, CodecOutput sink) {
        switch (record) {
            case Header header -> {
                sink.octet(1);
                sink.octet(VERSION);
                sink.signed(header.slot());
                sink.signed(header.revision());
                sink.signed(header.compactedRevision());
                sink.signed(header.logTimeMillis());
                sink.signed(header.lastToken());
                sink.signed(header.forgottenThrough());
            }
            case Raised(var alarm) -> {
                sink.octet(2);
                sink.signed(alarm.member());
                sink.octet(CommandCodec.ALARMS.indexOf(alarm.kind()));
            }
            case Auth(var key, var value) -> {
                sink.octet(10);
                sink.bytes(key);
                sink.bytes(value);
            }
            case Granted(var terms) -> {
                sink.octet(3);
                sink.signed(terms.id());
                sink.signed(terms.ttlSeconds());
                sink.signed(terms.fencingToken());
            }
            case Remembered(var outcome) -> {
                sink.octet(4);
                sink.signed(outcome.id().high());
                sink.signed(outcome.id().low());
                sink.signed(outcome.revision());
                sink.signed(outcome.timeMillis());
            }
            case Base(var version) -> write(5, version, sink);
            case Trace(var version) -> write(6, version, sink);
            case Change(var version) -> write(7, version, sink);
            case Nothing(var revision) -> {
                sink.octet(8);
                sink.signed(revision);
            }
            case Extension(var bytes) -> {
                sink.octet(11);
                sink.signed(bytes);
            }
            case ExtensionEntry entry -> {
                sink.octet(12);
                sink.octet(entry.tree());
                sink.bytes(entry.key());
                sink.bytes(entry.value());
                sink.signed(entry.stamp());
                sink.flag(entry.isCounted());
            }
            case End(var records) -> {
                sink.octet(9);
                sink.signed(records);
            }
        }
    }

    private static void write(int kind, KeyValue version, CodecOutput sink) {
        sink.octet(kind);
        sink.bytes(version.key());
        sink.bytes(version.value());
        sink.signed(version.createRevision());
        sink.signed(version.modRevision());
        sink.signed(version.version());
        sink.signed(version.lease());
    }

    /** Reads a record that fills the rest of a source. */
    static StateRecord read(CodecInput source) {
        StateRecord record = content(source);
        source.end();
        return record;
    }

    private static StateRecord content(CodecInput source) {
        int kind = source.octet();
        return switch (kind) {
            case 1 -> header(source);
            case 2 -> new Raised(new Alarm(source.signed(), source.oneOf(CommandCodec.ALARMS, "alarm")));
            case 3 -> new Granted(new LeaseTable.Terms(source.signed(), source.signed(), source.signed()));
            case 4 ->
                new Remembered(new CommitOutcomeTable.Outcome(
                        new TransactionId(source.signed(), source.signed()), source.signed(), source.signed()));
            case 5 -> new Base(version(source));
            case 6 -> new Trace(version(source));
            case 7 -> new Change(version(source));
            case 8 -> new Nothing(source.signed());
            case 9 -> new End(source.signed());
            case 10 -> new Auth(source.bytes(), source.bytes());
            case 11 -> new Extension(source.signed());
            case 12 -> extensionEntry(source);
            default -> throw source.wrong("record " + kind, "1..12");
        };
    }

    private static ExtensionEntry extensionEntry(CodecInput source) {
        var entry = new ExtensionEntry(source.octet(), source.bytes(), source.bytes(), source.signed(), source.flag());
        if (entry.tree() < StoreTrees.FIRST_EXTENSION || entry.tree() >= PageFile.TREES) {
            throw source.wrong("tree " + entry.tree(), StoreTrees.FIRST_EXTENSION + ".." + (PageFile.TREES - 1));
        }
        if (entry.stamp() < 0 || entry.stamp() == Long.MAX_VALUE) {
            throw source.wrong("stamp " + entry.stamp(), "0.." + (Long.MAX_VALUE - 1));
        }
        return entry;
    }

    private static Header header(CodecInput source) {
        int version = source.octet();
        if (version != VERSION) {
            throw source.wrong("version " + version, "at most " + VERSION);
        }
        return new Header(
                source.signed(), source.signed(), source.signed(), source.signed(), source.signed(), source.signed());
    }

    private static KeyValue version(CodecInput source) {
        return new KeyValue(
                source.bytes(), source.bytes(), source.signed(), source.signed(), source.signed(), source.signed());
    }
}
