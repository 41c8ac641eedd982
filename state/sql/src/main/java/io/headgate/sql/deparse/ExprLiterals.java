package io.headgate.sql.deparse;

import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ObjectNames;
import io.headgate.sql.value.ValueContext;
import java.util.regex.Pattern;

/** Prints constants and the names of types. */
public final class ExprLiterals {
    private static final Pattern PLAIN_NUMERIC = Pattern.compile("\\d+\\.\\d*");

    private ExprLiterals() {}

    /** Returns a name that parses to the same type and modifier under the session's search path. */
    public static String typeName(DataType type, int modifier, ValueContext context) {
        if (type.oid() >= ObjectIds.FIRST) {
            return context.objectNames().name(ObjectNames.Kind.TYPE, type.oid()).orElseGet(type::toString);
        }
        if (modifier >= 0) {
            return type.sqlName(modifier);
        }
        // Without a length, "character" and "bit" would mean a length of 1.
        return switch (type.name()) {
            case "bpchar" -> "bpchar";
            case "_bpchar" -> "bpchar[]";
            case "bit" -> "\"bit\"";
            case "_bit" -> "\"bit\"[]";
            default -> type.toString();
        };
    }

    /** Returns text as a string constant, for a session with {@code standard_conforming_strings}. */
    public static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /** Returns a constant with a cast, unless it would parse to its type without one. */
    static String typed(Expr.Constant constant, ValueContext context) {
        String text = untyped(constant, context);
        boolean speaksForItself = (constant.type() == Types.UNKNOWN && constant.value() != null)
                || (constant.value() != null && !text.startsWith("'") && constant.modifier() < 0);
        return speaksForItself ? text : text + "::" + typeName(constant.type(), constant.modifier(), context);
    }

    static String untyped(Expr.Constant constant, ValueContext context) {
        Object value = constant.value();
        if (value == null) {
            return "NULL";
        }
        DataType type = constant.type();
        String text = type == Types.BOOL ? value.toString() : type.codec().format(value, context);
        boolean isPlain = type == Types.BOOL
                || (type == Types.INT4 && !text.startsWith("-"))
                || (type == Types.NUMERIC && PLAIN_NUMERIC.matcher(text).matches());
        return isPlain ? text : quoted(text);
    }
}
