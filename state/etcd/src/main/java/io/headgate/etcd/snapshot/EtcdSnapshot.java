package io.headgate.etcd.snapshot;

import static io.headgate.store.Limits.MAX_COMMAND_BYTES;
import static io.headgate.store.Limits.MAX_LEASES;
import static io.headgate.store.Limits.MAX_LEASE_TTL_SECONDS;
import static io.headgate.store.Limits.MIN_LEASE_TTL_SECONDS;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.headgate.bbolt.BoltBucket;
import io.headgate.bbolt.BoltEntry;
import io.headgate.bbolt.BoltException;
import io.headgate.bbolt.BoltFile;
import io.headgate.etcd.EtcdProto.AlarmMember;
import io.headgate.etcd.EtcdProto.AlarmType;
import io.headgate.etcd.KvProto;
import io.headgate.store.Bytes;
import io.headgate.store.CodecException;
import io.headgate.store.KeyValue;
import io.headgate.store.Keyspace;
import io.headgate.store.KeyspaceBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;

/**
 * Reads the state of etcd 3.0 or later from a snapshot or from a member's file {@code member/snap/db}.
 *
 * <h2>What etcd keeps, by bucket</h2>
 *
 * <pre>
 * key      revision 8, "_", place in the revision 8, "t" after a delete: a KeyValue, of a delete with the key only
 * lease    id 8: a Lease
 * meta     scheduledCompactRev, finishedCompactRev: a revision as in the bucket key
 * auth     authEnabled: 1 or 0
 * alarm    an AlarmMember: nothing
 * </pre>
 *
 * Numbers are big-endian. Later versions keep more in {@code meta} and {@code cluster}, about their own log and format.
 * That, the members and the users are of no use to another cluster.
 *
 * <p>A compaction is written down before what it supersedes is removed, bit by bit, so that some of it may still be
 * there. From 3.5.16 on, and 3.4.34, a delete in the compacted revision itself stays. Who restored a snapshot with
 * {@code --bump-revision} has a KeyValue of no bytes at the revision that it was raised to.
 */
public final class EtcdSnapshot {
    private static final int REVISION_BYTES = 2 * Long.BYTES + 1;
    private static final int MARK = 't';

    /** Nobody comes that far; what is above is damage, and would leave no revisions for later. */
    private static final long MOST_REVISION = 1L << 60;

    private final BoltFile file;
    private final Progress progress;

    private EtcdSnapshot(BoltFile file, Progress progress) {
        this.file = file;
        this.progress = progress;
    }

    /** What a file held. */
    public sealed interface Contents {
        /**
         * All of it.
         *
         * @param keyspace the store as it was
         * @param hasHash whether the file had one, which fits: it is a snapshot, and not a member's file
         * @param leftOut what else was there, in words
         */
        record Whole(Keyspace keyspace, boolean hasHash, List<String> leftOut) implements Contents {
            public Whole {
                leftOut = List.copyOf(leftOut);
            }
        }

        /** More than was asked for; it would take about so much, see {@link Keyspace#storeBytes}. */
        record TooLarge(long storeBytes) implements Contents {}
    }

    /** Whether a file begins as a snapshot does. */
    public static boolean isOne(Path file) throws IOException {
        return BoltFile.isOne(file);
    }

    /**
     * Reads a file to its end. Takes as much of the heap as the store does.
     *
     * @param mostBytes what the store may take, see {@link Keyspace#storeBytes}
     * @param progress told again and again what part has been done, 0 to 1
     * @throws EtcdSnapshotException if it is not as etcd writes it, or has users
     * @throws IOException if it cannot be read
     */
    public static Contents read(Path path, long mostBytes, DoubleConsumer progress) throws IOException {
        if (!isOne(path)) {
            throw new EtcdSnapshotException(
                    "not an etcd snapshot. Use the output of etcdctl snapshot save, or member/snap/db of a stopped"
                            + " etcd member");
        }
        SnapshotHash hash = SnapshotHash.of(path);
        var steps = new Progress(progress, hash.contentBytes(), /* steps= */ hash.isThere() ? 3 : 2);
        if (hash.isThere()) {
            hash.check(steps::at);
            steps.next();
        }
        try (BoltFile file = BoltFile.open(path, hash.contentBytes(), steps::at)) {
            steps.next();
            return new EtcdSnapshot(file, steps).read(mostBytes, hash.isThere());
        } catch (BoltException e) {
            throw new EtcdSnapshotException(e.offset(), String.valueOf(e.getMessage()));
        } catch (InternalError e) {
            // What the JVM makes of a mapped file that ends earlier than it did, or of a disk that fails.
            throw new IOException("the file changed while it was read, or the disk failed: " + e.getMessage(), e);
        }
    }

