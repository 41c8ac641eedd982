package io.headgate.sql.function.number;

import static io.headgate.sql.function.number.FloatFunctions.define;
import static io.headgate.sql.type.Types.FLOAT8;

import io.headgate.sql.function.FunctionTableBuilder;
import java.util.function.DoubleBinaryOperator;

/**
 * The trigonometric and hyperbolic functions. Those in degrees are exact at multiples of 30 or 45 degrees: they reduce
 * the angle to the first quadrant, and scale the result by the one computed for such an angle.
 */
final class Trigonometry {
    private static final double RADIANS_PER_DEGREE = Math.PI / 180;

    private Trigonometry() {}

    static void register(FunctionTableBuilder table) {
        table.function("pi").general(_ -> Math.PI);
        define(table, x -> FloatArithmetic.divide(x, RADIANS_PER_DEGREE), "degrees");
        define(table, x -> FloatArithmetic.multiply(x, RADIANS_PER_DEGREE), "radians");
        define(table, x -> Libm.sin(finite(x)), "sin");
        define(table, x -> Libm.cos(finite(x)), "cos");
        define(table, x -> Libm.tan(finite(x)), "tan");
        define(table, x -> 1 / Libm.tan(finite(x)), "cot");
        define(table, x -> Libm.asin(withinOne(x)), "asin");
        define(table, x -> Libm.acos(withinOne(x)), "acos");
        define(table, Libm::atan, "atan");
        table.function("atan2", FLOAT8, FLOAT8).binary((Double y, Double x) -> Libm.atan2(y, x));

        define(table, x -> sine(Angle.of(x)), "sind");
        define(table, x -> cosine(Angle.of(x)), "cosd");
        define(table, x -> tangent(Angle.of(x), (sine, cosine) -> sine / cosine), "tand");
        define(table, x -> tangent(Angle.of(x), (sine, cosine) -> cosine / sine), "cotd");
        define(table, x -> withinOne(x) >= 0 ? arcSine(x) : -arcSine(-x), "asind");
        define(table, x -> withinOne(x) >= 0 ? arcCosine(x) : 90 + arcSine(-x), "acosd");
        define(table, x -> Libm.atan(x) / Libm.atan(1) * 45, "atand");
        table.function("atan2d", FLOAT8, FLOAT8).binary((Double y, Double x) -> Libm.atan2(y, x) / Libm.atan(1) * 45);

        define(table, Libm::sinh, "sinh");
        define(table, Libm::cosh, "cosh");
        define(table, Libm::tanh, "tanh");
        define(table, Libm::asinh, "asinh");
        define(table, x -> Libm.acosh(unless(x < 1, x)), "acosh");
        define(table, x -> Libm.atanh(withinOne(x)), "atanh");
    }

    private static double finite(double value) {
        return unless(Double.isInfinite(value), value);
    }

    private static double withinOne(double value) {
        return unless(Math.abs(value) > 1, value);
    }

    private static double unless(boolean isOutOfRange, double value) {
        if (isOutOfRange) {
            throw ArithmeticErrors.outOfRange("input is out of range");
        }
        return value;
    }

    /** An angle from 0 to 90 degrees, with the signs of the sine and cosine of the angle that it was reduced from. */
    private record Angle(double degrees, int sineSign, int cosineSign) {
        static Angle of(double degrees) {
            double turn = finite(degrees) % 360;
            double positive = turn < 0 ? -turn : turn;
            double half = positive > 180 ? 360 - positive : positive;
            return new Angle(
                    half > 90 ? 180 - half : half, (turn < 0) == (positive > 180) ? 1 : -1, half > 90 ? -1 : 1);
        }
    }

    private static double sine(Angle angle) {
        double x = angle.degrees();
        return angle.sineSign() * (x <= 30 ? sineUpTo30(x) : cosineUpTo60(90 - x));
    }

    private static double cosine(Angle angle) {
        double x = angle.degrees();
        return angle.cosineSign() * (x <= 60 ? cosineUpTo60(x) : sineUpTo30(90 - x));
    }

    private static double tangent(Angle angle, DoubleBinaryOperator ratio) {
        var diagonal = Angle.of(45);
        // Adding zero turns a negative zero into a positive one.
        return ratio.applyAsDouble(sine(angle), cosine(angle)) / ratio.applyAsDouble(sine(diagonal), cosine(diagonal))
                + 0.0;
    }

    private static double sineUpTo30(double degrees) {
        return Libm.sin(degrees * RADIANS_PER_DEGREE) / Libm.sin(30 * RADIANS_PER_DEGREE) / 2;
    }

    private static double cosineUpTo60(double degrees) {
        return 1 - (1 - Libm.cos(degrees * RADIANS_PER_DEGREE)) / (1 - Libm.cos(60 * RADIANS_PER_DEGREE)) / 2;
    }

    private static double arcSine(double x) {
        return x <= 0.5 ? Libm.asin(x) / Libm.asin(0.5) * 30 : 90 - arcCosine(x);
    }

    private static double arcCosine(double x) {
        return x <= 0.5 ? 90 - arcSine(x) : Libm.acos(x) / Libm.acos(0.5) * 60;
    }
}
