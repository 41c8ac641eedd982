package io.headgate.proxy.accesslog;

import io.headgate.proxy.message.ByteSink;
import java.util.Arrays;
import java.util.IdentityHashMap;

/**
 * One worker's pending lines for all destinations, in one buffer, so that memory does not grow with the number of logs.
 * Confined to that worker's event loop.
 */
final class LineBatch {
    static final int BYTES = 32 * 1024;

    private static final AccessLog NONE = _ -> {};

    private final ByteSink lines = new ByteSink(BYTES + 8192);

    // Runs of consecutive lines with the same destination.
    private AccessLog[] destinations = new AccessLog[16];
    private int[] ends = new int[16];
    private int runs;

    /** Returns the buffer to append a line to. Discards whatever was appended after the last {@link #endLine}. */
    ByteSink beginLine() {
        lines.retract(lines.length() - length());
        return lines;
    }

    void endLine(AccessLog destination) {
        lines.put('\n');
        if (runs == 0 || !destinations[runs - 1].equals(destination)) {
            if (runs == ends.length) {
                destinations = Arrays.copyOf(destinations, 2 * runs);
                ends = Arrays.copyOf(ends, 2 * runs);
            }
            destinations[runs++] = destination;
        }
        ends[runs - 1] = lines.length();
    }

    /** Returns the number of bytes in complete lines. */
    int length() {
        return start(runs);
    }

    private int start(int run) {
        return run == 0 ? 0 : ends[run - 1];
    }

    /** Passes each destination its lines, in one array. */
    void flush() {
        if (runs == 1) {
            destinations[0].accept(Arrays.copyOf(lines.bytes(), ends[0]));
        } else if (runs > 1) {
            distribute();
        }
        Arrays.fill(destinations, 0, runs, NONE);
        runs = 0;
    }

    private void distribute() {
        var shares = new IdentityHashMap<AccessLog, Share>();
        for (int run = 0; run < runs; run++) {
            shares.computeIfAbsent(destinations[run], _ -> new Share()).size += ends[run] - start(run);
        }
        for (int run = 0; run < runs; run++) {
            shares.computeIfAbsent(destinations[run], _ -> new Share()).add(lines.bytes(), start(run), ends[run]);
        }
        shares.forEach((destination, share) -> destination.accept(share.bytes));
    }

    private static final class Share {
        int size;
        byte[] bytes = {};
        int filled;

        void add(byte[] source, int from, int to) {
            if (filled == 0) {
                bytes = new byte[size];
            }
            System.arraycopy(source, from, bytes, filled, to - from);
            filled += to - from;
        }
    }
}
