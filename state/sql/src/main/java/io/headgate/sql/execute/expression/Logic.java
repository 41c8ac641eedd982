package io.headgate.sql.execute.expression;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.RowValue;

/** Evaluators of three-valued logic and of conditional expressions. */
public final class Logic {
    private Logic() {}

    public static Evaluator and(Evaluator[] operands) {
        return junction(operands, /* decisive= */ false);
    }

    public static Evaluator or(Evaluator[] operands) {
        return junction(operands, /* decisive= */ true);
    }

    private static Evaluator junction(Evaluator[] operands, boolean decisive) {
        return (row, execution) -> {
            boolean hasNull = false;
            for (Evaluator operand : operands) {
                Object value = operand.evaluate(row, execution);
                if (value == null) {
                    hasNull = true;
                } else if ((Boolean) value == decisive) {
                    return decisive;
                }
            }
            return hasNull ? null : !decisive;
        };
    }

    public static Evaluator not(Evaluator operand) {
        return (row, execution) -> operand.evaluate(row, execution) instanceof Boolean value ? !value : null;
    }

    public static Evaluator isNull(Evaluator operand, boolean isNegated) {
        return (row, execution) -> (operand.evaluate(row, execution) == null) != isNegated;
    }

    /** {@code IS NULL} on a row holds if all fields are null, and {@code IS NOT NULL} if none is. */
    public static Evaluator fieldsAreNull(Evaluator operand, boolean isNegated) {
        return (row, execution) -> {
            if (!(operand.evaluate(row, execution) instanceof RowValue fields)) {
                return !isNegated;
            }
            for (int i = 0; i < fields.size(); i++) {
                if ((fields.get(i) == null) == isNegated) {
                    return false;
                }
            }
            return true;
        };
    }

    public static Evaluator isBoolean(Evaluator operand, boolean wanted, boolean isNegated) {
        return (row, execution) ->
                (operand.evaluate(row, execution) instanceof Boolean value && value == wanted) != isNegated;
    }

    public static Evaluator choose(Evaluator[] conditions, Evaluator[] results, Evaluator otherwise) {
        return (row, execution) -> {
            for (int i = 0; i < conditions.length; i++) {
                if (conditions[i].test(row, execution)) {
                    return results[i].evaluate(row, execution);
                }
            }
            return otherwise.evaluate(row, execution);
        };
    }

    public static Evaluator coalesce(Evaluator[] operands) {
        return (row, execution) -> {
            for (Evaluator operand : operands) {
                Object value = operand.evaluate(row, execution);
                if (value != null) {
                    return value;
                }
            }
            return null;
        };
    }

    /** {@code GREATEST} and {@code LEAST} ignore nulls, and keep the first of equal values. */
    public static Evaluator extremum(Evaluator[] operands, DataType type, boolean isGreatest) {
        return (row, execution) -> {
            Object best = null;
            for (Evaluator operand : operands) {
                Object value = operand.evaluate(row, execution);
                if (best == null) {
                    best = value;
                } else if (value != null) {
                    int order = type.codec().compare(value, best);
                    best = (isGreatest ? order > 0 : order < 0) ? value : best;
                }
            }
            return best;
        };
    }

    public static Evaluator let(int slot, Evaluator value, Evaluator body) {
        return (row, execution) -> {
            execution.setSlot(slot, value.evaluate(row, execution));
            return body.evaluate(row, execution);
        };
    }
}
