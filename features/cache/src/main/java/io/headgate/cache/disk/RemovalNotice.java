package io.headgate.cache.disk;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Removals that one process passes to the others on its directory, present or future.
 *
 * @param removesAll whether no file that exists may be served
 * @param urls to be removed from memory as well
 */
record RemovalNotice(boolean removesAll, List<Long> keyIds, List<Long> urlIds, List<String> urls) {
    static final RemovalNotice ALL = new RemovalNotice(true, List.of(), List.of(), List.of());

    private static final int MAGIC = 0x48474352; // HGCR
    private static final int VERSION = 1;

    boolean isEmpty() {
        return !removesAll && keyIds.isEmpty() && urlIds.isEmpty() && urls.isEmpty();
    }

    byte[] encode() throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeInt(MAGIC);
        out.writeInt(VERSION);
        out.writeBoolean(removesAll);
        StoredFields.writeIds(out, keyIds);
        StoredFields.writeIds(out, urlIds);
        StoredFields.writeTexts(out, urls);
        out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        return bytes.toByteArray();
    }

    /** Returns {@link #ALL} for a damaged notice or one of another version, because it might name any entry. */
    static RemovalNotice decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int end = bytes.length - Integer.BYTES;
        try {
            if (in.getInt() != MAGIC || in.getInt() != VERSION || in.getInt(end) != checksum(bytes, end)) {
                return ALL;
            }
            return new RemovalNotice(
                    in.get() != 0, StoredFields.readIds(in), StoredFields.readIds(in), StoredFields.readTexts(in));
        } catch (BufferUnderflowException _) {
            return ALL;
        }
    }

    private static int checksum(byte[] bytes, int length) {
        var checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }
}
