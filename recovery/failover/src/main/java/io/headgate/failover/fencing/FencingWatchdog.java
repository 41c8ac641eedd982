package io.headgate.failover.fencing;

import io.headgate.base.ErrorText;
import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.FencingPolicy.WritePermit;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.TetheredProcess;
import io.headgate.failover.postgres.PostgresNode;
import io.headgate.store.LeaseHold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Stops a PostgreSQL server when its write deadline passes, using a file next to its data and a small separate process.
 * It does not depend on the fencing agent: an agent that hangs or is killed stops renewing the deadline, and the server
 * is stopped in time.
 *
 * <p>The file has one line: hundredths of a second since the machine has started, the epoch, and who wrote it. That
 * clock goes on while the machine sleeps, and is the same for all processes.
 *
 * <p>The file is written by a thread of its own, as the guard may wait for the server to stop. May be used from any
 * thread.
 */
final class FencingWatchdog {
    private static final Path UPTIME = Path.of("/proc/uptime");
    private static final Duration PROMOTION = Duration.ofMinutes(2);
    private static final long HUNDREDTH_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A file that is there and cannot be read says what it said before. */
    private static final String LEFT = """
            left() {
              if read -r end _ by < "$2"; then deadline=$end owner=$by
              elif [ ! -e "$2" ]; then return 1
              fi
              read -r now _ < /proc/uptime
              left=$((deadline - ${now%.*}${now#*.}))
            }
            """;

    /** Whoever has begun after this one has a process of its own; that shows within two seconds. */
    private static final String ENDING = PostgresNode.KILLING + LEFT + """
            trap '' HUP INT TERM
            while left "$@" && [ "$owner" = "$3" ]; do
              if [ "$left" -le 0 ]; then
                kill_server "$1"
                exit
              fi
              [ "$left" -le 200 ] || left=200
              sleep "$((left / 100)).$((left / 10 % 10))$((left % 10))"
            done 2>/dev/null
            """;

    /** Looked at again by who promotes: the guard may have slept since it decided to. */
    private static final String PROMOTING = LEFT + """
            left "$@" && [ "$left" -gt 0 ] || { echo 'the write lease has expired' >&2; exit 1; }
            exec "$3/pg_ctl" promote -D "$1" -w -t 60
            """;

    private final PostgresNode node;
    private final PostgresHealthMonitor health;
    private final Path file;
    private final long reserveNanos;
    private final String owner = Long.toHexString(ThreadLocalRandom.current().nextLong());

    /** Whose end the file follows; null for nobody's. Written by the guard, read by the writing thread. */
    private volatile @Nullable LeaseHold followed;

    private volatile long epoch;

    /** The small process. Guarded by this. */
    private @Nullable TetheredProcess ending;

    /** @param reserveNanos how long before the lease the server ends */
    FencingWatchdog(PostgresNode node, PostgresHealthMonitor health, long reserveNanos) {
        this.node = node;
        this.health = health;
        this.reserveNanos = reserveNanos;
        file = Path.of(node.server().data() + ".headgate-guard");
    }

    /** What an earlier guard has left; null if that was nothing, or is over. */
    @Nullable
    WritePermit inherited() {
        try {
            String[] parts = Files.readString(file).strip().split(" ", 3);
            if (parts.length < 3) {
                return null;
            }
            long leftNanos = (Long.parseLong(parts[0]) - uptime()) * HUNDREDTH_NANOS;
            return leftNanos <= 0
                    ? null
                    : new WritePermit(Long.parseLong(parts[1]), System.nanoTime() + leftNanos, /* isInherited= */ true);
        } catch (IOException _) {
            return null;
        }
    }

    /**
     * From now on the server may write as long as this lease lasts, and as it is well. To be said before it is started
     * or promoted, too: whoever has ended a server has ended with it.
     *
     * @throws DataStoreException if nobody would end the server
     */
    void follow(long its, LeaseHold hold) {
        boolean isNew = !hold.equals(followed);
        epoch = its;
        followed = hold;
        if (isNew) {
            Thread.ofPlatform().daemon().name("headgate-guard-deadline").start(() -> keep(hold));
            Thread.ofPlatform().daemon().name("headgate-guard-end").start(() -> endWithHealth(hold));
        }
        write(hold);
    }

    private void keep(LeaseHold hold) {
        try {
            while (hold.equals(followed)) {
                try {
                    write(hold);
                } catch (DataStoreException _) {
                    // The disk may be full for a moment. If it stays so, the server ends in time.
                }
                TimeUnit.NANOSECONDS.sleep(reserveNanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Touches no disk: a dead one would hold this thread, and with it the right to write, for ever. A lease that is
     * followed no more is given back anyway.
     */
    private void endWithHealth(LeaseHold hold) {
        try {
            while (hold.equals(followed) && health.leftNanos() > 0) {
                TimeUnit.NANOSECONDS.sleep(reserveNanos);
            }
            hold.letEnd();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void write(LeaseHold hold) {
        if (!hold.equals(followed)) {
            return;
        }
        try {
            long now = uptime();
            long leftNanos = Math.min(hold.leftNanos(), health.leftNanos()) - reserveNanos;
            if (leftNanos > 0) {
                Path next = Path.of(file + ".new");
                // Made anew: this process may be root's, and a link could lead to anybody's file.
                Files.deleteIfExists(next);
                Files.writeString(
                        next,
                        now + leftNanos / HUNDREDTH_NANOS + " " + epoch + " " + owner + "\n",
                        StandardOpenOption.CREATE_NEW);
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
                if (ending == null || !ending.isAlive()) {
                    var script = new Script(ENDING, node.server().data().toString(), file.toString(), owner);
                    ending = new TetheredProcess(
                            node.server().machine().program(node.site() + ": fencing watchdog", script, PROMOTION));
                }
            }
        } catch (IOException e) {
            throw new DataStoreException(
                    Kind.SETUP,
                    "cannot write " + file + ": " + ErrorText.of(file, e)
                            + ". The fencing agent needs write access to that directory.",
                    e);
        }
    }

    private static long uptime() throws IOException {
        String seconds = Files.readString(UPTIME).split(" ", 2)[0];
        return Long.parseLong(seconds.replace(".", ""));
    }

    /** Promotes the server, if it may write. */
    void promote() {
        PostgresServerSpec server = node.server();
        var script = new Script(
                PROMOTING,
                server.data().toString(),
                file.toString(),
                server.programs().toString());
        node.run("promoting the server", script, PROMOTION);
    }

    /** The server has ended, or writes nothing: there is no deadline. */
    synchronized void clear() {
        followed = null;
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new DataStoreException(Kind.SETUP, file + ": " + ErrorText.of(file, e), e);
        }
    }
}
