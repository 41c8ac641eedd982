package io.headgate.etcd.snapshot;

import static io.headgate.etcd.snapshot.EtcdBuckets.ascii;

import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.headgate.bbolt.BoltBucketWriter;
import io.headgate.bbolt.BoltWriter;
import io.headgate.etcd.KvProto;
import io.headgate.store.BackupException;
import io.headgate.store.BackupScanner;
import io.headgate.store.BackupVisitor;
import io.headgate.store.KeyValue;
import io.headgate.store.auth.AuthState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;

/**
 * Converts a backup into an etcd snapshot, in one pass over the backup and in bounded memory. Confined to one thread.
 *
 * <p>A backup has its history in revision order, as etcd does, but the versions from before the compacted revision in
 * key order. Those are sorted in a scratch file, which is freed before the history is written.
 */
public final class EtcdExport {
    private static final int SORT_BYTES = 16 << 20;

    /** The buckets that etcd fills itself when it restores a snapshot and starts. */
    private static final List<String> EMPTY_BUCKETS =
            List.of(EtcdBuckets.ALARM, "cluster", "members", "members_removed");

    private final BoltWriter file;
    private final BoltBucketWriter keys;
    private final SpillingSorter bases;
    private final SpillingSorter leases;
    private final Consumer<Progress> progress;

    private long revision;
    private long compactedRevision;
    private long leaseCount;
    private AuthState auth = AuthState.INITIAL;

    /** The position of the last entry in {@link #keys}. */
    private long lastRevision;

    private long subRevision;
    private boolean hasReachedHistory;

    /**
     * The properties of a written snapshot.
     *
     * @param compactedRevision the oldest readable revision; -1 if the store was never compacted
     * @param sha256 the snapshot's trailer, in hexadecimal
     */
    public record Result(long bytes, long revision, long compactedRevision, long leases, String sha256) {}

    /** The position of an export within one of its phases. */
    public record Progress(Phase phase, long done, long total) {}

    /** The phases of an export, in order. */
    public enum Phase {
        /** Counts keys; the total is unknown and 0. */
        SORTING,
        /** Counts revisions. */
        WRITING,
        /** Counts bytes. */
        HASHING
    }

    private EtcdExport(FileChannel channel, SpillingSorter bases, SpillingSorter leases, Consumer<Progress> progress) {
        this.file = new BoltWriter(channel);
        this.keys = file.bucket(ascii(EtcdBuckets.KEY));
        this.bases = bases;
        this.leases = leases;
        this.progress = progress;
    }

    /**
     * Writes a snapshot and syncs it. After a failure the target is invalid, and the caller deletes it.
     *
     * @param backup read to its end, and not closed
     * @param target an existing empty file; its directory also holds the scratch file
     * @throws BackupException if the backup is damaged
     */
    public static Result write(InputStream backup, Path target, Consumer<Progress> progress) throws IOException {
        Path directory = target.toAbsolutePath().resolveSibling(".");
        try (FileChannel channel = FileChannel.open(target, StandardOpenOption.READ, StandardOpenOption.WRITE);
                var bases = new SpillingSorter(directory, SORT_BYTES);
                var leases = new SpillingSorter(directory, SORT_BYTES)) {
            var export = new EtcdExport(channel, bases, leases, progress);
            BackupScanner.scan(backup, export.new Visitor());
            long bytes = export.finish();
            String sha256 = SnapshotHash.append(
                    channel, bytes, done -> progress.accept(new Progress(Phase.HASHING, done, bytes)));
            channel.force(/* metaData= */ true);
            return new Result(channel.size(), export.revision, export.compactedRevision, export.leaseCount, sha256);
        }
    }

    private final class Visitor implements BackupVisitor {
        private long baseCount;

        @Override
        public void begin(long newest, long compacted) {
            revision = newest;
            compactedRevision = compacted;
        }

        @Override
        public void auth(AuthState state) {
            auth = state;
        }

        /** Sorts leases too, because bbolt orders negative ids after positive ones. */
        @Override
        public void lease(long id, long ttlSeconds) throws IOException {
            leaseCount++;
            UnknownFieldSet lease = UnknownFieldSet.newBuilder()
                    .addField(EtcdBuckets.LEASE_ID_FIELD, varint(id))
                    .addField(EtcdBuckets.LEASE_TTL_FIELD, varint(ttlSeconds))
                    .build();
            leases.add(id, lease.toByteArray());
        }

        @Override
        public void base(KeyValue version) throws IOException {
            bases.add(version.modRevision(), encode(version));
            progress.accept(new Progress(Phase.SORTING, ++baseCount, /* total= */ 0));
        }

        @Override
        public void change(KeyValue version) throws IOException {
            writeBases();
            append(version.modRevision(), /* isDelete= */ version.version() == 0, encode(version));
        }

        /**
         * etcd takes its current revision from the last entry, so an empty revision needs one. A delete of the empty
         * key is invisible to reads and watches, and the next compaction removes it.
         */
        @Override
        public void emptyRevision(long empty) throws IOException {
            writeBases();
            append(empty, /* isDelete= */ true, new byte[0]);
        }
    }

    private static UnknownFieldSet.Field varint(long value) {
        return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    }

    private static byte[] encode(KeyValue version) {
        var encoded = KvProto.KeyValue.newBuilder()
                .setKey(UnsafeByteOperations.unsafeWrap(version.key().buffer()));
        if (version.version() > 0) {
            encoded.setValue(UnsafeByteOperations.unsafeWrap(version.value().buffer()))
                    .setCreateRevision(version.createRevision())
                    .setModRevision(version.modRevision())
                    .setVersion(version.version())
                    .setLease(version.lease());
        }
        return encoded.build().toByteArray();
    }

    private void writeBases() throws IOException {
        if (!hasReachedHistory) {
            hasReachedHistory = true;
            bases.drain((modified, value) -> append(modified, /* isDelete= */ false, value));
        }
    }

    private void append(long modified, boolean isDelete, byte[] value) throws IOException {
        subRevision = modified == lastRevision ? subRevision + 1 : 0;
        lastRevision = modified;
        keys.put(
                isDelete ? EtcdBuckets.tombstone(modified, subRevision) : EtcdBuckets.revision(modified, subRevision),
                value);
        progress.accept(new Progress(Phase.WRITING, modified, revision));
    }

    /** Writes the other buckets, and returns the size of the database. */
    private long finish() throws IOException {
        writeBases();
        BoltBucketWriter leaseBucket = file.bucket(ascii(EtcdBuckets.LEASE));
        leases.drain((id, value) -> leaseBucket.put(EtcdBuckets.number(id), value));
        writeMeta();
        EtcdAuthBuckets.write(auth, file);
        for (String name : EMPTY_BUCKETS) {
            file.bucket(ascii(name));
        }
        return file.finish();
    }

    /** etcd recognizes the storage format of 3.5 by the fields about Raft. A restore replaces their values. */
    private void writeMeta() throws IOException {
        BoltBucketWriter meta = file.bucket(ascii(EtcdBuckets.META));
        meta.put(ascii("confState"), ascii("{\"voters\":[1],\"auto_leave\":false}"));
        meta.put(ascii("consistent_index"), EtcdBuckets.number(1));
        if (compactedRevision >= 0) {
            meta.put(ascii(EtcdBuckets.FINISHED_COMPACTION), EtcdBuckets.revision(compactedRevision, 0));
            meta.put(ascii(EtcdBuckets.SCHEDULED_COMPACTION), EtcdBuckets.revision(compactedRevision, 0));
        }
        meta.put(ascii("term"), EtcdBuckets.number(1));
    }
}
