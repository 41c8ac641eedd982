package io.headgate.replica.protocol;

import io.headgate.base.ErrorText;
import io.headgate.replica.protocol.CommandBatch.Content;
import io.headgate.store.Bytes;
import io.headgate.store.CommandCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes a {@link CommandBatch} for the log. Format 1, all numbers big-endian:
 *
 * <pre>
 * header    format 1 byte = 1 · origin 8 · incarnation 8 · sequence 8 · time in milliseconds 8
 * contents  how many 4 · for each: kind 1 · length 4 · that many bytes
 * kinds     0 command of the store · 1 member of the directory · 2 format 4 ·
 *           3 wall time 8, command of the event store
 * </pre>
 *
 * The contents also travel by themselves, from the member whose clients sent them to the leader, which puts the header
 * before them without reading them.
 */
public final class BatchCodec {
    static final int HEADER_BYTES = 1 + 4 * Long.BYTES;

    /** The encoding overhead of a batch with one item. */
    public static final int SINGLE_ITEM_OVERHEAD_BYTES = HEADER_BYTES + Integer.BYTES + 1 + Integer.BYTES;

    private static final byte FORMAT = 1;
    private static final byte STORE = 0;
    private static final byte DIRECTORY = 1;
    private static final byte CLUSTER_FORMAT = 2;
    private static final byte EVENTS = 3;

    private BatchCodec() {}

    public static byte[] encodeContents(List<Content> contents) {
        int[] sizes = new int[contents.size()];
        int total = Integer.BYTES;
        for (int i = 0; i < sizes.length; i++) {
            sizes[i] = switch (contents.get(i)) {
                case Content.ForStore(var command) -> CommandCodec.size(command);
                case Content.ForDirectory(var entry) -> DirectoryCodec.size(entry);
                case Content.ForFormat _ -> Integer.BYTES;
                case Content.ForEvents events -> events.size();
            };
            total = Math.addExact(total, 1 + Integer.BYTES + sizes[i]);
        }
        ByteBuffer into = ByteBuffer.allocate(total).putInt(sizes.length);
        for (int i = 0; i < sizes.length; i++) {
            switch (contents.get(i)) {
                case Content.ForStore(var command) -> {
                    into.put(STORE).putInt(sizes[i]);
                    CommandCodec.encode(command, into);
                }
                case Content.ForDirectory(var entry) -> {
                    into.put(DIRECTORY).putInt(sizes[i]);
                    DirectoryCodec.encode(entry, into);
                }
                case Content.ForFormat(var format) ->
                    into.put(CLUSTER_FORMAT).putInt(sizes[i]).putInt(format);
                case Content.ForEvents(var wallMillis, var command) ->
                    command.copyTo(into.put(EVENTS).putInt(sizes[i]).putLong(wallMillis));
            }
        }
        return into.array();
    }

    /** Encodes a batch by prepending its header to the already encoded items. */
    public static byte[] join(BatchId id, long timeMillis, byte[] contents) {
        return ByteBuffer.allocate(HEADER_BYTES + contents.length)
                .put(FORMAT)
                .putLong(id.origin())
                .putLong(id.incarnation())
                .putLong(id.sequence())
                .putLong(timeMillis)
                .put(contents)
                .array();
    }

    /**
     * Decodes a batch.
     *
     * @param localContents returns the items of a batch that this member created, which saves decoding them; null for
     *     any other batch
     * @throws MalformedDataException if the bytes are not a valid batch
     */
    public static CommandBatch decode(ByteBuffer from, Function<BatchId, @Nullable List<Content>> localContents) {
        try {
            byte format = from.get();
            if (format != FORMAT) {
                throw new MalformedDataException("unsupported batch format " + format + " (expected: " + FORMAT + ")");
            }
            BatchId id = new BatchId(from.getLong(), from.getLong(), from.getLong());
            long timeMillis = from.getLong();
            List<Content> known = localContents.apply(id);
            return new CommandBatch(id, timeMillis, known == null ? decodeContents(from) : known);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedDataException("malformed batch: " + ErrorText.of(e));
        }
    }

    private static List<Content> decodeContents(ByteBuffer from) {
        int count = from.getInt();
        if (count < 0 || count > from.remaining() / (1 + Integer.BYTES)) {
            throw new MalformedDataException("malformed batch: " + count + " items in " + from.remaining() + " bytes");
        }
        List<Content> contents = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            byte kind = from.get();
            int length = from.getInt();
            if (length < 0 || length > from.remaining()) {
                throw new MalformedDataException(
                        "malformed batch: an item of " + length + " bytes in " + from.remaining());
            }
            ByteBuffer one = from.slice(from.position(), length);
            from.position(from.position() + length);
            contents.add(
                    switch (kind) {
                        case STORE -> new Content.ForStore(CommandCodec.decode(one));
                        case DIRECTORY -> new Content.ForDirectory(DirectoryCodec.decode(one));
                        case CLUSTER_FORMAT -> new Content.ForFormat(one.getInt());
                        case EVENTS -> new Content.ForEvents(one.getLong(), rest(one));
                        default ->
                            throw new MalformedDataException("unknown batch item type " + kind + " (expected: 0..3)");
                    });
        }
        return contents;
    }

    private static Bytes rest(ByteBuffer from) {
        byte[] rest = new byte[from.remaining()];
        from.get(rest);
        return Bytes.wrap(rest);
    }
}
