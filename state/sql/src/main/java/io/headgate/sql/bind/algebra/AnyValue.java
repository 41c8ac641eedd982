package io.headgate.sql.bind.algebra;

import io.headgate.sql.function.Accumulator;
import io.headgate.sql.function.CallTypes;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionContext;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.logical.AggregateCall;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The aggregate for a column that has one value in each group. As a further key, its type would need an order. */
public final class AnyValue implements Accumulator {
    private static final FunctionSignature SIGNATURE = new FunctionSignature(
            /* oid= */ 0,
            "any_value",
            List.of(Types.ANYELEMENT),
            Types.ANYELEMENT,
            FunctionSignature.Kind.AGGREGATE,
            FunctionSignature.Volatility.IMMUTABLE,
            /* isStrict= */ false,
            /* returnsSet= */ false,
            /* variadic= */ null,
            /* directCount= */ 0,
            List.of(),
            "",
            List.of());

    private final DataType type;
    private final FunctionContext context;
    private @Nullable Object value;

    private AnyValue(FunctionArguments arguments) {
        type = arguments.type(0);
        context = arguments.context();
    }

    public static AggregateCall of(Expr column) {
        var call = new Expr.Call(
                SIGNATURE,
                new FunctionBody.Aggregate(AnyValue::new, /* skipsNulls= */ true),
                List.of(column),
                new CallTypes(List.of(column.type()), column.type(), /* isVariadicArray= */ false),
                Expr.Notation.FUNCTION,
                "");
        String name = column instanceof PlanVariable variable ? variable.name() : "row";
        return new AggregateCall(
                PlanVariable.of(name, column), call, /* isDistinct= */ false, List.of(), Expr.Constant.TRUE);
    }

    @Override
    public void add(@Nullable Object[] arguments) {
        if (value == null) {
            value = Objects.requireNonNull(arguments[0]);
            context.reserve(type.codec().heapBytes(value));
        }
    }

    @Override
    public @Nullable Object result() {
        return value;
    }
}
