package io.headgate.pages;

import io.headgate.disk.DiskFile;
import io.headgate.disk.SyncOutcome;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Adds two faults to a simulated file: lost writes, and root blocks that tear within a sector. A root block differs
 * from its predecessor in one sector only, so the simulated disk alone would always write it atomically.
 */
final class UnreliableFile implements DiskFile {
    private final DiskFile file;
    private final BooleanSupplier losesWrite;

    UnreliableFile(DiskFile file, BooleanSupplier losesWrite) {
        this.file = file;
        this.losesWrite = losesWrite;
    }

    @Override
    public void write(long position, ByteBuffer from) {
        if (position + from.remaining() <= size() && losesWrite.getAsBoolean()) {
            from.position(from.limit());
            return;
        }
        if (position < RootBlock.BYTES && from.remaining() == PageExtent.PAGE_BYTES) {
            ByteBuffer torn = ByteBuffer.allocate(PageExtent.PAGE_BYTES);
            read(position, torn);
            // The new checksum with the old contents. A power failure may keep this write and lose the next one.
            file.write(position, torn.clear().put(0, from, from.position(), 16));
        }
        file.write(position, from);
    }

    @Override
    public long size() {
        return file.size();
    }

    @Override
    public int read(long position, ByteBuffer into) {
        return file.read(position, into);
    }

    @Override
    public void truncate(long size) {
        file.truncate(size);
    }

    @Override
    public void sync(Consumer<SyncOutcome> completion) {
        file.sync(completion);
    }
}
