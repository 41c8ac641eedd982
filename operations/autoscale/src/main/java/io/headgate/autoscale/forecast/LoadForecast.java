package io.headgate.autoscale.forecast;

import java.nio.ByteBuffer;

/** The learned history of one target's load, in units of size. Confined to its owner. */
public final class LoadForecast {
    private static final int DAY_MINUTES = 24 * 60;
    private static final int BYTES = Long.BYTES + Double.BYTES;

    private final int startUpMinutes;
    private long knownMinutes;
    private double peak;

    public LoadForecast(int startUpMinutes) {
        this.startUpMinutes = startUpMinutes;
    }

    /** Adds the load of a minute that is later than all before. */
    public void add(long minute, double load) {
        knownMinutes++;
        peak = Math.max(load, peak * (1 - 1.0 / (DAY_MINUTES + startUpMinutes)));
    }

    public boolean isReady(long minute) {
        return knownMinutes >= DAY_MINUTES;
    }

    double peak() {
        return peak;
    }

    public byte[] toBytes() {
        return ByteBuffer.allocate(BYTES).putLong(knownMinutes).putDouble(peak).array();
    }

    /** @throws IllegalArgumentException if the bytes are damaged or of an unknown version */
    public static LoadForecast fromBytes(int startUpMinutes, byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("forecast: " + bytes.length + " bytes (expected: " + BYTES + ")");
        }
        var forecast = new LoadForecast(startUpMinutes);
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        forecast.knownMinutes = buffer.getLong();
        forecast.peak = buffer.getDouble();
        return forecast;
    }
}
