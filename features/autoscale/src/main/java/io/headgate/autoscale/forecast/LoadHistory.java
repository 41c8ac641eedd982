package io.headgate.autoscale.forecast;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The peak and the mean load of each slot of the last eight days. Slots are quarters of an hour, numbered from 1970.
 * Ranges include {@code from} and exclude {@code to}, and slots outside the history are unknown. Confined to its owner.
 */
final class LoadHistory {
    static final int SLOT_MINUTES = 15;
    static final int HOUR = 60 / SLOT_MINUTES;
    static final int DAY = 24 * HOUR;
    static final int WEEK = 7 * DAY;

    private static final int SLOTS = WEEK + DAY;

    static final int BYTES = Long.BYTES + SLOTS * (2 * Float.BYTES + Byte.BYTES);

    /** The bits of floats that are not negative, which are ordered as the floats are, and faster to compare. */
    private final int[] peaks = new int[SLOTS];

    private final float[] sums = new float[SLOTS];

    /** A running total of the known minutes before each slot. Only differences have a meaning. */
    private final int[] minutesBefore = new int[SLOTS + 1];

    /** The slot after the last one in the arrays. Never decreases. */
    private long end;

    /** Returns the slot that contains a minute. */
    static long slotOf(long minute) {
        return Math.floorDiv(minute, SLOT_MINUTES);
    }

    /** Shifts the history so that it ends before {@code slot}. The slots that are added are unknown. */
    void advanceTo(long slot) {
        int added = Math.clamp(slot - end, 0, SLOTS);
        int kept = SLOTS - added;
        System.arraycopy(peaks, added, peaks, 0, kept);
        System.arraycopy(sums, added, sums, 0, kept);
        System.arraycopy(minutesBefore, added, minutesBefore, 0, kept + 1);
        Arrays.fill(peaks, kept, SLOTS, 0);
        Arrays.fill(sums, kept, SLOTS, 0);
        Arrays.fill(minutesBefore, kept + 1, SLOTS + 1, minutesBefore[kept]);
        end = Math.max(end, slot);
    }

    /** Records the load of one more minute of a slot that is in the history. */
    void add(long slot, double load) {
        int index = index(slot);
        peaks[index] = Math.max(peaks[index], Float.floatToRawIntBits((float) load));
        sums[index] += (float) load;
        for (int later = index + 1; later <= SLOTS; later++) {
            minutesBefore[later]++;
        }
    }

    private int index(long slot) {
        return Math.clamp(slot - end + SLOTS, 0, SLOTS);
    }

    int knownMinutes(long from, long to) {
        return minutesBefore[index(to)] - minutesBefore[index(from)];
    }

    /** Returns the greatest load, or 0 if none is known. */
    double peak(long from, long to) {
        int peak = 0;
        for (int i = index(from), last = index(to); i < last; i++) {
            peak = Math.max(peak, peaks[i]);
        }
        return Float.intBitsToFloat(peak);
    }

    /** Returns the mean of the known minutes, or 0 if there are none. */
    double mean(long from, long to) {
        double sum = 0;
        for (int i = index(from), last = index(to); i < last; i++) {
            sum += sums[i];
        }
        return sum / Math.max(1, knownMinutes(from, to));
    }

    /** Multiplies the loads of all slots before {@code to}. */
    void scale(long to, double factor) {
        for (int i = 0, last = index(to); i < last; i++) {
            peaks[i] = Float.floatToRawIntBits(Float.intBitsToFloat(peaks[i]) * (float) factor);
            sums[i] *= (float) factor;
        }
    }

    void write(ByteBuffer out) {
        out.putLong(end);
        for (int i = 0; i < SLOTS; i++) {
            out.putInt(peaks[i]).putFloat(sums[i]).put((byte) (minutesBefore[i + 1] - minutesBefore[i]));
        }
    }

    void read(ByteBuffer in) {
        end = in.getLong();
        for (int i = 0; i < SLOTS; i++) {
            peaks[i] = in.getInt();
            sums[i] = in.getFloat();
            minutesBefore[i + 1] = minutesBefore[i] + in.get();
        }
    }
}
