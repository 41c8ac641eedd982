package io.headgate.sql.execute.expression;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.function.array.ArraySubscripts;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.RowValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Evaluators that build arrays and rows, and take them apart. */
public final class Containers {
    private Containers() {}

    public static Evaluator array(Evaluator[] elements, DataType type, boolean isMultidimensional) {
        return (row, execution) -> array(
                Arrays.<@Nullable Object>asList(Evaluator.all(elements, row, execution)),
                type,
                isMultidimensional,
                execution);
    }

    static ArrayValue array(
            List<@Nullable Object> elements, DataType type, boolean isMultidimensional, Execution execution) {
        ArrayValue array;
        if (isMultidimensional) {
            List<@Nullable ArrayValue> parts = new ArrayList<>();
            elements.forEach(element -> parts.add((ArrayValue) element));
            array = ArraySubscripts.stack(parts);
        } else {
            array = ArrayValue.of(elements);
        }
        execution.checkCancelled();
        return checkSize(array, type);
    }

    /** Without a limit, a recursion that nests a value in itself twice would double the cost of its use each time. */
    private static <T> T checkSize(T container, DataType type) {
        if (type.codec().heapBytes(container) > SqlLimits.MAX_CONTAINER_BYTES) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the value of type " + type + " is larger than " + SqlLimits.MAX_CONTAINER_BYTES + " bytes");
        }
        return container;
    }

    public static Evaluator map(Evaluator array, int elementSlot, Evaluator body, DataType resultElement) {
        return (row, execution) -> {
            if (!(array.evaluate(row, execution) instanceof ArrayValue value)) {
                return null;
            }
            return value.convert(resultElement, element -> {
                execution.checkCancelled();
                execution.setSlot(elementSlot, element);
                return body.evaluate(row, execution);
            });
        };
    }

    public static Evaluator row(Evaluator[] fields, DataType type) {
        return (row, execution) -> checkSize(new RowValue(type.fields(), Evaluator.all(fields, row, execution)), type);
    }

    public static Evaluator field(Evaluator operand, int index) {
        return (row, execution) -> operand.evaluate(row, execution) instanceof RowValue value ? value.get(index) : null;
    }
}
