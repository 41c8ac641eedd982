package io.headgate.failover.fencing;

import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.postgres.PostgresControl;
import io.headgate.failover.postgres.PostgresNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the PostgreSQL server of a fencing agent is healthy, and when that was last confirmed. A server with a
 * dead disk can keep responding from memory, so a byte is written to its disks periodically. A dedicated thread does
 * this, because a dead disk may block it forever. Thread-safe.
 */
final class PostgresHealthMonitor implements AutoCloseable {
    /**
     * PostgreSQL, and whatever copies its folders, leaves files of this name out; {@code pg_rewind} only below the top
     * of the data folder. There it would write to the file, which may be root's.
     */
    private static final String FILE = "pgsql_tmp.headgate";

    private final PostgresNode node;
    private final long lastingNanos;
    private final Thread proving;

    /** When the last byte was sent that has reached the disks. */
    private volatile long provenNanos = System.nanoTime();

    /** Since when the server cannot be looked at; null: it could be, the last time. */
    private volatile @Nullable Long unseenNanos;

    /**
     * Begins to prove the disks.
     *
     * @param node on this machine
     * @param lasting for how long a server counts as well that was
     * @param pauseNanos between two bytes
     */
    PostgresHealthMonitor(PostgresNode node, Duration lasting, long pauseNanos) {
        this.node = node;
        this.lastingNanos = lasting.toNanos();
        proving = Thread.ofPlatform().daemon().name("headgate-guard-disk").start(() -> prove(pauseNanos));
    }

    private void prove(long pauseNanos) {
        try {
            while (true) {
                long begin = System.nanoTime();
                if (takesBytes()) {
                    provenNanos = begin;
                }
                TimeUnit.NANOSECONDS.sleep(pauseNanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** The folder of a server that does not run may be about to be replaced: nothing is written there. */
    private boolean takesBytes() {
        Path data = node.server().data();
        if (!Files.exists(data.resolve("postmaster.pid"))) {
            return true;
        }
        for (Path folder : List.of(data.resolve("global"), data.resolve("pg_wal"))) {
            // This process may be root's, and the folder is the server's: a link could lead to anybody's file.
            try (var file = FileChannel.open(
                    folder.resolve(FILE),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE,
                    LinkOption.NOFOLLOW_LINKS)) {
                file.write(ByteBuffer.allocate(1), 0);
                file.force(/* metaData= */ false);
            } catch (AccessDeniedException _) {
                return true; // It is this process that may not write there, and nothing is known of the disk.
            } catch (IOException _) {
                return false;
            }
        }
        return true;
    }

    /**
     * Looks at the server. A machine that is too busy to answer in time says nothing about it.
     *
     * @throws DataStoreException if nobody can say how it is
     */
    PostgresControl look() {
        try {
            PostgresControl control = node.look();
            unseenNanos = null;
            return leftNanos() > 0 ? control : PostgresControl.UNKNOWN;
        } catch (DataStoreException e) {
            if (e.kind() != Kind.TIME && unseenNanos == null) {
                unseenNanos = System.nanoTime();
            }
            throw e;
        }
    }

    /** For how long the server still counts as well if nothing more is heard of it; 0 or less: it does not. */
    long leftNanos() {
        long now = System.nanoTime();
        Long unseen = unseenNanos;
        return lastingNanos - Math.max(now - provenNanos, unseen == null ? 0 : now - unseen);
    }

    @Override
    public void close() {
        proving.interrupt();
    }
}
