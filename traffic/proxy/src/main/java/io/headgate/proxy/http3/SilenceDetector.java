package io.headgate.proxy.http3;

import io.headgate.proxy.quic.QuicConnection;

/**
 * Detects an unresponsive client while its requests occupy a full endpoint. QUIC itself reports that only after the
 * idle timeout. Confined to one event loop.
 */
final class SilenceDetector {
    /** Counts steps rather than time, because an acknowledgement may be waiting for a busy event loop. */
    private static final int SILENT_STEPS = 5;

    private final QuicConnection transport;
    private final Runnable probe;

    private long lastReceivedNanos;
    private long packetsBeforeProbe;
    private int silentSteps;

    /** @param probe sends something that the client has to acknowledge */
    SilenceDetector(QuicConnection transport, Runnable probe) {
        this.transport = transport;
        this.probe = probe;
    }

    /** Returns whether the client has left. Call it once per second. */
    boolean step(boolean isAwaited) {
        if (!isAwaited || transport.receivedNanos() != lastReceivedNanos) {
            lastReceivedNanos = transport.receivedNanos();
            silentSteps = 0;
        } else if (silentSteps++ == 0) {
            packetsBeforeProbe = transport.sentPackets();
            probe.run();
        }
        // Flow control may have held the probe back.
        return silentSteps > SILENT_STEPS && transport.sentPackets() > packetsBeforeProbe;
    }
}
