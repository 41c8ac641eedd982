package io.headgate.cache.purge;

import java.io.IOException;
import java.util.Arrays;

/** A journal's file in memory, on a disk that can fail. */
public final class MemoryJournalStorage implements JournalStorage {
    /** The state of the disk. */
    public enum Disk {
        WORKING,
        /** An append writes half of its record. Deleting works. */
        FULL,
        READ_ONLY
    }

    public byte[] content = new byte[0];
    public Disk disk = Disk.WORKING;

    @Override
    public boolean isMissing() {
        return content.length == 0;
    }

    @Override
    public byte[] read() {
        return content.clone();
    }

    @Override
    public void replace(byte[] next) throws IOException {
        require(disk == Disk.WORKING);
        content = next.clone();
    }

    @Override
    public void append(long offset, byte[] record, byte[] header) throws IOException {
        require(disk != Disk.READ_ONLY && content.length > 0);
        int written = disk == Disk.FULL ? record.length / 2 : record.length;
        content = Arrays.copyOf(content, Math.max(content.length, (int) offset + written));
        System.arraycopy(record, 0, content, (int) offset, written);
        require(disk == Disk.WORKING);
        System.arraycopy(header, 0, content, 0, header.length);
    }

    @Override
    public void delete() throws IOException {
        require(disk != Disk.READ_ONLY || content.length == 0);
        content = new byte[0];
    }

    private void require(boolean works) throws IOException {
        if (!works) {
            throw new IOException("the disk is " + disk);
        }
    }

    @Override
    public String toString() {
        return "memory";
    }
}
