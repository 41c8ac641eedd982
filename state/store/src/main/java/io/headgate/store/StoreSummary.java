package io.headgate.store;

import io.headgate.store.auth.AuthState;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The part of a store's state that is not in its trees. A command changes a copy, which is not changed again once it is
 * published. It is stored in the metadata of each commit, as varints in the order of the fields.
 */
final class StoreSummary {
    /** The compacted revision of a store that was never compacted, as in etcd. */
    static final long NOT_COMPACTED = -1;

    /** The cluster format from which a store's data may exceed the heap. */
    static final int PAGED_FORMAT = 2;

    // The sizes that quotas count for a key, a version and a value, in addition to their bytes. They approximate the
    // heap of a release that keeps everything in memory, so one measure serves all formats.
    private static final long KEY_BYTES = 60;
    private static final long VERSION_BYTES = 58;
    private static final long VALUE_BYTES = 32;

    /** G1 gives a value of this size whole regions, at least in small heaps. */
    private static final int LARGE_VALUE_BYTES = 512 << 10;

    long slot;
    long revision = 1;
    long compactedRevision = NOT_COMPACTED;
    long logTimeMillis;
    long lastFencingToken;

    /** The highest revision whose commit outcome has expired; 0 for none. */
    long forgottenThrough;

    long lastValueId;
    long storeBytes;
    long liveBytes;
    long largeValueBytes;
    int format;
    boolean isFormatHeld;

    /** Sorted by member and kind. */
    List<Alarm> alarms = List.of();

    /** Only whether it is enabled is stored here. The rest is loaded from {@link StoreTrees#AUTH}. */
    AuthState auth = AuthState.INITIAL;

    /** See {@link Keyspace#extensionBytes}. Stored only if it is not 0. */
    long extensionBytes;

    /** The only change of a recent revision. Its watchers share it instead of each reading the trees. Not stored. */
    @Nullable
    KeyValue latestChange;

    StoreSummary copy() {
        var copy = new StoreSummary();
        copy.slot = slot;
        copy.revision = revision;
        copy.compactedRevision = compactedRevision;
        copy.logTimeMillis = logTimeMillis;
        copy.lastFencingToken = lastFencingToken;
        copy.forgottenThrough = forgottenThrough;
        copy.lastValueId = lastValueId;
        copy.storeBytes = storeBytes;
        copy.liveBytes = liveBytes;
        copy.largeValueBytes = largeValueBytes;
        copy.format = format;
        copy.isFormatHeld = isFormatHeld;
        copy.alarms = alarms;
        copy.auth = auth;
        copy.extensionBytes = extensionBytes;
        copy.latestChange = latestChange;
        return copy;
    }

    static long keyBytes(Bytes key) {
        return KEY_BYTES + key.size();
    }

    static long versionBytes(int valueSize) {
        return VERSION_BYTES + (valueSize == 0 ? 0 : VALUE_BYTES + valueSize);
    }

    /** Counts a version that is added ({@code sign} 1) or removed (-1). */
    void countVersion(int valueSize, int sign) {
        storeBytes += sign * versionBytes(valueSize);
        largeValueBytes += valueSize < LARGE_VALUE_BYTES ? 0 : (long) sign * valueSize;
    }

    boolean isRaised(Alarm.Kind kind) {
        return !alarms.isEmpty() && alarms.stream().anyMatch(alarm -> alarm.kind() == kind);
    }

    void setAlarm(Alarm alarm, boolean isRaised) {
        var changed = new TreeSet<>(Comparator.comparingLong(Alarm::member).thenComparing(Alarm::kind));
        changed.addAll(alarms);
        if (isRaised) {
            changed.add(alarm);
        } else {
            changed.remove(alarm);
        }
        alarms = List.copyOf(changed);
    }

    byte[] encode() {
        return CodecOutput.toArray(sink -> {
            sink.signed(slot);
            sink.signed(revision);
            sink.signed(compactedRevision);
            sink.signed(logTimeMillis);
            sink.signed(lastFencingToken);
            sink.signed(forgottenThrough);
            sink.signed(lastValueId);
            sink.signed(storeBytes);
            sink.signed(liveBytes);
            sink.signed(largeValueBytes);
            sink.signed(format);
            sink.flag(isFormatHeld);
            sink.unsigned(alarms.size());
            for (Alarm alarm : alarms) {
                sink.signed(alarm.member());
                sink.octet(CommandCodec.ALARMS.indexOf(alarm.kind()));
            }
            sink.flag(auth.isEnabled());
            if (extensionBytes != 0) {
                sink.signed(extensionBytes);
            }
        });
    }

    static StoreSummary decode(ByteBuffer bytes) {
        CodecInput source = CodecInput.of(bytes);
        var summary = new StoreSummary();
        summary.slot = source.signed();
        summary.revision = source.signed();
        summary.compactedRevision = source.signed();
        summary.logTimeMillis = source.signed();
        summary.lastFencingToken = source.signed();
        summary.forgottenThrough = source.signed();
        summary.lastValueId = source.signed();
        summary.storeBytes = source.signed();
        summary.liveBytes = source.signed();
        summary.largeValueBytes = source.signed();
        summary.format = (int) source.signed();
        summary.isFormatHeld = source.flag();
        summary.alarms = List.copyOf(source.list(
                "alarms", () -> new Alarm(source.signed(), source.oneOf(CommandCodec.ALARMS, "alarm"))));
        summary.auth = source.flag() ? AuthState.UNREADABLE : AuthState.INITIAL;
        summary.extensionBytes = source.hasRemaining() ? source.signed() : 0;
        source.end();
        return summary;
    }
}
