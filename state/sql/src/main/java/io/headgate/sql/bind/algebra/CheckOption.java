package io.headgate.sql.bind.algebra;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CallTypes;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.Types;
import java.util.List;

/** Builds the test of {@code WITH CHECK OPTION}. */
public final class CheckOption {
    /** It is volatile, so that the planner neither evaluates it early nor moves it. */
    private static final FunctionSignature VIOLATION = new FunctionSignature(
            /* oid= */ 0,
            "check_option_violation",
            List.of(),
            Types.BOOL,
            FunctionSignature.Kind.PLAIN,
            FunctionSignature.Volatility.VOLATILE,
            /* isStrict= */ false,
            /* returnsSet= */ false,
            /* variadic= */ null,
            /* directCount= */ 0,
            List.of(),
            "",
            List.of());

    private CheckOption() {}

    /** Returns an expression that is true if a view's condition is, and fails otherwise. */
    public static Expr require(Expr condition, String view) {
        FunctionBody.General body = _ -> {
            throw new SqlException(
                    SqlState.WITH_CHECK_OPTION_VIOLATION, "new row violates check option for view \"" + view + "\"");
        };
        var types = new CallTypes(List.of(), Types.BOOL, /* isVariadicArray= */ false);
        return new Expr.Case(
                List.of(new Expr.When(condition, Expr.Constant.TRUE)),
                new Expr.Call(VIOLATION, body, List.of(), types, Expr.Notation.FUNCTION, ""),
                Types.BOOL,
                condition.modifier());
    }
}
