package io.headgate.sql.function.number;

import io.headgate.sql.error.SqlException;

/** Floating-point arithmetic that rejects overflow and underflow, as PostgreSQL does. */
final class FloatArithmetic {
    private FloatArithmetic() {}

    static double add(double a, double b) {
        return checkOverflow(a + b, a, b);
    }

    static double subtract(double a, double b) {
        return checkOverflow(a - b, a, b);
    }

    static double multiply(double a, double b) {
        double product = checkOverflow(a * b, a, b);
        if (product == 0 && a != 0 && b != 0) {
            throw underflow();
        }
        return product;
    }

    static double divide(double a, double b) {
        if (b == 0 && !Double.isNaN(a)) {
            throw ArithmeticErrors.divisionByZero();
        }
        double quotient = checkOverflow(a / b, a, b);
        if (quotient == 0 && a != 0 && !Double.isInfinite(b)) {
            throw underflow();
        }
        return quotient;
    }

    /**
     * Converts to {@code real}. One operation on two {@code real} values gives the same result whether it is done in 32
     * bits, or in 64 bits and then narrowed, because a double has more than twice the digits.
     */
    static float narrow(double value) {
        float result = (float) value;
        if (Float.isInfinite(result) && !Double.isInfinite(value)) {
            throw overflow();
        }
        if (result == 0 && value != 0) {
            throw underflow();
        }
        return result;
    }

    /** Converts as PostgreSQL does on x86-64 in the few places where it does not check the range. */
    static int truncateUnchecked(double value) {
        return value < 0x1p31 ? (int) value : Integer.MIN_VALUE;
    }

    static double power(double base, double exponent) {
        if (Double.isNaN(base) || Double.isNaN(exponent)) {
            return base == 1 || exponent == 0 ? 1 : Double.NaN;
        }
        if (base == 0 && exponent < 0) {
            throw ArithmeticErrors.zeroToNegativePower();
        }
        if (base < 0 && Math.floor(exponent) != exponent) {
            throw ArithmeticErrors.complexPower();
        }
        double result = checkOverflow(Libm.pow(base, exponent), base, exponent);
        if (result == 0 && base != 0 && Double.isFinite(base) && Double.isFinite(exponent)) {
            throw underflow();
        }
        return result;
    }

    static double exp(double value) {
        double result = checkOverflow(Libm.exp(value), value, 0);
        if (result == 0 && Double.isFinite(value)) {
            throw underflow();
        }
        return result;
    }

    static double squareRoot(double value) {
        if (value < 0) {
            throw ArithmeticErrors.negativeSquareRoot();
        }
        return Math.sqrt(value);
    }

    static double checkLogarithm(double value) {
        if (value <= 0) {
            throw ArithmeticErrors.logarithmOf(value == 0);
        }
        return value;
    }

    private static double checkOverflow(double result, double a, double b) {
        if (Double.isInfinite(result) && !Double.isInfinite(a) && !Double.isInfinite(b)) {
            throw overflow();
        }
        return result;
    }

    static SqlException overflow() {
        return ArithmeticErrors.outOfRange("value out of range: overflow");
    }

    private static SqlException underflow() {
        return ArithmeticErrors.outOfRange("value out of range: underflow");
    }
}
