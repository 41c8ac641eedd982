package io.headgate.bbolt;

import java.lang.foreign.MemorySegment;

/** Looks up the pages of a bbolt file by number. */
record BoltPageTable(MemorySegment file, BoltMetaPage meta) {

    /**
     * A page with all that belongs to it.
     *
     * @param from what names it, in the file
     */
    MemorySegment bytes(long number, long from) {
        if (number < 2 || number >= meta.pages()) {
            throw new BoltException(
                    from, "page " + Long.toUnsignedString(number) + " (expected: 2.." + (meta.pages() - 1) + ")");
        }
        long offset = offset(number);
        long named = file.get(BoltPage.LONG, offset);
        if (named != number) {
            throw new BoltException(
                    offset,
                    "page " + Long.toUnsignedString(named) + " (expected: " + number + ", according to its offset)");
        }
        long further = Integer.toUnsignedLong(file.get(BoltPage.INT, offset + 12));
        if (further >= meta.pages() - number) {
            throw new BoltException(
                    offset + 12,
                    "page " + number + " has " + further + " overflow pages (expected: at most "
                            + (meta.pages() - number - 1) + ")");
        }
        return file.asSlice(offset, (1 + further) * meta.pageBytes());
    }

    /** A branch or leaf. */
    BoltPage page(long number, long from) {
        return new BoltPage(bytes(number, from), offset(number));
    }

    long offset(long number) {
        return number * meta.pageBytes();
    }
}
