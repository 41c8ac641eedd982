package io.headgate.pages;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.CRC32C;

/**
 * The location and checksum of bytes on one or more pages. Immutable.
 *
 * <pre>
 * length (varint) · checksum 4 · for each run of adjacent pages: first page (varint), pages (varint)
 * </pre>
 */
final class PageExtent {
    static final int PAGE_BYTES = 4096;

    private final int length;
    private final int checksum;

    /** Pairs of first page and number of pages, in ascending order. */
    private final int[] runs;

    PageExtent(int length, int checksum, int[] runs) {
        this.length = length;
        this.checksum = checksum;
        this.runs = runs;
    }

    static int pagesFor(long bytes) {
        return Math.toIntExact(Math.ceilDiv(bytes, PAGE_BYTES));
    }

    static int checksum(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    int length() {
        return length;
    }

    boolean matches(byte[] bytes) {
        return checksum(bytes) == checksum;
    }

    int runs() {
        return runs.length / 2;
    }

    int start(int run) {
        return runs[2 * run];
    }

    int pages(int run) {
        return runs[2 * run + 1];
    }

    int firstPage() {
        return runs[0];
    }

    int lastPage() {
        return start(runs() - 1) + pages(runs() - 1) - 1;
    }

    /** Sets the bits of these pages to {@code isUsed}. */
    void mark(BitSet pages, boolean isUsed) {
        for (int run = 0; run < runs(); run++) {
            pages.set(start(run), start(run) + pages(run), isUsed);
        }
    }

    /** Returns an upper bound for the size of the encoding. */
    int maxEncodedBytes() {
        return Integer.BYTES + Varints.MAX_BYTES * (1 + runs.length);
    }

    void encode(ByteBuffer into) {
        Varints.put(into, length);
        into.putInt(checksum);
        for (int number : runs) {
            Varints.put(into, number);
        }
    }

    static PageExtent decode(ByteBuffer from) {
        int length = (int) Varints.get(from);
        int checksum = from.getInt();
        int[] runs = new int[2];
        int size = 0;
        for (int left = pagesFor(length); left > 0; left -= runs[size - 1]) {
            runs = size < runs.length ? runs : Arrays.copyOf(runs, 2 * size);
            runs[size++] = (int) Varints.get(from);
            runs[size++] = (int) Varints.get(from);
        }
        return new PageExtent(length, checksum, size == runs.length ? runs : Arrays.copyOf(runs, size));
    }
}
