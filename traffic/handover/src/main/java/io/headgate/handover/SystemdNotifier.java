package io.headgate.handover;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends status notifications to systemd for a service with {@code Type=notify}, as described in sd_notify(3). It does
 * nothing if {@code NOTIFY_SOCKET} is not set, and nothing depends on delivery. Thread-safe.
 *
 * <p>systemd listens to the unit's main process only. So a new process is silent until the old one has named it.
 */
public final class SystemdNotifier {
    private static final String VARIABLE = "NOTIFY_SOCKET";

    /** Null: nobody listens. */
    private final @Nullable String address;

    private SystemdNotifier(@Nullable String address) {
        this.address = address;
    }

    /** Who started this process, by its environment. */
    public static SystemdNotifier of(Map<String, String> environment) {
        String address = environment.getOrDefault(VARIABLE, "");
        return new SystemdNotifier(address.isEmpty() ? null : address);
    }

    /** Whether a service manager supervises this process. */
    public boolean isPresent() {
        return address != null;
    }

    /** The service has started, or is itself again after {@link #reloading}. */
    public void ready(String status) {
        tell("READY=1\nSTATUS=" + line(status));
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
    public void replacedBy(long process, String status) {
        tell("MAINPID=" + process + "\nREADY=1\nSTATUS=" + line(status));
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
