package io.headgate.etcd;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.LongConsumer;

/**
 * The SHA-256 trailer of an etcd snapshot, computed over everything before it. A member's own database file has none.
 * In both, the content is a multiple of 512 bytes, which is also how etcd's tools distinguish them.
 *
 * @param contentBytes how many bytes come before it
 */
record SnapshotHash(Path file, long contentBytes, boolean isThere) {
    private static final int BYTES = 32;
    private static final int BLOCK_BYTES = 512;
    private static final int BUFFER_BYTES = 1 << 20;

    /** @throws EtcdSnapshotException if the file has the size of neither */
    static SnapshotHash of(Path file) throws IOException {
        long size = Files.size(file);
        long rest = size % BLOCK_BYTES;
        if (rest != 0 && rest != BYTES) {
            throw new EtcdSnapshotException("the file is truncated or has trailing data: " + size
                    + " bytes (expected: a multiple of " + BLOCK_BYTES + ", plus " + BYTES + " for a snapshot's hash)");
        }
        return new SnapshotHash(file, size - rest, rest == BYTES);
    }

    /**
     * Compares the hash with what is before it.
     *
     * @param progress told how many bytes have been read
     * @throws EtcdSnapshotException if they do not fit
     */
    void check(LongConsumer progress) throws IOException {
        MessageDigest digest = sha256();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long at = 0;
            while (at < contentBytes) {
                read(channel, at, buffer.clear().limit((int) Math.min(BUFFER_BYTES, contentBytes - at)));
                at += buffer.remaining();
                digest.update(buffer);
                progress.accept(at);
            }
            read(channel, contentBytes, buffer.clear().limit(BYTES));
        }
        if (!buffer.equals(ByteBuffer.wrap(digest.digest()))) {
            throw new EtcdSnapshotException(contentBytes, "SHA-256 mismatch: the snapshot is corrupt");
        }
    }

    private static void read(FileChannel channel, long at, ByteBuffer into) throws IOException {
        while (into.hasRemaining()) {
            if (channel.read(into, at + into.position()) < 0) {
                throw new IOException("the file shrank while it was read");
            }
        }
        into.flip();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
