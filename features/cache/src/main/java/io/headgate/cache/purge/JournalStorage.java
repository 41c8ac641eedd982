package io.headgate.cache.purge;

import io.headgate.base.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The file of a {@link PurgeJournal}. Every change is durable when it returns. {@code toString} names the file. */
public interface JournalStorage {
    boolean isMissing();

    /** Returns the content, which is empty if there is no file. */
    byte[] read() throws IOException;

    /** Creates or replaces the file atomically. */
    void replace(byte[] content) throws IOException;

    /** Writes {@code record} at {@code offset} of the existing file, and then {@code header} at its start. */
    void append(long offset, byte[] record, byte[] header) throws IOException;

    /** Deletes the file if it exists. */
    void delete() throws IOException;

    /** Returns the storage in a file that only its owner can read. */
    static JournalStorage at(Path file) {
        return new PrivateFile(file, file.toAbsolutePath().resolveSibling(".").normalize());
    }

    /** The storage in a real file. */
    record PrivateFile(Path file, Path directory) implements JournalStorage {
        /** Several times the size at which a journal is compacted. */
        private static final int MAX_BYTES = 32 << 20;

        @Override
        public boolean isMissing() {
            return !Files.isDirectory(directory) || Files.notExists(file);
        }

        @Override
        public byte[] read() throws IOException {
            if (isMissing()) {
                return new byte[0];
            }
            try (InputStream in = Files.newInputStream(file)) {
                return in.readNBytes(MAX_BYTES);
            }
        }

        @Override
        public void replace(byte[] content) throws IOException {
            PrivateFiles.createDirectories(directory);
            PrivateFiles.replaceVia(Path.of(file + ".new"), file, content);
        }

        @Override
        public void append(long offset, byte[] record, byte[] header) throws IOException {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                write(channel, offset, ByteBuffer.wrap(record));
                write(channel, 0, ByteBuffer.wrap(header));
                channel.force(/* metaData= */ false);
            }
        }

        private static void write(FileChannel channel, long offset, ByteBuffer bytes) throws IOException {
            while (bytes.hasRemaining()) {
                channel.write(bytes, offset + bytes.position());
            }
        }

        @Override
        public void delete() throws IOException {
            if (!isMissing()) {
                Files.deleteIfExists(file);
                PrivateFiles.syncDirectory(directory);
            }
        }

        @Override
        public String toString() {
            return file.toString();
        }
    }
}
