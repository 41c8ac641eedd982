package io.headgate.proxy.l4;

import io.headgate.proxy.io.TimerWheel;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.LongConsumer;

/**
 * Reports the datagrams that the kernel dropped at one socket, usually because its receive buffer was full. Confined to
 * one event loop.
 *
 * <p>The counter is polled shortly after reads, so an idle socket costs nothing. {@code SO_RXQ_OVFL} would report drops
 * only with the next datagram, which may never arrive.
 */
public final class KernelDropMonitor extends TimerWheel.Timer {
    private static final long POLL_DELAY_NANOS = 100_000_000L;

    private static final int SOL_SOCKET = 1;
    private static final int SO_MEMINFO = 55;
    private static final int SK_MEMINFO_DROPS = 8;

    private final Socket socket;
    private final TimerWheel wheel;
    private final LongConsumer report;
    /** The kernel's 32-bit counter at the last poll. */
    private int reported;

    public KernelDropMonitor(Socket socket, TimerWheel wheel, LongConsumer report) {
        this.socket = socket;
        this.wheel = wheel;
        this.report = report;
    }

    /** Ignores the drops so far, for a socket that was inherited from another process. */
    public void skipPast() {
        reported = read();
    }

    /** Schedules a poll unless one is due. Call it after reading from the socket. */
    public void pollSoon(long nowNanos) {
        if (!armed()) {
            wheel.arm(this, nowNanos + POLL_DELAY_NANOS);
        }
    }

    /** Runs a scheduled poll now. Call it before closing the socket. */
    public void finish() {
        if (armed()) {
            wheel.remove(this);
            poll();
        }
    }

    @Override
    public void expired(long nowNanos) {
        poll();
    }

    private void poll() {
        int before = reported;
        reported = read();
        if (reported != before) {
            report.accept(Integer.toUnsignedLong(reported - before));
        }
    }

    private int read() {
        ByteBuffer values =
                ByteBuffer.allocate((SK_MEMINFO_DROPS + 1) * Integer.BYTES).order(ByteOrder.nativeOrder());
        try {
            socket.getRawOpt(SOL_SOCKET, SO_MEMINFO, values);
            return values.getInt(SK_MEMINFO_DROPS * Integer.BYTES);
        } catch (IOException _) {
            return reported; // Linux before 4.12, or a sandbox that lacks the option.
        }
    }
}
