package io.headgate.sql;

import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * Calls of {@link SqlFunction}s. The library finds functions by the names of static methods only, so there is one for
 * each type of result, and the function's own name is the first argument. Public because the library calls it.
 */
public final class FunctionBridge {
    /** Of the session whose statement is read or run. */
    private static final ScopedValue<ClientSession> SESSION = ScopedValue.newInstance();

    private static final Map<SqlType, String> METHODS = Map.of(
            SqlType.BOOLEAN, "truth",
            SqlType.INTEGER, "integer",
            SqlType.BIGINT, "number",
            SqlType.DOUBLE, "real",
            SqlType.TEXT, "text",
            SqlType.TEXT_ARRAY, "texts");

    /** The name of {@link #recursion} in H2. */
    static final String RECURSION = alias("recursion");

    private FunctionBridge() {}

    static <T> T within(ClientSession session, Supplier<T> body) {
        return ScopedValue.where(SESSION, session).call(body::get);
    }

    /** Statements that make the bridge known to the library. */
    static List<String> definitions() {
        return Stream.concat(
                        Stream.concat(METHODS.values().stream(), Stream.of("recursion"))
                                .map(method -> definition(alias(method), "", method)),
                        Stream.of(
                                definition(Conversion.TEXT_FUNCTION, "DETERMINISTIC", "convertToText"),
                                definition(Conversion.BYTEA_FUNCTION, "DETERMINISTIC", "convertToBytea")))
                .toList();
    }

    private static String definition(String alias, String options, String method) {
        return "CREATE ALIAS " + Planner.OWN + ".\"" + alias + "\" " + options + " FOR \""
                + FunctionBridge.class.getName() + "." + method + "\"";
    }

    private static String alias(String method) {
        return "headgate_" + method;
    }

    /** What stands for the function in the library's words. */
    static String alias(SqlFunction function) {
        String method = METHODS.get(function.result());
        if (method == null) {
            throw new IllegalArgumentException(function.name() + " gives "
                    + function.result().postgresName() + " (expected: one of " + METHODS.keySet() + ")");
        }
        return alias(method);
    }

    private static @Nullable Object call(Value... values) {
        ClientSession session = SESSION.get();
        String name = values[0].getString().toLowerCase(Locale.ROOT);
        var arguments = new ArrayList<@Nullable Object>();
        for (int i = 1; i < values.length; i++) {
            arguments.add(Values.toJava(values[i], Values.type(values[i].getType()), ZoneOffset.UTC));
        }
        return session.function(name).apply(session, arguments);
    }

    /** Calls {@link RecursionState#call}. */
    public static boolean recursion(String call, int union, Value... row) {
        return SESSION.get().planner().recursion().call(RecursionState.Call.valueOf(call), union, row);
    }

    /** Applies a {@link Conversion} that returns text. */
    public static @Nullable String convertToText(String conversion, Value value) {
        return Values.isNull(value)
                ? null
                : Conversion.valueOf(conversion).apply(value).getString();
    }

    /** Applies a {@link Conversion} that returns {@code bytea}. */
    public static byte @Nullable [] convertToBytea(String conversion, Value value) {
        return Values.isNull(value)
                ? null
                : Conversion.valueOf(conversion).apply(value).getBytes();
    }

    /** Calls a function that gives a truth value. */
    public static @Nullable Boolean truth(Value... values) {
        return (Boolean) call(values);
    }

    /** Calls a function that gives an {@code integer}. */
    public static @Nullable Integer integer(Value... values) {
        return (Integer) call(values);
    }

    /** Calls a function that gives a {@code bigint}. */
    public static @Nullable Long number(Value... values) {
        return (Long) call(values);
    }

    /** Calls a function that gives a {@code double precision}. */
    public static @Nullable Double real(Value... values) {
        return (Double) call(values);
    }

    /** Calls a function that gives a text. */
    public static @Nullable String text(Value... values) {
        return (String) call(values);
    }

    /** Calls a function that gives texts. */
    public static String @Nullable [] texts(Value... values) {
        var texts = (List<?>) call(values);
        return texts == null ? null : texts.toArray(String[]::new);
    }
}
