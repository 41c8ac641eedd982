package io.headgate.sql.function.array;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.ArrayValue.Dimension;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and assigns elements and slices of arrays. In the bounds of a slice, null stands for an omitted bound. */
public final class ArraySubscripts {
    private ArraySubscripts() {}

    /** Returns an element, or null if the subscripts do not name one. */
    public static @Nullable Object get(ArrayValue array, int[] subscripts) {
        int offset = offset(array.dimensions(), subscripts);
        return offset < 0 ? null : array.get(offset);
    }

    /** Returns the part of an array that lies within bounds, with all subscripts starting at 1. */
    public static ArrayValue slice(ArrayValue array, @Nullable Integer[] lower, @Nullable Integer[] upper) {
        List<Dimension> shape = array.dimensions();
        if (lower.length > shape.size()) {
            return ArrayValue.EMPTY;
        }
        var region = new ArrayList<Dimension>();
        for (int i = 0; i < shape.size(); i++) {
            Dimension whole = shape.get(i);
            int from = Math.max(bound(lower, i, whole.lowerBound()), whole.lowerBound());
            int to = Math.min(bound(upper, i, whole.upperBound()), whole.upperBound());
            if (from > to) {
                return ArrayValue.EMPTY;
            }
            region.add(between(from, to));
        }
        @Nullable Object[] elements = new Object[ArrayValue.checkedSize(region)];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = array.get(offsetOfRegionElement(shape, region, i));
        }
        return ArrayValue.of(
                region.stream().map(part -> new Dimension(1, part.length())).toList(), elements);
    }

    /** Returns a copy with one element replaced. A one-dimensional array grows as needed, with nulls in any gap. */
    public static ArrayValue assign(@Nullable ArrayValue array, int[] subscripts, @Nullable Object value) {
        ArrayValue target = array == null ? ArrayValue.EMPTY : array;
        if (target.size() > 0 && subscripts.length != target.dimensions().size()) {
            throw subscriptError("wrong number of array subscripts");
        }
        List<Dimension> region =
                Arrays.stream(subscripts).mapToObj(at -> new Dimension(at, 1)).toList();
        return overwrite(target, region, ArrayValue.of(Collections.singletonList(value)));
    }

    /** Returns a copy with a slice replaced by the first elements of {@code source}, whatever its shape. */
    public static ArrayValue assignSlice(
            @Nullable ArrayValue array, @Nullable Integer[] lower, @Nullable Integer[] upper, ArrayValue source) {
        if (array == null || array.size() == 0) {
            return overwrite(ArrayValue.EMPTY, regionOfNewArray(lower, upper), source);
        }
        List<Dimension> shape = array.dimensions();
        if (lower.length > shape.size()) {
            throw subscriptError("wrong number of array subscripts");
        }
        var region = new ArrayList<Dimension>();
        for (int i = 0; i < shape.size(); i++) {
            int from = bound(lower, i, shape.get(i).lowerBound());
            int to = bound(upper, i, shape.get(i).upperBound());
            if (from > to) {
                throw subscriptError("upper bound cannot be less than lower bound");
            }
            region.add(between(from, to));
        }
        return overwrite(array, region, source);
    }

    /** Returns {@code ARRAY[...]} of arrays, which has one more dimension than they have. */
    public static ArrayValue stack(List<@Nullable ArrayValue> arrays) {
        List<ArrayValue> parts = arrays.stream()
                .map(part -> part == null ? ArrayValue.EMPTY : part)
                .toList();
        List<Dimension> inner = parts.isEmpty() ? List.of() : parts.getFirst().dimensions();
        if (parts.stream().anyMatch(part -> !part.dimensions().equals(inner))) {
            throw subscriptError("multidimensional arrays must have array expressions with matching dimensions");
        }
        if (inner.isEmpty()) {
            return ArrayValue.EMPTY;
        }
        var shape = new ArrayList<>(inner);
        shape.addFirst(new Dimension(1, parts.size()));
        return concatenate(shape, parts);
    }

    /** Returns an array of a shape that has the elements of all parts in turn. */
    static ArrayValue concatenate(List<Dimension> shape, List<ArrayValue> parts) {
        @Nullable Object[] elements = new Object[ArrayValue.checkedSize(shape)];
        int offset = 0;
        for (ArrayValue part : parts) {
            for (int i = 0; i < part.size(); i++) {
                elements[offset++] = part.get(i);
            }
        }
        return ArrayValue.of(shape, elements);
    }

    static SqlException subscriptError(String message) {
        return new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, message);
    }

    private static List<Dimension> regionOfNewArray(@Nullable Integer[] lower, @Nullable Integer[] upper) {
        var region = new ArrayList<Dimension>();
        for (int i = 0; i < lower.length; i++) {
            Integer from = lower[i];
            Integer to = upper[i];
            if (from == null || to == null) {
                throw subscriptError("array slice subscript must provide both boundaries");
            }
            region.add(between(from, to));
        }
        return region;
    }

    private static ArrayValue overwrite(ArrayValue array, List<Dimension> region, ArrayValue source) {
        List<Dimension> shape = array.size() == 0 ? region : enclosing(array.dimensions(), region);
        @Nullable Object[] elements = new Object[ArrayValue.checkedSize(shape)];
        int count = ArrayValue.checkedSize(region);
        if (source.size() < count) {
            throw subscriptError("source array too small");
        }
        for (int i = 0; i < array.size(); i++) {
            elements[offsetOfRegionElement(shape, array.dimensions(), i)] = array.get(i);
        }
        for (int i = 0; i < count; i++) {
            elements[offsetOfRegionElement(shape, region, i)] = source.get(i);
        }
        return ArrayValue.of(shape, elements);
    }

    private static List<Dimension> enclosing(List<Dimension> shape, List<Dimension> region) {
        var enclosing = new ArrayList<Dimension>();
        for (int i = 0; i < shape.size(); i++) {
            int from = Math.min(shape.get(i).lowerBound(), region.get(i).lowerBound());
            int to = Math.max(shape.get(i).upperBound(), region.get(i).upperBound());
            if (shape.size() > 1 && (long) to - from >= shape.get(i).length()) {
                throw subscriptError("array subscript out of range");
            }
            enclosing.add(between(from, to));
        }
        return enclosing;
    }

    private static Dimension between(int lower, int upper) {
        long length = (long) upper - lower + 1;
        ArrayValue.checkSize(length);
        return new Dimension(lower, (int) length);
    }

    private static int bound(@Nullable Integer[] bounds, int index, int whenOmitted) {
        Integer bound = index < bounds.length ? bounds[index] : null;
        return bound == null ? whenOmitted : bound;
    }

    /** Returns -1 if the subscripts are not within the shape. */
    private static int offset(List<Dimension> shape, int[] subscripts) {
        if (subscripts.length != shape.size()) {
            return -1;
        }
        int offset = 0;
        for (int i = 0; i < subscripts.length; i++) {
            Dimension dimension = shape.get(i);
            if (subscripts[i] < dimension.lowerBound() || subscripts[i] > dimension.upperBound()) {
                return -1;
            }
            offset = offset * dimension.length() + subscripts[i] - dimension.lowerBound();
        }
        return offset;
    }

    /** Converts a row-major offset within a region to the offset within the shape that encloses the region. */
    private static int offsetOfRegionElement(List<Dimension> shape, List<Dimension> region, int index) {
        int offset = 0;
        int stride = 1;
        int rest = index;
        for (int i = shape.size() - 1; i >= 0; i--) {
            Dimension part = region.get(i);
            offset += (part.lowerBound() - shape.get(i).lowerBound() + rest % part.length()) * stride;
            rest /= part.length();
            stride *= shape.get(i).length();
        }
        return offset;
    }
}