    private Contents read(long mostBytes, boolean hasHash) {
        requireNoUsers();
        long compacted = Math.max(compaction("scheduledCompactRev"), compaction("finishedCompactRev"));
        BoltBucket keys = bucket("key");
        long newest = keys.last().map(last -> revision(last, last.key())).orElse(1L);
        long revision = Math.max(Math.max(newest, compacted), 1);
        var builder = new KeyspaceBuilder(new Keyspace(), revision, compacted, leases());
        keys.forEach(entry -> add(entry, builder));
        if (builder.storeBytes() > mostBytes) {
            return new Contents.TooLarge(builder.storeBytes());
        }
        try {
            return new Contents.Whole(builder.build(), hasHash, leftOut());
        } catch (CodecException e) {
            throw new EtcdSnapshotException(String.valueOf(e.getMessage()));
        }
    }

    private BoltBucket bucket(String name) {
        return file.root()
                .bucket(ascii(name))
                .orElseThrow(() -> new EtcdSnapshotException("not an etcd database: it has no bucket " + name));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private void requireNoUsers() {
        file.root()
                .bucket(ascii("auth"))
                .flatMap(auth -> auth.entry(ascii("authEnabled")))
                .filter(entry -> entry.valueBytes() == 1 && entry.value()[0] == 1)
                .ifPresent(entry -> {
                    throw new EtcdSnapshotException(
                            entry.offset(),
                            "authentication is enabled, but Headgate's store has no users or roles, so every client"
                                    + " would get full access. Take the snapshot after etcdctl auth disable, and"
                                    + " restrict access with headgate store serve --client-ca");
                });
    }

    private long compaction(String name) {
        return file.root()
                .bucket(ascii("meta"))
                .flatMap(meta -> meta.entry(ascii(name)))
                .map(entry -> revision(entry, entry.value()))
                .orElse(-1L);
    }

    private SortedMap<Long, Long> leases() {
        var leases = new TreeMap<Long, Long>();
        file.root()
                .bucket(ascii("lease"))
                .ifPresent(all -> all.forEach(entry -> {
                    if (entry.key().length != Long.BYTES) {
                        throw new EtcdSnapshotException(
                                entry.offset(), "a lease with an id of " + entry.key().length + " bytes (expected: 8)");
                    }
                    // A Lease: 1 its id, 2 its time to live, 3 what a leader noted that is left of it.
                    List<Long> ttl = parsed(entry, UnknownFieldSet::parseFrom)
                            .getField(2)
                            .getVarintList();
                    long seconds = ttl.isEmpty() ? 0 : ttl.getLast();
                    leases.put(
                            ByteBuffer.wrap(entry.key()).getLong(),
                            Math.clamp(seconds, MIN_LEASE_TTL_SECONDS, MAX_LEASE_TTL_SECONDS));
                }));
        if (leases.size() > MAX_LEASES) {
            throw new EtcdSnapshotException(leases.size() + " leases (expected: at most " + MAX_LEASES + ")");
        }
        return leases;
    }

    private void add(BoltEntry entry, KeyspaceBuilder builder) {
        byte[] place = entry.key();
        long revision = revision(entry, place);
        progress.more(place.length + entry.valueBytes());
        if (entry.valueBytes() == 0) {
            if (revision > Math.max(1, Math.max(compaction("scheduledCompactRev"), compaction("finishedCompactRev")))) {
                builder.emptyRevision(revision);
            }
            return;
        }
        KvProto.KeyValue version = parsed(entry, KvProto.KeyValue::parseFrom);
        Bytes key = Bytes.wrap(version.getKey().toByteArray());
        requireSize(entry, key, version.getValue().size(), revision);
        try {
            if (place.length > REVISION_BYTES && place[REVISION_BYTES] == MARK) {
                builder.delete(key, revision);
            } else {
                builder.put(checked(entry, version, key, revision));
            }
        } catch (CodecException e) {
            throw new EtcdSnapshotException(entry.offset(), String.valueOf(e.getMessage()));
        }
    }

    private static KeyValue checked(BoltEntry entry, KvProto.KeyValue version, Bytes key, long revision) {
        boolean fits = version.getModRevision() == revision
                && version.getCreateRevision() >= 1
                && version.getCreateRevision() <= revision
                && version.getVersion() >= 1;
        if (!fits) {
            throw new EtcdSnapshotException(
                    entry.offset(),
                    shown(key) + ": created at " + version.getCreateRevision() + ", changed at "
                            + version.getModRevision() + ", version " + version.getVersion()
                            + " (expected: a version of revision " + revision + ")");
        }
        return new KeyValue(
                key,
                Bytes.wrap(version.getValue().toByteArray()),
                version.getCreateRevision(),
                revision,
                version.getVersion(),
                version.getLease());
    }

    /** etcd has no limit of its own once it has taken a request: {@code --max-request-bytes} may have been anything. */
    private static void requireSize(BoltEntry entry, Bytes key, long valueBytes, long revision) {
        if (key.isEmpty()) {
            throw new EtcdSnapshotException(entry.offset(), "a version without a key at revision " + revision);
        }
        if (key.size() + valueBytes > MAX_COMMAND_BYTES) {
            throw new EtcdSnapshotException(
                    entry.offset(),
                    shown(key) + " has " + (key.size() + valueBytes) + " bytes at revision " + revision
                            + " (expected: at most " + MAX_COMMAND_BYTES
                            + "; compacted history does not count)");
        }
    }

    private static String shown(Bytes key) {
        String text = key.toString();
        return text.length() <= 100 ? text : text.substring(0, 100) + "...";
    }

    private static long revision(BoltEntry entry, byte[] place) {
        boolean isOne = place.length == REVISION_BYTES || place.length == REVISION_BYTES + 1;
        long revision = isOne ? ByteBuffer.wrap(place).getLong() : -1;
        if (revision < 0 || revision > MOST_REVISION || place[Long.BYTES] != '_') {
            throw new EtcdSnapshotException(
                    entry.offset(), Bytes.wrap(place) + " (expected: a revision, 8 bytes, _ and 8 bytes)");
        }
        return revision;
    }

    private interface Parser<T> {
        T parse(byte[] bytes) throws InvalidProtocolBufferException;
    }

    private static <T> T parsed(BoltEntry entry, Parser<T> parser) {
        try {
            return parser.parse(entry.value());
        } catch (InvalidProtocolBufferException e) {
            throw new EtcdSnapshotException(entry.offset(), "the value is corrupt: " + e.getMessage());
        }
    }

    /** What a person should know of that is not in the store. */
    private List<String> leftOut() {
        var leftOut = new ArrayList<String>();
        if (file.root().bucket(ascii("authUsers")).flatMap(BoltBucket::last).isPresent()) {
            leftOut.add("users and roles are not imported; authentication was disabled");
        }
        file.root()
                .bucket(ascii("alarm"))
                .ifPresent(alarms -> alarms.forEach(entry -> {
                    if (isCorrupt(entry)) {
                        leftOut.add("etcd had raised the alarm CORRUPT: its members had diverged, and this snapshot has"
                                + " the data of one of them");
                    }
                }));
        return leftOut;
    }

    private static boolean isCorrupt(BoltEntry alarm) {
        try {
            return AlarmMember.parseFrom(alarm.key()).getAlarm() == AlarmType.CORRUPT;
        } catch (InvalidProtocolBufferException e) {
            throw new EtcdSnapshotException(alarm.offset(), "an alarm record is corrupt: " + e.getMessage());
        }
    }

    /** Steps that each go through the whole file, as one number. */
    private static final class Progress {
        private final DoubleConsumer told;
        private final double stepBytes;
        private final int steps;
        private int done;
        private long bytes;

        Progress(DoubleConsumer told, long stepBytes, int steps) {
            this.told = told;
            this.stepBytes = Math.max(1, stepBytes);
            this.steps = steps;
        }

        void next() {
            done++;
            bytes = 0;
        }

        void at(long now) {
            bytes = now;
            told.accept((done + Math.min(1, bytes / stepBytes)) / steps);
        }

        void more(long more) {
            at(bytes + more);
        }
    }
}
