package io.headgate.sql.type;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An array of up to six dimensions, with its elements in row-major order. Immutable. */
public final class ArrayValue {
    /** The only array without elements. It has no dimensions. */
    public static final ArrayValue EMPTY = new ArrayValue(List.of(), new Object[0]);

    /** The subscripts of one dimension. */
    public record Dimension(int lowerBound, int length) {
        public int upperBound() {
            return lowerBound + length - 1;
        }
    }

    private final List<Dimension> dimensions;
    private final @Nullable Object[] elements;

    private ArrayValue(List<Dimension> dimensions, @Nullable Object[] elements) {
        this.dimensions = dimensions;
        this.elements = elements;
    }

    /** Returns an array that takes ownership of {@code elements}, whose number is the product of the lengths. */
    public static ArrayValue of(List<Dimension> dimensions, @Nullable Object[] elements) {
        return elements.length == 0 ? EMPTY : new ArrayValue(List.copyOf(dimensions), elements);
    }

    /** Returns a one-dimensional array that starts at subscript 1. */
    public static ArrayValue of(Collection<? extends @Nullable Object> elements) {
        return of(List.of(new Dimension(1, elements.size())), elements.toArray());
    }

    /** Returns the number of elements of a shape, or throws if the shape exceeds a limit. Call before allocating. */
    public static int checkedSize(List<Dimension> dimensions) {
        checkRank(dimensions.size());
        long size = dimensions.isEmpty() ? 0 : 1;
        for (Dimension dimension : dimensions) {
            size = (dimension.length() < 0 || size < 0) ? -1 : Math.min(size * dimension.length(), Integer.MAX_VALUE);
            if ((long) dimension.lowerBound() + dimension.length() > Integer.MAX_VALUE) {
                throw new SqlException(
                        SqlState.PROGRAM_LIMIT_EXCEEDED, "array lower bound is too large: " + dimension.lowerBound());
            }
        }
        checkSize(size);
        return (int) size;
    }

    /** Throws unless an array can have this many elements. */
    public static void checkSize(long size) {
        if (size < 0 || size > SqlLimits.MAX_ARRAY_ELEMENTS) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "array size exceeds the maximum allowed (" + SqlLimits.MAX_ARRAY_ELEMENTS + ")");
        }
    }

    /** Throws unless an array can have this many dimensions. */
    public static void checkRank(int rank) {
        if (rank > SqlLimits.MAX_ARRAY_DIMENSIONS) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "number of array dimensions (" + rank + ") exceeds the maximum allowed ("
                            + SqlLimits.MAX_ARRAY_DIMENSIONS + ")");
        }
    }

    /** Adds the heap of an element to that of the elements before it, or throws if the sum exceeds the limit. */
    public static long addHeap(long bytes, DataType type, @Nullable Object element) {
        return checkHeap(bytes + (element == null ? 0 : type.codec().heapBytes(element)));
    }

    /** Throws unless the elements of an array can take this much heap. */
    public static long checkHeap(long bytes) {
        if (bytes > SqlLimits.MAX_CONTAINER_BYTES) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "array needs more than " + SqlLimits.MAX_CONTAINER_BYTES + " bytes of memory");
        }
        return bytes;
    }

    /** Returns dimensions as text, such as {@code [1:2][0:3]}. */
    public static String bounds(List<Dimension> dimensions) {
        return dimensions.stream()
                .map(dimension -> "[" + dimension.lowerBound() + ":" + dimension.upperBound() + "]")
                .collect(Collectors.joining());
    }

    public List<Dimension> dimensions() {
        return dimensions;
    }

    /** Returns the number of elements in all dimensions. */
    public int size() {
        return elements.length;
    }

    /** Returns an element by its offset in row-major order, from 0. */
    public @Nullable Object get(int offset) {
        return elements[offset];
    }

    public List<@Nullable Object> elements() {
        return Collections.<@Nullable Object>unmodifiableList(Arrays.<@Nullable Object>asList(elements));
    }

    /** Returns an array of the same shape, with a function applied to the elements that are not null. */
    public ArrayValue map(Function<Object, @Nullable Object> function) {
        @Nullable Object[] mapped = new Object[elements.length];
        for (int i = 0; i < mapped.length; i++) {
            Object element = elements[i];
            mapped[i] = element == null ? null : function.apply(element);
        }
        return of(dimensions, mapped);
    }

    /** Like {@link #map}, for a function whose results may be much larger than its arguments. */
    public ArrayValue convert(DataType resultType, Function<Object, @Nullable Object> function) {
        var bytes = new long[1];
        return map(element -> {
            Object result = function.apply(element);
            bytes[0] = addHeap(bytes[0], resultType, result);
            return result;
        });
    }
}
