package io.headgate.sql.function;

import io.headgate.sql.type.DataType;
import java.util.List;

/**
 * The declaration of an operator, as in {@code pg_operator}.
 *
 * @param operands one type for a prefix operator, otherwise two
 */
public record OperatorSignature(int oid, String name, List<DataType> operands, FunctionSignature function) {
    @Override
    public String toString() {
        return (operands.size() == 2 ? operands.getFirst() + " " : "") + name + " " + operands.getLast();
    }
}
