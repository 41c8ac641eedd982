package io.headgate.etcd.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.LongConsumer;

/**
 * The SHA-256 trailer of an etcd snapshot, computed over everything before it. A member's own database file has none.
 * In both, the content is a multiple of 512 bytes, which is also how etcd's tools distinguish them.
 *
 * @param contentBytes the size of the file without the trailer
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
     * Compares the hash with the content.
     *
     * @param progress receives the number of bytes read
     * @throws EtcdSnapshotException if they differ
     */
    void check(LongConsumer progress) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer stored = ByteBuffer.allocate(BYTES);
            read(channel, contentBytes, stored);
            if (!stored.equals(ByteBuffer.wrap(compute(channel, contentBytes, progress)))) {
                throw new EtcdSnapshotException(contentBytes, "SHA-256 mismatch: the snapshot is corrupt");
            }
        }
    }

    /**
     * Appends the hash to a database, and returns it in hexadecimal. It reads the file back, because the first pages of
     * a database are written last.
     */
    static String append(FileChannel channel, long contentBytes, LongConsumer progress) throws IOException {
        byte[] hash = compute(channel, contentBytes, progress);
        ByteBuffer trailer = ByteBuffer.wrap(hash);
        while (trailer.hasRemaining()) {
            channel.write(trailer, contentBytes + trailer.position());
        }
        return HexFormat.of().formatHex(hash);
    }

    private static byte[] compute(FileChannel channel, long contentBytes, LongConsumer progress) throws IOException {
        MessageDigest digest = sha256();
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        long at = 0;
        while (at < contentBytes) {
            read(channel, at, buffer.clear().limit((int) Math.min(BUFFER_BYTES, contentBytes - at)));
            at += buffer.remaining();
            digest.update(buffer);
            progress.accept(at);
        }
        return digest.digest();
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
            throw new IllegalStateException("SHA-256 is unavailable", e);
        }
    }
}
