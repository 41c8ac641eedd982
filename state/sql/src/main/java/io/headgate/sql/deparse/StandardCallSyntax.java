package io.headgate.sql.deparse;

import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keyword syntax of the functions that the SQL standard defines, such as {@code EXTRACT(year FROM d)}. */
final class StandardCallSyntax {
    private StandardCallSyntax() {}

    /**
     * Returns the syntax of a call that was written with keywords, otherwise null. {@code $0} stands for the first
     * argument, and {@code #0} for that argument where it needs parentheses like an operand.
     */
    static @Nullable String template(Expr.Call call) {
        if (!call.operator().equals(SchemaCatalog.SYSTEM)) {
            return null;
        }
        List<Expr> arguments = call.arguments();
        int count = arguments.size();
        return switch (call.function().name()) {
            case "timezone" -> "(#1 AT TIME ZONE #0)";
            case "overlaps" -> "(($0, $1) OVERLAPS ($2, $3))";
            case "extract" ->
                arguments.getFirst() instanceof Expr.Constant constant
                                && constant.value() instanceof String field
                                && field.matches("[a-z]+")
                        ? "EXTRACT(" + field + " FROM $1)"
                        : null;
            case "position" -> "POSITION(($1) IN ($0))";
            case "overlay" -> count == 3 ? "OVERLAY($0 PLACING $1 FROM $2)" : "OVERLAY($0 PLACING $1 FROM $2 FOR $3)";
            case "substring" -> substring(arguments);
            case "normalize" -> withForm(arguments, "NORMALIZE($0%s)", ", ");
            case "is_normalized" -> withForm(arguments, "(#0 IS%s NORMALIZED)", " ");
            case "btrim" -> trim("BOTH", count);
            case "ltrim" -> trim("LEADING", count);
            case "rtrim" -> trim("TRAILING", count);
            default -> null;
        };
    }

    private static @Nullable String substring(List<Expr> arguments) {
        if (arguments.get(1).type() == Types.TEXT) {
            return arguments.size() == 3 ? "SUBSTRING($0 SIMILAR $1 ESCAPE $2)" : null;
        }
        return arguments.size() == 3 ? "SUBSTRING($0 FROM $1 FOR $2)" : "SUBSTRING($0 FROM $1)";
    }

    private static @Nullable String withForm(List<Expr> arguments, String template, String separator) {
        if (arguments.size() == 1) {
            return template.replace("%s", "");
        }
        return arguments.getLast() instanceof Expr.Constant constant
                        && constant.value() instanceof String form
                        && form.matches("NFK?[CD]")
                ? template.replace("%s", separator + form)
                : null;
    }

    private static String trim(String side, int count) {
        return "TRIM(" + side + (count == 2 ? " $1" : "") + " FROM $0)";
    }
}
