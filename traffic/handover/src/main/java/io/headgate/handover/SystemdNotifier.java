package io.headgate.handover;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends status notifications to systemd for a service with {@code Type=notify}, as described in sd_notify(3). It does
 * nothing if {@code NOTIFY_SOCKET} is not set, and nothing depends on delivery. Thread-safe.
 *
 * <p>systemd listens to the unit's main process only. So a new process is silent until the old one has named it.
 *
 * <h2>The watchdog</h2>
 *
 * <p>A process pings from its first {@link #ready}, at which systemd starts the timer, until {@link #replacedBy}. It
 * ignores {@code WATCHDOG_PID}, which a successor inherits from the unit's first process. The old process turns the
 * watchdog off as it names its successor, and the successor turns it on again when it is ready. A release that sends no
 * pings therefore survives a downgrade by handover.
 */
public final class SystemdNotifier {
    private static final String VARIABLE = "NOTIFY_SOCKET";
    private static final String WATCHDOG_TIMEOUT = "WATCHDOG_USEC";
    private static final Duration MAX_PING_INTERVAL = Duration.ofSeconds(5);

    /** Null: nobody listens. */
    private final @Nullable String address;

    /** The unit's {@code WatchdogSec} when it was started; zero if it had none. */
    private final long watchdogMicros;

    // Guarded by this, so that no ping follows MAINPID. systemd logs a warning for each message from another process.
    private boolean isReady;
    private boolean isReplaced;

    private SystemdNotifier(@Nullable String address, long watchdogMicros) {
        this.address = address;
        this.watchdogMicros = watchdogMicros;
    }

    /** Who started this process, by its environment. */
    public static SystemdNotifier of(Map<String, String> environment) {
        String address = environment.getOrDefault(VARIABLE, "");
        String micros = environment.getOrDefault(WATCHDOG_TIMEOUT, "");
        return new SystemdNotifier(
                address.isEmpty() ? null : address, micros.matches("[0-9]{1,15}") ? Long.parseLong(micros) : 0);
    }

    /** Whether a service manager supervises this process. */
    public boolean isPresent() {
        return address != null;
    }

    /** The service has started, or is itself again after {@link #reloading}. */
    public synchronized void ready(String status) {
        isReady = true;
        tell("READY=1\n" + watchdogTimeout(watchdogMicros) + "STATUS=" + line(status));
    }

    /** Resets the watchdog's timer, if this is the unit's main process. Harmless if the unit has no watchdog. */
    public synchronized void ping() {
        if (isReady && !isReplaced) {
            tell("WATCHDOG=1");
        }
    }

    /** Returns the pause between two calls of {@link #ping}. */
    public Duration pingInterval() {
        Duration quarter = Duration.of(watchdogMicros, ChronoUnit.MICROS).dividedBy(4);
        return quarter.isPositive() && quarter.compareTo(MAX_PING_INTERVAL) < 0 ? quarter : MAX_PING_INTERVAL;
    }

    private String watchdogTimeout(long micros) {
        return watchdogMicros == 0 ? "" : WATCHDOG_TIMEOUT + "=" + micros + "\n";
    }

    /** Changes the text that {@code systemctl status} shows, and nothing else. */
    public void status(String status) {
        tell("STATUS=" + line(status));
    }

    /**
     * Another process is about to take over.
     *
     * @param nowNanos of {@link System#nanoTime}, which is Linux's monotonic clock
     */
    public void reloading(String status, long nowNanos) {
        tell("RELOADING=1\nMONOTONIC_USEC=" + nowNanos / 1_000 + "\nSTATUS=" + line(status));
    }

    /** Another process is the service from now on. The last thing that this one may say. */
    public synchronized void replacedBy(long process, String status) {
        isReplaced = true;
        tell("MAINPID=" + process + "\nREADY=1\n" + watchdogTimeout(0) + "STATUS=" + line(status));
    }

    /** The service ends, within this time, however little the unit allows. */
    public void stopping(Duration patience, String status) {
        tell("STOPPING=1\nEXTEND_TIMEOUT_USEC=" + patience.toNanos() / 1_000 + "\nSTATUS=" + line(status));
    }

    private static String line(String status) {
        return status.replace('\n', ' ');
    }

    private void tell(String assignments) {
        if (address == null) {
            return;
        }
        try (UnixSocket socket = UnixSocket.toReceiver(address)) {
            socket.send(assignments, List.of());
        } catch (IOException _) {
            // Whoever started us has gone; the service goes on.
        }
    }
}
