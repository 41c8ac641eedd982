package io.headgate.sql.bind;

import io.headgate.sql.function.ComparisonOperator;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.DataType;
import java.util.List;
import java.util.stream.IntStream;

/** Proves that one condition implies another, as {@code ON CONFLICT} must for the predicate of a partial index. */
final class Implication {
    private final StatementState statement;

    Implication(StatementState statement) {
        this.statement = statement;
    }

    /** Returns false if it finds no proof. */
    boolean holds(Expr premise, Expr conclusion) {
        statement.count(1);
        if (conclusion instanceof Expr.And(List<Expr> parts)) {
            return parts.stream().allMatch(part -> holds(premise, part));
        }
        if (premise instanceof Expr.Or(List<Expr> cases)) {
            return cases.stream().allMatch(each -> holds(each, conclusion));
        }
        if (conclusion instanceof Expr.Or(List<Expr> cases) && cases.stream().anyMatch(each -> holds(premise, each))) {
            return true;
        }
        if (premise instanceof Expr.And(List<Expr> parts)) {
            return parts.stream().anyMatch(part -> holds(part, conclusion));
        }
        return isSame(simplified(premise), simplified(conclusion))
                || (premise instanceof Expr.Call call && followsFromCall(call, conclusion));
    }

    private boolean followsFromCall(Expr.Call premise, Expr conclusion) {
        if (conclusion instanceof Expr.IsNull test && test.isNegated() && !test.testsFields()) {
            return premise.function().isStrict()
                    && premise.arguments().stream().anyMatch(argument -> isSame(argument, test.operand()));
        }
        return conclusion instanceof Expr.Call other
                && premise.body() instanceof FunctionBody.Comparison given
                && other.body() instanceof FunctionBody.Comparison wanted
                && isSame(premise.arguments().getFirst(), other.arguments().getFirst())
                && premise.arguments().getLast() instanceof Expr.Constant(DataType type, int _, Object bound)
                && other.arguments().getLast() instanceof Expr.Constant(DataType otherType, int _, Object otherBound)
                && bound != null
                && otherBound != null
                && type.isSame(otherType)
                && narrows(given.operator(), wanted.operator(), type.codec().compare(bound, otherBound));
    }

    /** Returns whether {@code x given a} implies {@code x wanted b}, where {@code order} compares a with b. */
    private static boolean narrows(ComparisonOperator given, ComparisonOperator wanted, int order) {
        // With b at 0, a few values of x stand for all: at each bound, between them, and beyond them.
        int bound = 2 * Integer.signum(order);
        return IntStream.rangeClosed(-3, 3).allMatch(x -> !given.test(Integer.compare(x, bound)) || wanted.test(x));
    }

    /** Turns {@code x = true} into {@code x}, and {@code x = false} into {@code NOT x}. */
    private static Expr simplified(Expr condition) {
        if (condition instanceof Expr.Call call
                && call.operator().equals("=")
                && call.arguments().getLast() instanceof Expr.Constant(DataType _, int _, Boolean value)) {
            return value
                    ? call.arguments().getFirst()
                    : new Expr.Not(call.arguments().getFirst());
        }
        return condition;
    }

    private boolean isSame(Expr one, Expr other) {
        return statement.key(one).equals(statement.key(other));
    }
}
