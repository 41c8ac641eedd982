package io.headgate.etcd.snapshot;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The names and key formats of etcd's database, which the package's manual describes. */
final class EtcdBuckets {
    static final String KEY = "key";
    static final String LEASE = "lease";
    static final String ALARM = "alarm";

    static final String META = "meta";
    static final String SCHEDULED_COMPACTION = "scheduledCompactRev";
    static final String FINISHED_COMPACTION = "finishedCompactRev";

    static final String AUTH = "auth";
    static final String AUTH_ENABLED = "authEnabled";
    static final String AUTH_REVISION = "authRevision";
    static final String USERS = "authUsers";
    static final String ROLES = "authRoles";

    /** The fields of etcd's message {@code Lease}. */
    static final int LEASE_ID_FIELD = 1;

    static final int LEASE_TTL_FIELD = 2;

    static final int REVISION_BYTES = 2 * Long.BYTES + 1;
    static final byte REVISION_SEPARATOR = '_';
    static final byte TOMBSTONE = 't';

    private EtcdBuckets() {}

    static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    /** Returns the key of a put, which is also how the bucket {@code meta} stores a revision. */
    static byte[] revision(long revision, long subRevision) {
        return ByteBuffer.allocate(REVISION_BYTES)
                .putLong(revision)
                .put(REVISION_SEPARATOR)
                .putLong(subRevision)
                .array();
    }

    /** Returns the key of a delete. */
    static byte[] tombstone(long revision, long subRevision) {
        return ByteBuffer.allocate(REVISION_BYTES + 1)
                .put(revision(revision, subRevision))
                .put(TOMBSTONE)
                .array();
    }
}
