package io.headgate.member.backup;

import io.headgate.base.PrivateFiles;
import io.headgate.base.UnitText;
import io.headgate.store.BackupException;
import io.headgate.store.BackupScanner;
import io.headgate.store.BackupVisitor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A directory of backups, which other members and operators may share. Blocks.
 *
 * @param storeDirectory the member's own data
 * @param reserveBytes the space that a backup leaves free if it is on the same file system as that
 */
record BackupDirectory(Path path, Path storeDirectory, long reserveBytes) {
    private static final int BUFFER_BYTES = 256 << 10;

    /** The bytes of a backup. */
    @FunctionalInterface
    interface Content {
        /** Fills the buffer, and returns whether there is more. */
        boolean write(ByteBuffer into) throws IOException;
    }

    /** Writes a backup, and gives it its name once it is durable and verified. A failure leaves no file. */
    Path add(BackupName name, Content content) throws IOException {
        PrivateFiles.createDirectories(path);
        deleteAll(name::isOwnPartial);
        Path partial = PrivateFiles.create(path, name.partialPrefix(), BackupName.PARTIAL_SUFFIX);
        try {
            write(partial, content);
            verify(partial);
            Path file = Files.move(partial, path.resolve(name.fileName()));
            PrivateFiles.syncDirectory(path);
            return file;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private void write(Path file, Content content) throws IOException {
        FileStore disk = Files.getFileStore(path);
        boolean holdsStore = disk.equals(Files.getFileStore(storeDirectory));
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            boolean hasMore = true;
            while (hasMore) {
                if (holdsStore && disk.getUsableSpace() < reserveBytes) {
                    throw new IOException("the backup would leave less than " + UnitText.size(reserveBytes)
                            + " free on the store's disk. Free some space, or use another disk.");
                }
                hasMore = content.write(buffer.clear());
                buffer.flip();
                while (buffer.hasRemaining()) {
                    channel.write(buffer);
                }
            }
            channel.force(/* metaData= */ true);
        }
    }

    private static void verify(Path file) throws IOException {
        try (InputStream input = Files.newInputStream(file)) {
            var _ = BackupScanner.scan(input, BackupVisitor.NONE);
        } catch (BackupException e) {
            throw new IOException("verification failed at byte " + e.offset() + ": " + e.getMessage(), e);
        }
    }

    /** Deletes the backups that a verified one replaces. */
    void rotate(BackupName verified, int keep) throws IOException {
        for (String file : verified.expired(files(), keep)) {
            Files.deleteIfExists(path.resolve(file));
        }
    }

    private void deleteAll(Predicate<String> isUnwanted) throws IOException {
        for (String file : files()) {
            if (isUnwanted.test(file)) {
                Files.deleteIfExists(path.resolve(file));
            }
        }
    }

    List<String> files() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(entry -> Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS))
                    .map(entry -> String.valueOf(entry.getFileName()))
                    .toList();
        }
    }
}
