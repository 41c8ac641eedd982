package io.headgate.cache.disk;

import io.headgate.base.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The right to change a tier's entries. The kernel releases it when the process exits. Confined to its holder. */
final class TierLock implements AutoCloseable {
    /** The files that this process has locked. It must not open one again: closing that would release the lock. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path file;
    private final FileChannel channel;
    private final @Nullable Object inode;

    private TierLock(Path file, FileChannel channel) throws IOException {
        this.file = file;
        this.channel = channel;
        inode = inode(file);
    }

    /** Creates the directory if necessary. Returns null if another tier has the lock. */
    static @Nullable TierLock tryAcquire(TierDirectory directory) throws IOException {
        PrivateFiles.createDirectories(directory.root());
        PrivateFiles.restrictToOwner(directory.root());
        Path file = new TierDirectory(directory.root().toRealPath()).lock();
        if (!HELD.add(file)) {
            return null;
        }
        FileChannel channel = null;
        TierLock lock = null;
        try {
            channel = PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            lock = channel.tryLock() == null ? null : new TierLock(file, channel);
            return lock;
        } finally {
            if (lock == null) {
                release(file, channel);
            }
        }
    }

    /** Returns false if the file has been deleted, as it is when an operator deletes the directory. */
    boolean isIntact() throws IOException {
        try {
            return Objects.equals(inode, inode(file));
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    private static @Nullable Object inode(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    @Override
    public void close() {
        release(file, channel);
    }

    private static void release(Path file, @Nullable FileChannel channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException _) {
            // The descriptor and its lock are released regardless, and the file is empty.
        } finally {
            HELD.remove(file);
        }
    }
}
