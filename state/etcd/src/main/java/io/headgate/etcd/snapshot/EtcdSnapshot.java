package io.headgate.etcd.snapshot;

import static io.headgate.etcd.snapshot.EtcdBuckets.REVISION_BYTES;
import static io.headgate.etcd.snapshot.EtcdBuckets.ascii;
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
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;

/** Imports the state of etcd 3.0 or later from a snapshot, or from a member's file {@code member/snap/db}. */
public final class EtcdSnapshot {
    /** A higher revision can only be damage, and would leave too few for later writes. */
    private static final long MAX_REVISION = 1L << 60;

    private final BoltFile file;
    private final Progress progress;

    private EtcdSnapshot(BoltFile file, Progress progress) {
        this.file = file;
        this.progress = progress;
    }

    /**
     * The properties of an imported file.
     *
     * @param hasHash whether it is a snapshot, whose hash matched, and not a member's file
     * @param warnings for the operator
     */
    public record Contents(boolean hasHash, List<String> warnings) {
        public Contents {
            warnings = List.copyOf(warnings);
        }
    }

    /** Returns whether a file starts with bbolt's magic number. */
    public static boolean isOne(Path file) throws IOException {
        return BoltFile.isOne(file);
    }

    /**
     * Fills a store from a file, in bounded memory if the store is on a page file.
     *
     * @param target an empty store, which is unusable after a failure
     * @param progress receives the fraction that is done, 0 to 1
     * @throws EtcdSnapshotException if the file is damaged or exceeds the store's limits
     * @throws IOException if it cannot be read, or the target's disk is full
     */
    public static Contents read(Path path, Keyspace target, DoubleConsumer progress) throws IOException {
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
            return new EtcdSnapshot(file, steps).read(target, hash.isThere());
        } catch (BoltException e) {
            throw new EtcdSnapshotException(e.offset(), String.valueOf(e.getMessage()));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (InternalError e) {
            // The JVM throws this when a mapped file shrinks or its disk fails.
            throw new IOException("the file changed while it was read, or the disk failed: " + e.getMessage(), e);
        }
    }

    private Contents read(Keyspace target, boolean hasHash) {
        long compacted =
                Math.max(compaction(EtcdBuckets.SCHEDULED_COMPACTION), compaction(EtcdBuckets.FINISHED_COMPACTION));
        BoltBucket keys = bucket(EtcdBuckets.KEY);
        long newest = keys.last().map(last -> revision(last, last.key())).orElse(1L);
        long oldest = Math.max(compacted, 1);
        var builder = new KeyspaceBuilder(target, Math.max(newest, oldest), compacted, leases());
        builder.auth(EtcdAuthBuckets.read(file.root()));
        keys.forEach(entry -> {
            add(entry, builder, oldest);
            if (builder.hasRunOutOfSpace()) {
                throw new UncheckedIOException(new IOException("No space left on device"));
            }
        });
        try {
            builder.build();
            return new Contents(hasHash, warnings());
        } catch (CodecException e) {
            throw new EtcdSnapshotException(String.valueOf(e.getMessage()));
        }
    }

    private BoltBucket bucket(String name) {
        return file.root()
                .bucket(ascii(name))
                .orElseThrow(() -> new EtcdSnapshotException("not an etcd database: it has no bucket " + name));
    }

    private long compaction(String name) {
        return file.root()
                .bucket(ascii(EtcdBuckets.META))
                .flatMap(meta -> meta.entry(ascii(name)))
                .map(entry -> revision(entry, entry.value()))
                .orElse(-1L);
    }

    private SortedMap<Long, Long> leases() {
        var leases = new TreeMap<Long, Long>();
        file.root()
                .bucket(ascii(EtcdBuckets.LEASE))
                .ifPresent(all -> all.forEach(entry -> {
                    if (entry.key().length != Long.BYTES) {
                        throw new EtcdSnapshotException(
                                entry.offset(), "a lease with an id of " + entry.key().length + " bytes (expected: 8)");
                    }
                    List<Long> ttl = parsed(entry, UnknownFieldSet::parseFrom)
                            .getField(EtcdBuckets.LEASE_TTL_FIELD)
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

    /** @param oldest the oldest readable revision; an empty revision matters only after it */
    private void add(BoltEntry entry, KeyspaceBuilder builder, long oldest) {
        byte[] place = entry.key();
        long revision = revision(entry, place);
        progress.more(place.length + entry.valueBytes());
        try {
            if (entry.valueBytes() == 0) {
                if (revision > oldest) {
                    builder.emptyRevision(revision);
                }
                return;
            }
            KvProto.KeyValue version = parsed(entry, KvProto.KeyValue::parseFrom);
            Bytes key = Bytes.wrap(version.getKey().toByteArray());
            requireSize(entry, key, version.getValue().size(), revision);
            if (place.length > REVISION_BYTES && place[REVISION_BYTES] == EtcdBuckets.TOMBSTONE) {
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

    /** etcd's values can be of any size, because {@code --max-request-bytes} is configurable. */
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
        if (revision < 0 || revision > MAX_REVISION || place[Long.BYTES] != EtcdBuckets.REVISION_SEPARATOR) {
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

    private List<String> warnings() {
        var warnings = new ArrayList<String>();
        file.root()
                .bucket(ascii(EtcdBuckets.ALARM))
                .ifPresent(alarms -> alarms.forEach(entry -> {
                    if (isCorrupt(entry)) {
                        warnings.add(
                                "etcd had raised the alarm CORRUPT: its members had diverged, and this snapshot has"
                                        + " the data of one of them");
                    }
                }));
        return warnings;
    }

    private static boolean isCorrupt(BoltEntry alarm) {
        try {
            return AlarmMember.parseFrom(alarm.key()).getAlarm() == AlarmType.CORRUPT;
        } catch (InvalidProtocolBufferException e) {
            throw new EtcdSnapshotException(alarm.offset(), "an alarm record is corrupt: " + e.getMessage());
        }
    }

    /** Combines the progress of several passes over the file into one fraction. */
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
