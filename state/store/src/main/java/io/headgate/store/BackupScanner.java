package io.headgate.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Reads a backup in one pass and verifies every byte. It holds one record at a time and needs no scratch space.
 * Confined to one thread.
 */
public final class BackupScanner {
    private final MessageDigest digest = BackupFormat.digest();
    private final DigestInputStream from;
    private final StateDecoder decoder = new StateDecoder();
    private final RecordSink sink;
    private long offset;

    /** Receives the decoded records of a state. */
    interface RecordSink {
        /** Throws {@link CodecException} if the record is inconsistent with the preceding ones. */
        void add(StateRecord record) throws IOException;
    }

    /**
     * The identity of an intact backup.
     *
     * @param digest the file's SHA-256 trailer, as 64 hexadecimal digits
     */
    public record Summary(BackupHeader header, String digest) {}

    private BackupScanner(InputStream from, RecordSink sink) {
        this.from = new DigestInputStream(from, digest);
        this.sink = sink;
    }

    /** Returns whether a stream starts with the magic number of a backup. */
    public static boolean isBackup(InputStream from) throws IOException {
        byte[] magic = from.readNBytes(Long.BYTES);
        return magic.length == Long.BYTES && ByteBuffer.wrap(magic).getLong() == BackupFormat.MAGIC;
    }

    /**
     * Reads a backup to its end, and passes its contents to a visitor.
     *
     * @param from need not be buffered; not closed
     * @throws BackupException if the backup is damaged
     * @throws IOException if it cannot be read, or the visitor fails
     */
    public static Summary scan(InputStream from, BackupVisitor visitor) throws IOException {
        return records(from, new StateScan(visitor)::add);
    }

    /** As {@link #scan}, but the sink receives all records and checks their order itself. */
    static Summary records(InputStream from, RecordSink sink) throws IOException {
        return new BackupScanner(from, sink).read();
    }

    private Summary read() throws IOException {
        BackupHeader header = BackupFormat.readHeader(take(BackupFormat.HEADER_BYTES));
        int pieces = 0;
        while (readPiece(pieces, header)) {
            pieces++;
        }
        ByteBuffer zeros = take(BackupFormat.padding(offset));
        while (zeros.hasRemaining()) {
            if (zeros.get() != 0) {
                throw new BackupException(
                        offset - zeros.remaining() - 1, "non-zero padding after the end of the state");
            }
        }
        return new Summary(header, checkDigest());
    }

    /** Returns false for the empty piece that ends the state. */
    private boolean readPiece(int number, BackupHeader header) throws IOException {
        long begin = offset;
        ByteBuffer head = take(BackupFormat.PIECE_HEAD_BYTES);
        int length = head.getInt();
        if (length < 0 || length > BackupFormat.PIECE_BYTES) {
            throw new BackupException(
                    begin,
                    "chunk " + number + ": " + length + " bytes (expected: 0.." + BackupFormat.PIECE_BYTES + ")");
        }
        ByteBuffer bytes = take(length);
        if (head.getInt() != BackupFormat.checksum(number, bytes)) {
            throw new BackupException(begin, "chunk " + number + ": checksum mismatch");
        }
        try {
            decoder.add(bytes);
            for (StateRecord record = decoder.next(); record != null; record = decoder.next()) {
                if (record instanceof StateRecord.Header state) {
                    checkHeaders(header, state);
                }
                sink.add(record);
            }
            if (length == 0) {
                decoder.finish();
            }
        } catch (CodecException e) {
            throw new BackupException(begin, "chunk " + number + ": " + e.getMessage());
        }
        return length > 0;
    }

    private String checkDigest() throws IOException {
        byte[] computed = digest.digest();
        from.on(false);
        long begin = offset;
        ByteBuffer written = take(BackupFormat.DIGEST_BYTES);
        if (!written.equals(ByteBuffer.wrap(computed))) {
            throw new BackupException(begin, "SHA-256 mismatch for the whole file");
        }
        if (from.read() >= 0) {
            throw new BackupException(offset, "trailing bytes after the end of the backup");
        }
        return HexFormat.of().formatHex(computed);
    }

    private static void checkHeaders(BackupHeader header, StateRecord.Header state) {
        if (state.slot() != header.slot() || state.revision() != header.revision()) {
            throw new BackupException(
                    0,
                    "the backup contains slot " + state.slot() + ", revision " + state.revision() + " (expected: "
                            + header.slot() + ", " + header.revision() + ", according to its header)");
        }
    }

    private ByteBuffer take(int size) throws IOException {
        byte[] bytes = new byte[size];
        if (from.readNBytes(bytes, 0, size) < size) {
            throw new BackupException(offset, "the file is truncated: " + size + " more bytes were expected");
        }
        offset += size;
        return ByteBuffer.wrap(bytes);
    }
}
