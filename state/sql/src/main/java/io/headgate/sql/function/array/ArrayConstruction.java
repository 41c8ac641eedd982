package io.headgate.sql.function.array;

import static io.headgate.sql.function.array.ArraySubscripts.subscriptError;
import static io.headgate.sql.type.Types.ANYARRAY;
import static io.headgate.sql.type.Types.ANYCOMPATIBLE;
import static io.headgate.sql.type.Types.ANYCOMPATIBLEARRAY;
import static io.headgate.sql.type.Types.ANYELEMENT;
import static io.headgate.sql.type.Types.INT4;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.ArrayValue.Dimension;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The functions that join, fill and shorten arrays. */
final class ArrayConstruction {
    private ArrayConstruction() {}

    static void register(FunctionTableBuilder table) {
        table.function("array_append", ANYCOMPATIBLEARRAY, ANYCOMPATIBLE).general(call -> {
            ArrayValue array = extensible(call.value(0));
            return extend(array, List.of(array, single(call.value(1))));
        });
        table.function("array_prepend", ANYCOMPATIBLE, ANYCOMPATIBLEARRAY).general(call -> {
            ArrayValue array = extensible(call.value(1));
            return extend(array, List.of(single(call.value(0)), array));
        });
        table.function("array_cat", ANYCOMPATIBLEARRAY, ANYCOMPATIBLEARRAY)
                .general(call ->
                        withinHeapLimit(concatenate((ArrayValue) call.value(0), (ArrayValue) call.value(1)), call));
        table.function("array_fill", ANYELEMENT, INT4.array()).general(ArrayConstruction::fill);
        table.function("array_fill", ANYELEMENT, INT4.array(), INT4.array()).general(ArrayConstruction::fill);
        table.function("trim_array", ANYARRAY, INT4).binary(ArrayConstruction::trim);
    }

    /** Checks a result that may repeat an element, which costs little heap but multiplies the work of each use. */
    static @Nullable ArrayValue withinHeapLimit(@Nullable ArrayValue array, FunctionArguments call) {
        DataType type = call.types().result().element();
        long bytes = 0;
        for (int i = 0; array != null && i < array.size(); i++) {
            bytes = ArrayValue.addHeap(bytes, type, array.get(i));
        }
        return array;
    }

    private static ArrayValue single(@Nullable Object element) {
        return ArrayValue.of(Collections.singletonList(element));
    }

    private static ArrayValue extensible(@Nullable Object value) {
        ArrayValue array = value == null ? ArrayValue.EMPTY : (ArrayValue) value;
        if (array.dimensions().size() > 1) {
            throw new SqlException(SqlState.DATA_EXCEPTION, "argument must be empty or one-dimensional array");
        }
        return array;
    }

    /** Joins an array and one more element, in either order. The lower bound stays. */
    private static ArrayValue extend(ArrayValue array, List<ArrayValue> parts) {
        int lowerBound = array.size() == 0 ? 1 : array.dimensions().getFirst().lowerBound();
        return ArraySubscripts.concatenate(List.of(new Dimension(lowerBound, array.size() + 1)), parts);
    }

    private static @Nullable ArrayValue concatenate(@Nullable ArrayValue left, @Nullable ArrayValue right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        if (left.size() == 0 || right.size() == 0) {
            return left.size() == 0 ? right : left;
        }
        boolean isLeftOuter = left.dimensions().size() >= right.dimensions().size();
        List<Dimension> outer = (isLeftOuter ? left : right).dimensions();
        List<Dimension> other = (isLeftOuter ? right : left).dimensions();
        boolean isSameRank = outer.size() == other.size();
        if (!outer.subList(1, outer.size()).equals(other.subList(isSameRank ? 1 : 0, other.size()))) {
            throw subscriptError("cannot concatenate incompatible arrays");
        }
        var shape = new ArrayList<>(outer);
        int length = outer.getFirst().length() + (isSameRank ? other.getFirst().length() : 1);
        shape.set(0, new Dimension(outer.getFirst().lowerBound(), length));
        return ArraySubscripts.concatenate(shape, List.of(left, right));
    }

    private static ArrayValue fill(FunctionArguments call) {
        if (call.isNull(1) || (call.size() > 2 && call.isNull(2))) {
            throw nullDimension();
        }
        List<Integer> lengths = integers(call.get(1, ArrayValue.class));
        List<Integer> lowerBounds =
                call.size() > 2 ? integers(call.get(2, ArrayValue.class)) : Collections.nCopies(lengths.size(), 1);
        ArrayValue.checkRank(lengths.size());
        if (lowerBounds.size() != lengths.size()) {
            throw subscriptError("wrong number of array subscripts");
        }
        List<Dimension> shape = IntStream.range(0, lengths.size())
                .mapToObj(i -> new Dimension(lowerBounds.get(i), lengths.get(i)))
                .toList();
        @Nullable Object[] elements = new Object[ArrayValue.checkedSize(shape)];
        ArrayValue.checkHeap(elements.length * ArrayValue.addHeap(0, call.type(0), call.value(0)));
        Arrays.fill(elements, call.value(0));
        return ArrayValue.of(shape, elements);
    }

    private static List<Integer> integers(ArrayValue array) {
        if (array.dimensions().size() > 1) {
            throw subscriptError("wrong number of array subscripts");
        }
        if (array.elements().contains(null)) {
            throw nullDimension();
        }
        return array.elements().stream().map(Integer.class::cast).toList();
    }

    private static SqlException nullDimension() {
        return new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "dimensions and lower bounds cannot be null");
    }

    private static ArrayValue trim(ArrayValue array, Integer count) {
        Dimension first =
                array.size() == 0 ? new Dimension(1, 0) : array.dimensions().getFirst();
        if (count < 0 || count > first.length()) {
            throw subscriptError("number of elements to trim must be between 0 and " + first.length());
        }
        return ArraySubscripts.slice(
                array, new Integer[] {first.lowerBound()}, new Integer[] {first.upperBound() - count});
    }
}
