package io.headgate.sql.function.number;

import io.headgate.libc.CLibrary;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * The transcendental functions of the system's C library, linked at first use. PostgreSQL calls the same ones, and the
 * JDK's results differ from theirs in the last digit for several percent of all arguments.
 */
final class Libm {
    private static final FunctionDescriptor UNARY =
            FunctionDescriptor.of(ValueLayout.JAVA_DOUBLE, ValueLayout.JAVA_DOUBLE);
    private static final FunctionDescriptor BINARY = UNARY.appendArgumentLayouts(ValueLayout.JAVA_DOUBLE);

    private static final MethodHandle EXP = link("exp", UNARY);
    private static final MethodHandle LOG = link("log", UNARY);
    private static final MethodHandle LOG10 = link("log10", UNARY);
    private static final MethodHandle CBRT = link("cbrt", UNARY);
    private static final MethodHandle SIN = link("sin", UNARY);
    private static final MethodHandle COS = link("cos", UNARY);
    private static final MethodHandle TAN = link("tan", UNARY);
    private static final MethodHandle ASIN = link("asin", UNARY);
    private static final MethodHandle ACOS = link("acos", UNARY);
    private static final MethodHandle ATAN = link("atan", UNARY);
    private static final MethodHandle SINH = link("sinh", UNARY);
    private static final MethodHandle COSH = link("cosh", UNARY);
    private static final MethodHandle TANH = link("tanh", UNARY);
    private static final MethodHandle ASINH = link("asinh", UNARY);
    private static final MethodHandle ACOSH = link("acosh", UNARY);
    private static final MethodHandle ATANH = link("atanh", UNARY);
    private static final MethodHandle POW = link("pow", BINARY);
    private static final MethodHandle ATAN2 = link("atan2", BINARY);

    private Libm() {}

    static double exp(double x) {
        return call(EXP, x);
    }

    static double log(double x) {
        return call(LOG, x);
    }

    static double log10(double x) {
        return call(LOG10, x);
    }

    static double cbrt(double x) {
        return call(CBRT, x);
    }

    static double sin(double x) {
        return call(SIN, x);
    }

    static double cos(double x) {
        return call(COS, x);
    }

    static double tan(double x) {
        return call(TAN, x);
    }

    static double asin(double x) {
        return call(ASIN, x);
    }

    static double acos(double x) {
        return call(ACOS, x);
    }

    static double atan(double x) {
        return call(ATAN, x);
    }

    static double sinh(double x) {
        return call(SINH, x);
    }

    static double cosh(double x) {
        return call(COSH, x);
    }

    static double tanh(double x) {
        return call(TANH, x);
    }

    static double asinh(double x) {
        return call(ASINH, x);
    }

    static double acosh(double x) {
        return call(ACOSH, x);
    }

    static double atanh(double x) {
        return call(ATANH, x);
    }

    static double pow(double base, double exponent) {
        return call(POW, base, exponent);
    }

    static double atan2(double y, double x) {
        return call(ATAN2, y, x);
    }

    private static MethodHandle link(String name, FunctionDescriptor signature) {
        return CLibrary.link(name, signature, Linker.Option.critical(/* allowHeapAccess= */ false));
    }

    private static double call(MethodHandle function, double x) {
        try {
            return (double) function.invokeExact(x);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private static double call(MethodHandle function, double x, double y) {
        try {
            return (double) function.invokeExact(x, y);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
