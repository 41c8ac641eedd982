package io.headgate.replica;

import io.headgate.disk.Disk;
import io.headgate.pages.DiskWorker;
import io.headgate.replica.disk.ResourceShortage;
import io.headgate.replica.policy.ScrubPace;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.store.MemberInfo;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * The clock, disk, network and randomness that a {@link Replica} uses, either real or simulated. Confined to the
 * replica's thread, as are all callbacks.
 */
interface MemberEnvironment extends DiskWorker {
    /** Returns the member's data directory. */
    Disk disk();

    /** Returns the resource that is exhausted when the {@link #disk} reports that it is full. */
    default ResourceShortage shortage() {
        return ResourceShortage.ROOM;
    }

    /** Returns the space that is left on the {@link #disk}; {@link Long#MAX_VALUE} if that is unknown. */
    default long freeDiskBytes() {
        return Long.MAX_VALUE;
    }

    /** Returns the current heap usage of the member's process. */
    default HeapUsage heap() {
        return HeapUsage.UNLIMITED;
    }

    /** Returns the newest format that this member's release supports; see {@link ClusterFormats}. */
    default int newestFormat() {
        return ClusterFormats.NEWEST;
    }

    /** Returns the format to which this member upgrades a cluster that it leads; at most {@link #newestFormat}. */
    default int targetFormat() {
        return ClusterFormats.TARGET;
    }

    /** Returns how much of the disk's time the background check may use. */
    default ScrubPace scrubPace() {
        return ScrubPace.DEFAULT;
    }

    /** A monotonic clock, for any thread. Compare by subtraction. */
    long nanoTime();

    /** Returns the time of the wall clock, in milliseconds since 1970. */
    long wallMillis();

    RandomGenerator random();

    /** Returns the executor for clients' reads that miss the cache. Any thread may use it. */
    Executor readers();

    /**
     * Runs a task once, after this call has returned and {@code delayNanos} have elapsed. Even with a delay of 0,
     * pending I/O is processed first.
     */
    void after(long delayNanos, String name, Runnable task);

    /**
     * Runs a task once, at the end of this event loop iteration. No I/O is processed first, so long-running work must
     * continue through {@link #after}. Any thread may call this.
     */
    void soon(Runnable task);

    /** Sends a message, which may be lost, to a member registered with {@link #connectPeer}. */
    void send(long to, PeerMessage message);

    /** Sends a message, which may be lost, back on a member's inbound connection. */
    void reply(long to, PeerMessage message);

    /** Flushes the buffered messages. Called at the end of each step. */
    void flush();

    /** Registers a peer's address, and the disk id that its handshakes must carry. A disk id of 0 accepts any. */
    void connectPeer(MemberInfo member, long disk);

    /** Sets the disk id for this member's handshakes. Called once, before {@link #connectPeer}. */
    void setDiskId(long disk);

    /** Sets the format for this member's handshakes. It is initially 0 and never decreases. */
    void setHandshakeFormat(int format);

    /** Stops connecting to all peers except these. */
    void retainPeers(Set<Long> members);

    /** Logs an informational message. */
    void log(String line);

    /** Logs a warning that needs the operator's attention. */
    default void warn(String line) {
        log(line);
    }

    /** Exits the process, because the durable state is unknown. Where possible, it does not return normally. */
    void fatal(String reason);
}
