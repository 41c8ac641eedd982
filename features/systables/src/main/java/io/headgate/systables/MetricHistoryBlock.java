package io.headgate.systables;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A delta-encoded block of up to {@value #FRAMES} consecutive snapshots (frames) of metric values. A frame stores only
 * the differences from the previous one, so a constant value costs nothing and a rising counter costs two or three
 * bytes.
 *
 * <pre>
 *   frame  = milliseconds since the last frame, how many numbers differ, numbers
 *   number = (places since the last one that differs) * 4 + kind, difference
 * </pre>
 *
 * <p>All fields are Protocol Buffers varints, seven bits per byte. Depending on its kind, a difference is an integer, a
 * whole number of millionths, or the XOR of the bits, so the encoding is lossless. Places are indexes into {@link
 * #series}; an absent series has the value NaN.
 *
 * <p>Confined to one thread, apart from {@link View}.
 */
final class MetricHistoryBlock {
    /** Ten minutes. A question that looks for one moment reads at most so many frames. */
    static final int FRAMES = 60;

    private static final int WHOLE = 0;
    private static final int MILLIONTHS = 1;
    private static final int BITS = 2;
    private static final double[] SCALES = {1, 1e6};

    /** Doubles have each whole number up to here. */
    private static final double MOST_WHOLE = 1L << 52;

    /** What a name that is new in this block takes: a record, two lists and texts that others have, too. */
    private static final int NAME_BYTES = 250;

    private static final int PLACE_BYTES = 16;

    private final List<MetricSeries> series;
    private final Map<MetricSeries, Integer> places = new HashMap<>();
    private double[] last;
    private double[] next;
    private byte[] bytes = new byte[1024];
    private int length;
    private int frames;
    private final long startMillis;
    private long lastMillis;
    private int newNames;

    /** @param known the series present at the end of the previous block, which keep their order */
    MetricHistoryBlock(long startMillis, List<MetricSeries> known) {
        this.startMillis = startMillis;
        lastMillis = startMillis;
        series = new ArrayList<>(known);
        for (int i = 0; i < known.size(); i++) {
            places.put(known.get(i), i);
        }
        last = new double[Math.max(16, known.size())];
        next = new double[last.length];
        Arrays.fill(last, Double.NaN);
        Arrays.fill(next, Double.NaN);
    }

    /** Takes a number of the next frame; false if there would be more of them than {@code most}. */
    boolean take(MetricSeries its, double value, int most) {
        Integer place = places.get(its);
        if (place == null) {
            if (series.size() >= most) {
                return false;
            }
            place = series.size();
            series.add(its);
            places.put(its, place);
            newNames++;
            if (place == last.length) {
                last = longer(last);
                next = longer(next);
            }
        }
        next[place] = value;
        return true;
    }

    private static double[] longer(double[] values) {
        double[] longer = Arrays.copyOf(values, values.length * 2);
        Arrays.fill(longer, values.length, longer.length, Double.NaN);
        return longer;
    }

    /** Ends the frame. */
    void end(long nowMillis) {
        put(nowMillis - lastMillis);
        lastMillis = nowMillis;
        int changed = 0;
        for (int i = 0; i < series.size(); i++) {
            changed += isSame(last[i], next[i]) ? 0 : 1;
        }
        put(changed);
        int before = -1;
        for (int i = 0; i < series.size(); i++) {
            if (!isSame(last[i], next[i])) {
                put(i - before - 1, last[i], next[i]);
                before = i;
            }
            last[i] = next[i];
            next[i] = Double.NaN;
        }
        frames++;
    }

    private static boolean isSame(double a, double b) {
        return Double.doubleToLongBits(a) == Double.doubleToLongBits(b);
    }

    private void put(int skipped, double from, double to) {
        for (int kind = WHOLE; kind <= MILLIONTHS; kind++) {
            double scaled = Math.rint(to * SCALES[kind]);
            long whole = (long) scaled;
            if (Math.abs(scaled) < MOST_WHOLE && isSame(whole / SCALES[kind], to)) {
                long difference = whole - base(from, SCALES[kind]);
                put((long) skipped << 2 | kind);
                put(difference << 1 ^ difference >> 63);
                return;
            }
        }
        put((long) skipped << 2 | BITS);
        put(Double.doubleToLongBits(from) ^ Double.doubleToLongBits(to));
    }

    /** What a difference counts from: the nearest there is to {@code from}, or 0. */
    private static long base(double from, double scale) {
        double scaled = Math.rint(from * scale);
        return Math.abs(scaled) < MOST_WHOLE ? (long) scaled : 0;
    }

    private void put(long value) {
        if (bytes.length - length < 10) {
            bytes = Arrays.copyOf(bytes, bytes.length + Math.max(1024, bytes.length / 4));
        }
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            bytes[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[length++] = (byte) rest;
    }

    boolean isFull() {
        return frames == FRAMES;
    }

    long lastMillis() {
        return lastMillis;
    }

    /** Returns the series that have a value in the last frame, in index order. */
    List<MetricSeries> present() {
        List<MetricSeries> present = new ArrayList<>();
        for (int i = 0; i < series.size(); i++) {
            if (!Double.isNaN(last[i])) {
                present.add(series.get(i));
            }
        }
        return present;
    }

    /** Nothing follows: gives back what is only needed to write. */
    void seal() {
        bytes = Arrays.copyOf(bytes, length);
        places.clear();
        last = new double[0];
        next = last;
    }

    /** What it takes, names included that no block before it has. */
    long size() {
        return bytes.length + (long) series.size() * PLACE_BYTES + (long) newNames * NAME_BYTES;
    }

    /** As it is now. What is written later goes behind it, or into another array. */
    View view() {
        return new View(startMillis, lastMillis, List.copyOf(series), bytes, length, frames);
    }

    /** What can be read while the block goes on. Immutable. */
    @SuppressWarnings("ArrayRecordComponent") // the bytes before length are never modified
    record View(long startMillis, long lastMillis, List<MetricSeries> series, byte[] bytes, int length, int frames) {
        Reader reader() {
            return new Reader(this);
        }
    }

    /** Goes from frame to frame. Confined to one thread. */
    static final class Reader {
        private final View view;
        private final double[] values;
        private int at;
        private int frame;
        private long millis;

        private Reader(View view) {
            this.view = view;
            millis = view.startMillis;
            values = new double[view.series.size()];
            Arrays.fill(values, Double.NaN);
        }

        /** Whether there was another frame. */
        boolean next() {
            if (frame == view.frames) {
                return false;
            }
            frame++;
            millis += read();
            int place = -1;
            for (long left = read(); left > 0; left--) {
                long head = read();
                place += (int) (head >>> 2) + 1;
                values[place] = value((int) head & 3, values[place], read());
            }
            return true;
        }

        private static double value(int kind, double from, long written) {
            if (kind == BITS) {
                return Double.longBitsToDouble(Double.doubleToLongBits(from) ^ written);
            }
            long difference = written >>> 1 ^ -(written & 1);
            return (base(from, SCALES[kind]) + difference) / SCALES[kind];
        }

        private long read() {
            long value = 0;
            for (int shift = 0; ; shift += 7) {
                byte next = view.bytes[at++];
                value |= (long) (next & 0x7f) << shift;
                if (next >= 0) {
                    return value;
                }
            }
        }

        long millis() {
            return millis;
        }

        /** NaN if it was not there. */
        double value(int place) {
            return values[place];
        }
    }
}
