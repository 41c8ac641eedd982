package io.headgate.process;

import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.handover.SystemdNotifier;
import java.util.function.BooleanSupplier;

/**
 * Pings systemd's watchdog from a thread of its own, which a warm-up, a drain or an unavailable store does not delay.
 * Close it last: a ping also starts the timer of a unit that is stopping. Thread-safe.
 */
public final class SystemdWatchdog implements AutoCloseable {
    private final SupervisedTask pings;
    private volatile BooleanSupplier isStalled = () -> false;

    /** Starts the pings, if a service manager supervises this process. */
    public SystemdWatchdog(SystemdNotifier systemd) {
        pings = new TaskSupervisor().platformTask("systemd-watchdog", () -> {
            if (!isStalled.getAsBoolean()) {
                systemd.ping();
            }
            return systemd.pingInterval();
        });
        if (systemd.isPresent()) {
            pings.wake();
        }
    }

    /** Withholds the pings while the condition holds. It must not block. */
    public void pauseWhile(BooleanSupplier condition) {
        isStalled = condition;
    }

    @Override
    public void close() {
        pings.close();
    }
}
