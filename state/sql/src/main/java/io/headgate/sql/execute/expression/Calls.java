package io.headgate.sql.execute.expression;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.function.CallTypes;
import io.headgate.sql.function.ComparisonOperator;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueCodec;
import org.jspecify.annotations.Nullable;

/** Evaluators of function calls. All arguments are evaluated, even if an earlier one makes the result null. */
public final class Calls {
    private Calls() {}

    @SuppressWarnings("unchecked") // The binder has given the arguments the types of the signature.
    public static Evaluator of(Expr.Call call, Evaluator[] arguments) {
        return switch (call.body()) {
            case FunctionBody.Unary<?> body -> unary((FunctionBody.Unary<Object>) body, arguments[0]);
            case FunctionBody.Binary<?, ?> body -> binary((FunctionBody.Binary<Object, Object>) body, arguments);
            case FunctionBody.Comparison body -> comparison(body.operator(), order(call), arguments);
            case FunctionBody.General body -> general(call, body, arguments);
            case FunctionBody.SetReturning _,
                    FunctionBody.Aggregate _,
                    FunctionBody.OrderedSet _,
                    FunctionBody.Window _ ->
                throw new IllegalArgumentException(call.function() + " is not a scalar function");
        };
    }

    private static Evaluator unary(FunctionBody.Unary<Object> body, Evaluator argument) {
        return (row, execution) -> {
            Object value = argument.evaluate(row, execution);
            return value == null ? null : body.apply(value);
        };
    }

    private static Evaluator binary(FunctionBody.Binary<Object, Object> body, Evaluator[] arguments) {
        Evaluator first = arguments[0];
        Evaluator second = arguments[1];
        return (row, execution) -> {
            Object left = first.evaluate(row, execution);
            Object right = second.evaluate(row, execution);
            return left == null || right == null ? null : body.apply(left, right);
        };
    }

    private static Evaluator comparison(
            ComparisonOperator operator, FunctionBody.CrossTypeOrder order, Evaluator[] arguments) {
        Evaluator first = arguments[0];
        Evaluator second = arguments[1];
        return (row, execution) -> {
            Object left = first.evaluate(row, execution);
            Object right = second.evaluate(row, execution);
            if (left == null || right == null) {
                return null;
            }
            return operator.test(
                    left instanceof Integer a && right instanceof Integer b
                            ? Integer.compare(a, b)
                            : order.compare(left, right, execution.context()));
        };
    }

    private static Evaluator general(Expr.Call call, FunctionBody.General body, Evaluator[] arguments) {
        boolean isStrict = call.function().isStrict();
        CallTypes types = call.types();
        return (row, execution) -> {
            @Nullable Object[] values = new Object[arguments.length];
            if (!Evaluator.into(values, arguments, row, execution) && isStrict) {
                return null;
            }
            execution.checkCancelled();
            return body.apply(new FunctionArguments(types, values, execution.context()));
        };
    }

    /** Returns the order behind a comparison operator. */
    static FunctionBody.CrossTypeOrder order(Expr.Call comparison) {
        if (comparison.body() instanceof FunctionBody.Comparison(var _, var order) && order != null) {
            return order;
        }
        DataType declared = comparison.function().parameters().getFirst();
        boolean isPolymorphic = declared.definition().kind() == 'p';
        ValueCodec<Object> codec =
                (isPolymorphic ? comparison.arguments().getFirst().type() : declared).codec();
        return (left, right, _) -> codec.compare(left, right);
    }

    /** Returns an evaluator of a call whose arguments are the columns of the row that it gets. */
    static Evaluator onPair(Expr.Call call) {
        return of(call, new Evaluator[] {(pair, _) -> pair[0], (pair, _) -> pair[1]});
    }
}
