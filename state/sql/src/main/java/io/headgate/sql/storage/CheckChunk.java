package io.headgate.sql.storage;

import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.number.NumericValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of pending checks, packed into bytes. Confined to the session's thread.
 *
 * <p>A check is the number of its shape, which has all but its values, and then each value after a tag. A check of an
 * integer key takes 6 bytes, and one of a UUID 18. Values that are rare in keys stay objects.
 */
final class CheckChunk {
    /** Small enough to free the heap gradually while checks run. */
    private static final int FULL_BYTES = 63 << 10;

    private static final int INITIAL_BYTES = 64;
    private static final int OBJECT_BYTES = 48;

    private enum Kind {
        REFERENCING,
        DELETED,
        UPDATED,
        UNIQUE,
        WHOLE_TABLE
    }

    private enum Tag {
        NULL,
        SHORT,
        INT,
        SMALL_LONG,
        LONG,
        UUID_BITS,
        TEXT,
        NUMERIC,
        BYTES,
        OBJECT;

        static final List<Tag> ALL = List.of(values());
    }

    /** The fields that checks share. {@code changed} is the table whose change caused them. */
    private record Shape(Kind kind, int table, int constraint, Deferral deferral, int changed, int width) {}

    /** A length to which the chunk can be cut back. */
    record Mark(int bytes, int shapes, int objects) {}

    private final List<Shape> shapes = new ArrayList<>();
    private final List<Object> objects = new ArrayList<>();
    private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BYTES);
    private long objectBytes;

    boolean isFull() {
        return heapBytes() >= FULL_BYTES || shapes.size() == Byte.MAX_VALUE;
    }

    long heapBytes() {
        return buffer.position() + objectBytes + (long) OBJECT_BYTES * shapes.size();
    }

    /** Frees the room for more checks. */
    void trim() {
        resize(buffer.position());
    }

    boolean involves(int table) {
        return shapes.stream().anyMatch(shape -> shape.changed == table);
    }

    Mark mark() {
        return new Mark(buffer.position(), shapes.size(), objects.size());
    }

    void truncate(Mark mark) {
        buffer.position(mark.bytes);
        shapes.subList(mark.shapes, shapes.size()).clear();
        while (objects.size() > mark.objects) {
            objectBytes -= sizeOf(objects.removeLast());
        }
    }

    void add(PendingCheck check) {
        switch (check) {
            case PendingCheck.Referencing row -> add(Kind.REFERENCING, row, row.table(), row.values());
            case PendingCheck.Unique row -> add(Kind.UNIQUE, row, row.table(), row.values());
            case PendingCheck.WholeTable all -> add(Kind.WHOLE_TABLE, all, all.table(), List.of());
            case PendingCheck.Referenced row -> {
                List<@Nullable Object> after = row.after();
                add(after == null ? Kind.DELETED : Kind.UPDATED, row, row.parent(), row.before());
                if (after != null) {
                    after.forEach(this::write);
                }
            }
        }
    }

    private void add(Kind kind, PendingCheck check, int changed, List<@Nullable Object> values) {
        var shape = new Shape(kind, check.table(), check.constraint(), check.deferral(), changed, values.size());
        int number = shapes.indexOf(shape);
        if (number < 0) {
            number = shapes.size();
            shapes.add(shape);
        }
        room(1).put((byte) number);
        values.forEach(this::write);
    }

    private void write(@Nullable Object value) {
        switch (value) {
            case null -> tagged(Tag.NULL, 0);
            case Short number -> tagged(Tag.SHORT, Short.BYTES).putShort(number);
            case Integer number -> tagged(Tag.INT, Integer.BYTES).putInt(number);
            case Long number
            when number == number.intValue() ->
                tagged(Tag.SMALL_LONG, Integer.BYTES).putInt(number.intValue());
            case Long number -> tagged(Tag.LONG, Long.BYTES).putLong(number);
            case UUID id ->
                tagged(Tag.UUID_BITS, 2 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits());
            case String text -> writeSized(Tag.TEXT, text.getBytes(StandardCharsets.UTF_8));
            case NumericValue number
            when number.isFinite() ->
                writeSized(Tag.NUMERIC, number.decimal().toPlainString().getBytes(StandardCharsets.UTF_8));
            case byte[] bytes -> writeSized(Tag.BYTES, bytes);
            default -> {
                tagged(Tag.OBJECT, Integer.BYTES).putInt(objects.size());
                objects.add(value);
                objectBytes += sizeOf(value);
            }
        }
    }

    private static long sizeOf(@Nullable Object value) {
        return OBJECT_BYTES
                + switch (value) {
                    case ArrayValue array ->
                        IntStream.range(0, array.size())
                                .mapToLong(i -> sizeOf(array.get(i)))
                                .sum();
                    case JsonbValue json -> Types.JSONB.codec().heapBytes(json);
                    case NumericValue number -> Types.NUMERIC.codec().heapBytes(number);
                    case String text -> 2L * text.length();
                    case byte[] bytes -> bytes.length;
                    case null, default -> 0;
                };
    }

    private void writeSized(Tag tag, byte[] bytes) {
        tagged(tag, Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes);
    }

    private ByteBuffer tagged(Tag tag, int bytes) {
        return room(1 + bytes).put((byte) Tag.ALL.indexOf(tag));
    }

    private ByteBuffer room(int bytes) {
        if (buffer.remaining() < bytes) {
            resize(Math.max(2 * buffer.capacity(), buffer.position() + bytes));
        }
        return buffer;
    }

    private void resize(int capacity) {
        buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
    }

    void forEach(Consumer<PendingCheck> action) {
        for (ByteBuffer in = buffer.duplicate().flip(); in.hasRemaining(); ) {
            action.accept(readCheck(in, shapes.get(in.get())));
        }
    }

    private PendingCheck readCheck(ByteBuffer in, Shape shape) {
        List<@Nullable Object> values = readValues(in, shape.width);
        return switch (shape.kind) {
            case REFERENCING -> new PendingCheck.Referencing(shape.table, shape.constraint, shape.deferral, values);
            case UNIQUE -> new PendingCheck.Unique(shape.table, shape.constraint, shape.deferral, values);
            case WHOLE_TABLE -> new PendingCheck.WholeTable(shape.table, shape.constraint, shape.deferral);
            case DELETED, UPDATED ->
                new PendingCheck.Referenced(
                        shape.table,
                        shape.constraint,
                        shape.deferral,
                        shape.changed,
                        values,
                        shape.kind == Kind.UPDATED ? readValues(in, shape.width) : null);
        };
    }

    private List<@Nullable Object> readValues(ByteBuffer in, int count) {
        var values = new ArrayList<@Nullable Object>(count);
        for (int i = 0; i < count; i++) {
            values.add(read(in));
        }
        return values;
    }

    private @Nullable Object read(ByteBuffer in) {
        return switch (Tag.ALL.get(in.get())) {
            case NULL -> null;
            case SHORT -> in.getShort();
            case INT -> in.getInt();
            case SMALL_LONG -> (long) in.getInt();
            case LONG -> in.getLong();
            case UUID_BITS -> new UUID(in.getLong(), in.getLong());
            case TEXT -> new String(readSized(in), StandardCharsets.UTF_8);
            case NUMERIC -> NumericValue.parse(new String(readSized(in), StandardCharsets.UTF_8));
            case BYTES -> readSized(in);
            case OBJECT -> objects.get(in.getInt());
        };
    }

    private static byte[] readSized(ByteBuffer in) {
        var bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }
}
