package io.headgate.sql.function.array;

import static io.headgate.sql.type.Types.ANYARRAY;
import static io.headgate.sql.type.Types.ANYCOMPATIBLE;
import static io.headgate.sql.type.Types.ANYCOMPATIBLEARRAY;
import static io.headgate.sql.type.Types.INT4;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.ArrayValue.Dimension;
import io.headgate.sql.type.DataType;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The functions and operators that compare the elements of arrays. One instance serves one call. */
final class ArraySearch {
    /** Up to this many lookups, scanning an array costs less than sorting it. */
    private static final int MAX_SCANS = 16;

    private final FunctionArguments call;
    private final DataType elementType;

    private ArraySearch(FunctionArguments call, DataType elementType) {
        this.call = call;
        this.elementType = elementType;
    }

    /** Each function calls this where PostgreSQL looks the operator up, which may follow its trivial cases. */
    private void requireEquality() {
        if (!elementType.codec().isOrdered()) {
            throw new SqlException(
                    SqlState.UNDEFINED_FUNCTION, "could not identify an equality operator for type " + elementType);
        }
    }

    static void register(FunctionTableBuilder table) {
        DataType array = ANYCOMPATIBLEARRAY;
        table.operator("@>", ANYARRAY, ANYARRAY).general(on(search -> !search.hasElement(1, 0, /* isFound= */ false)));
        table.operator("<@", ANYARRAY, ANYARRAY).general(on(search -> !search.hasElement(0, 1, /* isFound= */ false)));
        table.operator("&&", ANYARRAY, ANYARRAY).general(on(search -> search.hasElement(0, 1, /* isFound= */ true)));
        table.function("array_position", array, ANYCOMPATIBLE).general(on(ArraySearch::position));
        table.function("array_position", array, ANYCOMPATIBLE, INT4).general(on(ArraySearch::position));
        table.function("array_positions", array, ANYCOMPATIBLE)
                .general(on(search -> ArrayValue.of(search.positions().boxed().toList())));
        table.function("array_remove", array, ANYCOMPATIBLE).general(on(ArraySearch::remove));
        table.function("array_replace", array, ANYCOMPATIBLE, ANYCOMPATIBLE).general(on(ArraySearch::replace));
        table.function("width_bucket", ANYCOMPATIBLE, array)
                .general(call -> new ArraySearch(call, call.type(0)).bucket());
    }

    /** Returns a body that is null if the array in its first argument is. */
    private static FunctionBody.General on(Function<ArraySearch, @Nullable Object> body) {
        return call -> call.isNull(0)
                ? null
                : body.apply(new ArraySearch(call, call.type(0).element()));
    }

    /** Returns whether one array has an element that is, or is not, found in another. Null is never found. */
    private boolean hasElement(int needlesIndex, int haystackIndex, boolean isFound) {
        requireEquality();
        ArrayValue needles = array(needlesIndex);
        Predicate<Object> lookup = lookup(array(haystackIndex), needles.size());
        for (Object needle : needles.elements()) {
            if ((needle != null && lookup.test(needle)) == isFound) {
                return true;
            }
        }
        return false;
    }

    private Predicate<Object> lookup(ArrayValue haystack, int lookups) {
        if (lookups <= MAX_SCANS) {
            return needle -> haystack.elements().stream().anyMatch(element -> isSame(element, needle));
        }
        Object[] sorted = haystack.elements().stream().filter(Objects::nonNull).toArray();
        Arrays.sort(sorted, this::compare);
        return needle -> Arrays.binarySearch(sorted, needle, this::compare) >= 0;
    }

    private @Nullable Integer position() {
        IntStream positions = positions();
        if (call.size() > 2 && call.isNull(2)) {
            if (cannotMatch()) {
                return null;
            }
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "initial position must not be null");
        }
        int start = call.size() > 2 ? call.int4(2) : Integer.MIN_VALUE;
        return positions
                .filter(position -> position >= start)
                .boxed()
                .findFirst()
                .orElse(null);
    }

    private boolean cannotMatch() {
        return array(0).size() == 0 || (call.isNull(1) && !array(0).elements().contains(null));
    }

    private IntStream positions() {
        ArrayValue array = array(0);
        int lowerBound = lowerBound(array, "searching for elements in a multidimensional array");
        if (!cannotMatch()) {
            requireEquality();
        }
        return IntStream.range(0, array.size())
                .filter(offset -> isSame(array.get(offset), call.value(1)))
                .map(offset -> lowerBound + offset);
    }

    private ArrayValue remove() {
        int lowerBound = lowerBound(array(0), "removing elements from a multidimensional array");
        if (array(0).size() > 0) {
            requireEquality();
        }
        @Nullable
        Object[] kept = array(0).elements().stream()
                .filter(each -> !isSame(each, call.value(1)))
                .toArray();
        return ArrayValue.of(List.of(new Dimension(lowerBound, kept.length)), kept);
    }

    private @Nullable ArrayValue replace() {
        ArrayValue array = array(0);
        if (array.size() > 0) {
            requireEquality();
        }
        @Nullable Object[] elements = new Object[array.size()];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = isSame(array.get(i), call.value(1)) ? call.value(2) : array.get(i);
        }
        return ArrayConstruction.withinHeapLimit(ArrayValue.of(array.dimensions(), elements), call);
    }

    /** Returns how many of the ascending thresholds are at most the operand. */
    private int bucket() {
        ArrayValue thresholds = array(1);
        if (thresholds.dimensions().size() > 1) {
            throw ArraySubscripts.subscriptError("thresholds must be one-dimensional array");
        }
        if (thresholds.elements().contains(null)) {
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "thresholds array must not contain NULLs");
        }
        requireEquality();
        int low = 0;
        int high = thresholds.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(call.get(0, Object.class), Objects.requireNonNull(thresholds.get(middle))) < 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private static int lowerBound(ArrayValue array, String operation) {
        if (array.dimensions().size() > 1) {
            throw SqlException.unsupported(operation);
        }
        return array.size() == 0 ? 1 : array.dimensions().getFirst().lowerBound();
    }

    private ArrayValue array(int index) {
        return call.get(index, ArrayValue.class);
    }

    private boolean isSame(@Nullable Object left, @Nullable Object right) {
        return left == null ? right == null : (right != null && compare(left, right) == 0);
    }

    private int compare(Object left, Object right) {
        call.context().checkCancelled();
        return elementType.codec().compare(left, right);
    }
}
