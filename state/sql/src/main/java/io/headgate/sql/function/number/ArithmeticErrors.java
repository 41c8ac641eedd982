package io.headgate.sql.function.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;

/** The errors that the floating-point and {@code numeric} versions of a function share. */
final class ArithmeticErrors {
    private ArithmeticErrors() {}

    static SqlException divisionByZero() {
        return new SqlException(SqlState.DIVISION_BY_ZERO, "division by zero");
    }

    static SqlException outOfRange(String message) {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, message);
    }

    static SqlException negativeSquareRoot() {
        return new SqlException(
                SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION, "cannot take square root of a negative number");
    }

    static SqlException zeroToNegativePower() {
        return new SqlException(
                SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION, "zero raised to a negative power is undefined");
    }

    static SqlException complexPower() {
        return new SqlException(
                SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION, "a negative number has no real non-integer power");
    }

    static SqlException logarithmOf(boolean isZero) {
        return new SqlException(
                SqlState.INVALID_ARGUMENT_FOR_LOGARITHM,
                "cannot take logarithm of " + (isZero ? "zero" : "a negative number"));
    }
}
