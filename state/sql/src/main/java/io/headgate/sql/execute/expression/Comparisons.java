package io.headgate.sql.execute.expression;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Memo;
import io.headgate.sql.function.ComparisonOperator;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Evaluators of the comparisons that apply an operator to more, or to less, than two values. */
public final class Comparisons {
    /** From this length on, a constant list is searched by bisection. */
    private static final int MIN_SEARCHED_LIST = 8;

    private Comparisons() {}

    public static Evaluator isDistinct(Expr.Call equality, Evaluator[] operands) {
        Evaluator isEqual = Calls.onPair(equality);
        return (row, execution) -> {
            @Nullable Object[] pair = new Object[2];
            if (!Evaluator.into(pair, operands, row, execution)) {
                return pair[0] != null || pair[1] != null;
            }
            return isEqual.evaluate(pair, execution) instanceof Boolean value ? !value : null;
        };
    }

    /** The first pair of fields that is not equal decides, and is null if one of its fields is. */
    public static Evaluator rows(Expr.RowComparison comparison, List<Evaluator[]> operands) {
        List<FunctionBody.CrossTypeOrder> orders =
                comparison.fields().stream().map(Calls::order).toList();
        return (row, execution) -> {
            int order = 0;
            for (int i = 0; i < orders.size() && order == 0; i++) {
                Object left = operands.get(i)[0].evaluate(row, execution);
                Object right = operands.get(i)[1].evaluate(row, execution);
                if (left == null || right == null) {
                    return null;
                }
                order = orders.get(i).compare(left, right, execution.context());
            }
            return comparison.operator().test(order);
        };
    }

    /** Returns {@code ANY} or {@code ALL} over an array. It has a memo if it is the same for all rows of a run. */
    public static Evaluator array(Expr.ArrayTest test, Evaluator[] operands, @Nullable Memo memo) {
        Expr array = test.comparison().arguments().getLast();
        DataType element = array.type().element();
        ComparisonOperator searchable = test.isAll() ? ComparisonOperator.NOT_EQUAL : ComparisonOperator.EQUAL;
        if (!(test.comparison().body() instanceof FunctionBody.Comparison body && body.operator() == searchable)
                || "NSU".indexOf(element.category()) < 0
                || !element.codec().isOrdered()) {
            return scan(test, operands);
        }
        if (array instanceof Expr.Constant constant
                && constant.value() instanceof ArrayValue list
                && list.size() >= MIN_SEARCHED_LIST) {
            return search(test, operands[0], list, element);
        }
        if (memo == null) {
            return scan(test, operands);
        }
        return (row, execution) -> memo.<Evaluator>get(execution, memory -> {
                    if (!(operands[1].evaluate(row, execution) instanceof ArrayValue list)) {
                        return (_, _) -> null;
                    }
                    memory.reserve(array.type().codec().heapBytes(list));
                    return list.size() == 0 ? (_, _) -> test.isAll() : search(test, operands[0], list, element);
                })
                .evaluate(row, execution);
    }

    private static Evaluator scan(Expr.ArrayTest test, Evaluator[] operands) {
        Evaluator comparison = Calls.onPair(test.comparison());
        boolean decisive = !test.isAll();
        return (row, execution) -> {
            @Nullable Object[] pair = Evaluator.all(operands, row, execution);
            if (!(pair[1] instanceof ArrayValue array)) {
                return null;
            }
            boolean hasNull = false;
            for (int i = 0; i < array.size(); i++) {
                execution.checkCancelled();
                pair[1] = array.get(i);
                Object result = comparison.evaluate(pair, execution);
                if (result == null) {
                    hasNull = true;
                } else if ((Boolean) result == decisive) {
                    return decisive;
                }
            }
            return hasNull ? null : !decisive;
        };
    }

    private static Evaluator search(Expr.ArrayTest test, Evaluator operand, ArrayValue list, DataType element) {
        var sorted = new ArrayList<Object>();
        for (Object value : list.elements()) {
            if (value != null) {
                sorted.add(value);
            }
        }
        sorted.sort(element.codec()::compare);
        Boolean ifAbsent = sorted.size() < list.size() ? null : test.isAll();
        FunctionBody.CrossTypeOrder order = Calls.order(test.comparison());
        return (row, execution) -> {
            Object value = operand.evaluate(row, execution);
            if (value == null) {
                return null;
            }
            int found = Collections.binarySearch(
                    sorted, value, (each, wanted) -> -Integer.signum(order.compare(wanted, each, execution.context())));
            return found >= 0 ? Boolean.valueOf(!test.isAll()) : ifAbsent;
        };
    }
}
