package io.headgate.sql.type;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.ArrayValue.Dimension;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.StringTokenizer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The codec of an array type. A modifier belongs to the elements. */
record ArrayCodec(DataType element, Notation notation) implements ValueCodec<ArrayValue> {
    /** The text formats of arrays. */
    enum Notation {
        BRACES,
        VECTOR
    }

    /** Returns the codec of {@code int2vector} or {@code oidvector}: arrays from subscript 0, separated by spaces. */
    static ArrayCodec vector(DataType element) {
        return new ArrayCodec(element, Notation.VECTOR);
    }

    @Override
    public ArrayValue parse(String text, ValueContext context) {
        return parse(text, NO_MODIFIER, context);
    }

    @Override
    public ArrayValue parse(String text, int modifier, ValueContext context) {
        ArrayValue items = notation == Notation.BRACES ? new ArrayLiteralParser(text).parse() : splitVector(text);
        return items.convert(element, item -> {
            context.checkCancelled();
            return element.codec().parse((String) item, modifier, context);
        });
    }

    private static ArrayValue splitVector(String text) {
        var words = new StringTokenizer(text);
        List<Dimension> shape = List.of(new Dimension(0, words.countTokens()));
        var items = new Object[ArrayValue.checkedSize(shape)];
        Arrays.setAll(items, _ -> words.nextToken());
        return ArrayValue.of(shape, items);
    }

    @Override
    public String format(ArrayValue value, ValueContext context) {
        if (notation == Notation.VECTOR) {
            return value.elements().stream().map(String::valueOf).collect(Collectors.joining(" "));
        }
        if (value.size() == 0) {
            return "{}";
        }
        var out = new StringBuilder();
        if (value.dimensions().stream().anyMatch(dimension -> dimension.lowerBound() != 1)) {
            out.append(ArrayValue.bounds(value.dimensions())).append('=');
        }
        formatLevel(value, 0, 0, out, context);
        return out.toString();
    }

    /** Appends the sub-array that starts at an offset, and returns the offset after it. */
    private int formatLevel(ArrayValue value, int level, int start, StringBuilder out, ValueContext context) {
        if (level == value.dimensions().size()) {
            Object item = value.get(start);
            context.checkCancelled();
            out.append(item == null ? "NULL" : quote(element.codec().format(item, context)));
            ContainerCodecs.checkLength(out.length());
            return start + 1;
        }
        int offset = start;
        for (int i = 0; i < value.dimensions().get(level).length(); i++) {
            out.append(i == 0 ? '{' : ',');
            offset = formatLevel(value, level + 1, offset, out, context);
        }
        out.append('}');
        return offset;
    }

    private static String quote(String item) {
        return ContainerCodecs.needsQuotes(item, "{},\"\\") || item.equalsIgnoreCase("NULL")
                ? '"' + item.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
                : item;
    }

    @Override
    public ArrayValue receive(ByteBuffer in, ValueContext context) {
        int rank = ContainerCodecs.readInt(in);
        int flags = ContainerCodecs.readInt(in);
        if (rank < 0 || (flags & ~1) != 0) {
            throw ContainerCodecs.invalidBinary("invalid array header");
        }
        ArrayValue.checkRank(rank);
        checkElementType(ContainerCodecs.readInt(in));
        var shape = new ArrayList<Dimension>();
        for (int i = 0; i < rank; i++) {
            int length = ContainerCodecs.readInt(in);
            shape.add(new Dimension(ContainerCodecs.readInt(in), length));
        }
        @Nullable Object[] items = new Object[ArrayValue.checkedSize(shape)];
        long bytes = 0;
        for (int i = 0; i < items.length; i++) {
            context.checkCancelled();
            items[i] = ContainerCodecs.readItem(element, in, context);
            bytes = ArrayValue.addHeap(bytes, element, items[i]);
        }
        if (in.hasRemaining()) {
            throw ContainerCodecs.invalidBinary("incorrect binary data format");
        }
        return ArrayValue.of(shape, items);
    }

    /** The id of a user-defined type differs between databases, so only built-in types are compared. */
    private void checkElementType(int oid) {
        if (oid != element.oid()
                && Types.byOid(oid).isPresent()
                && Types.byOid(element.oid()).isPresent()) {
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH,
                    "binary data has array element type " + oid + " instead of expected " + element.oid());
        }
    }

    @Override
    public byte[] send(ArrayValue value, ValueContext context) {
        List<Dimension> shape =
                notation == Notation.VECTOR ? List.of(new Dimension(0, value.size())) : value.dimensions();
        var out = new ByteArrayOutputStream();
        ContainerCodecs.writeInt(shape.size(), out);
        ContainerCodecs.writeInt(value.elements().contains(null) ? 1 : 0, out);
        ContainerCodecs.writeInt(element.oid(), out);
        for (Dimension dimension : shape) {
            ContainerCodecs.writeInt(dimension.length(), out);
            ContainerCodecs.writeInt(dimension.lowerBound(), out);
        }
        for (Object item : value.elements()) {
            ContainerCodecs.writeItem(element, item, out, context);
        }
        return out.toByteArray();
    }

    @Override
    public boolean isOrdered() {
        return element.codec().isOrdered();
    }

    @Override
    public int compare(ArrayValue left, ArrayValue right) {
        ContainerCodecs.requireOrder(element);
        int bySize = Integer.compare(left.size(), right.size());
        if (bySize != 0 && notation == Notation.VECTOR && element == Types.OID) {
            return bySize;
        }
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            int order = ContainerCodecs.compareItems(element, left.get(i), right.get(i));
            if (order != 0) {
                return order;
            }
        }
        return bySize != 0 ? bySize : compareShapes(left.dimensions(), right.dimensions());
    }

    private static int compareShapes(List<Dimension> left, List<Dimension> right) {
        int order = Integer.compare(left.size(), right.size());
        for (int i = 0; order == 0 && i < left.size(); i++) {
            order = Integer.compare(left.get(i).length(), right.get(i).length());
        }
        for (int i = 0; order == 0 && i < left.size(); i++) {
            order = Integer.compare(left.get(i).lowerBound(), right.get(i).lowerBound());
        }
        return order;
    }

    @Override
    public int hash(ArrayValue value) {
        int hash = 1;
        for (Object item : value.elements()) {
            hash = 31 * hash + (item == null ? 0 : element.codec().hash(item));
        }
        return hash;
    }

    @Override
    public long heapBytes(ArrayValue value) {
        long bytes = 80;
        for (Object item : value.elements()) {
            bytes += 4 + (item == null ? 0 : element.codec().heapBytes(item));
        }
        return bytes;
    }

    @Override
    public OptionalInt encodeModifier(List<Integer> numbers) {
        return element.codec().encodeModifier(numbers);
    }

    @Override
    public ArrayValue applyModifier(ArrayValue value, int modifier, boolean isExplicit) {
        return value.convert(element, item -> element.codec().applyModifier(item, modifier, isExplicit));
    }
}
