package io.headgate.sql.syntax;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.SqlToken.Kind;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.TypeName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Parses type names, and translates those of the SQL standard to their names in {@code pg_catalog}. */
final class TypeParser {
    private static final int ALL_INTERVAL_FIELDS = 0x7FFF;
    private static final int MAX_REAL_PRECISION = 24;
    private static final int MAX_DOUBLE_PRECISION = 53;

    private static final Map<String, String> PLAIN_TYPES = Map.of(
            "int",
            "int4",
            "integer",
            "int4",
            "smallint",
            "int2",
            "bigint",
            "int8",
            "real",
            "float4",
            "boolean",
            "bool");
    private static final Set<String> MODIFIABLE_TYPES = KeywordCategory.words(
            "float decimal dec numeric bit character char varchar national nchar time timestamp interval");

    private enum IntervalField {
        YEAR(2),
        MONTH(1),
        DAY(3),
        HOUR(10),
        MINUTE(11),
        SECOND(12);

        private final int mask;

        IntervalField(int bit) {
            this.mask = 1 << bit;
        }
    }

    private TypeParser() {}

    static TypeName type(TokenCursor in) {
        in.reject("SETOF", "setof");
        TypeName element = atStandardType(in) ? withDefaultLength(standardType(in)) : namedType(in);
        boolean array = in.accept("array");
        if (array && in.accept("[")) {
            in.unsignedInteger();
            in.expect("]");
        } else if (!array) {
            while (in.accept("[")) {
                if (!in.at("]")) {
                    in.unsignedInteger();
                }
                in.expect("]");
                array = true;
            }
        }
        return new TypeName(element.name(), element.modifiers(), array);
    }

    /** Returns whether a literal such as {@code time '12:00'} comes next, and not a column named {@code time}. */
    static boolean atStandardLiteral(TokenCursor in) {
        if (!atStandardType(in)) {
            return false;
        }
        SqlToken next = in.peek(1);
        return next.kind() == Kind.STRING
                || next.is("(")
                || next.is("varying")
                || next.is("precision")
                || next.is("char")
                || next.is("character")
                || ((next.is("with") || next.is("without")) && in.peek(2).is("time"));
    }

    static SqlExpression standardLiteral(TokenCursor in) {
        int position = in.position();
        boolean fieldsFollow = in.at("interval") && !in.peek(1).is("(");
        TypeName type = standardType(in);
        int valuePosition = in.position();
        var value = new SqlExpression.StringLiteral(in.string(), valuePosition);
        return new SqlExpression.Cast(
                value, fieldsFollow ? new TypeName(type.name(), intervalFields(in), false) : type, position);
    }

    /** Returns the value of a type modifier, which the grammar allows to be any expression. */
    static int modifier(SqlExpression expression) {
        String text = switch (expression) {
            case SqlExpression.NumberLiteral number -> number.text();
            case SqlExpression.StringLiteral string -> string.value();
            case SqlExpression.ColumnReference column
            when column.parts().size() == 1 -> column.parts().getFirst();
            default ->
                throw TokenCursor.error(
                        "type modifiers must be simple constants or identifiers", expression.position());
        };
        try {
            return Integer.parseInt(text.strip());
        } catch (NumberFormatException _) {
            throw SqlException.unsupported("the type modifier \"" + text + "\"").at(expression.position());
        }
    }

    private static boolean atStandardType(TokenCursor in) {
        return PLAIN_TYPES.containsKey(in.word())
                || MODIFIABLE_TYPES.contains(in.word())
                || in.at("double", "precision");
    }

    private static TypeName namedType(TokenCursor in) {
        if (!in.atTypeOrFunctionName()) {
            throw in.syntaxError();
        }
        int position = in.position();
        var parts = new ArrayList<String>();
        do {
            parts.add(in.label());
        } while (in.accept("."));
        return new TypeName(Identifiers.qualifiedName(parts, position), modifiers(in), false);
    }

    private static TypeName standardType(TokenCursor in) {
        int position = in.position();
        String word = in.label();
        return switch (word) {
            case "double" -> {
                in.expect("precision");
                yield system("float8", List.of(), position);
            }
            case "float" -> system(floatName(in), List.of(), position);
            case "decimal", "dec", "numeric" -> system("numeric", modifiers(in), position);
            case "bit" -> system(in.accept("varying") ? "varbit" : "bit", modifiers(in), position);
            case "varchar" -> system("varchar", precision(in), position);
            case "character", "char", "nchar", "national" -> {
                if (word.equals("national")) {
                    in.either("character", "char");
                }
                yield system(in.accept("varying") ? "varchar" : "bpchar", precision(in), position);
            }
            case "time", "timestamp" -> {
                List<Integer> precision = precision(in);
                boolean zoned = in.accept("with", "time", "zone");
                if (!zoned) {
                    in.accept("without", "time", "zone");
                }
                yield system(zoned ? word + "tz" : word, precision, position);
            }
            case "interval" ->
                system(
                        word,
                        in.at("(") ? List.of(ALL_INTERVAL_FIELDS, precision(in).getFirst()) : intervalFields(in),
                        position);
            default -> system(Objects.requireNonNull(PLAIN_TYPES.get(word)), List.of(), position);
        };
    }

    private static TypeName withDefaultLength(TypeName type) {
        boolean fixedLength =
                type.name().name().equals("bpchar") || type.name().name().equals("bit");
        return fixedLength && type.modifiers().isEmpty() ? new TypeName(type.name(), List.of(1), false) : type;
    }

    private static String floatName(TokenCursor in) {
        int position = in.peek(1).position();
        int bits = in.at("(") ? precision(in).getFirst() : MAX_DOUBLE_PRECISION;
        if (bits < 1 || bits > MAX_DOUBLE_PRECISION) {
            throw new SqlException(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "precision for type float: " + bits + " (expected: 1..53)")
                    .at(position);
        }
        return bits <= MAX_REAL_PRECISION ? "float4" : "float8";
    }

    static List<Integer> intervalFields(TokenCursor in) {
        IntervalField first = in.acceptOneOf(IntervalField.values());
        if (first == null) {
            return List.of();
        }
        IntervalField last = first;
        if (first != IntervalField.MONTH && first != IntervalField.SECOND && in.accept("to")) {
            last = in.expectOneOf(Arrays.stream(IntervalField.values())
                    .filter(field -> field.compareTo(first) > 0
                            && (first == IntervalField.YEAR) == (field == IntervalField.MONTH))
                    .toArray(IntervalField[]::new));
        }
        int mask = EnumSet.range(first, last).stream()
                .mapToInt(field -> field.mask)
                .sum();
        return last == IntervalField.SECOND && in.at("(")
                ? List.of(mask, precision(in).getFirst())
                : List.of(mask);
    }

    private static List<Integer> precision(TokenCursor in) {
        return in.at("(") ? List.of(in.parenthesized(TokenCursor::unsignedInteger)) : List.of();
    }

    private static List<Integer> modifiers(TokenCursor in) {
        return in.at("(") ? in.parenthesizedList(_ -> modifier(ExpressionParser.expression(in))) : List.of();
    }

    private static TypeName system(String name, List<Integer> modifiers, int position) {
        return new TypeName(QualifiedName.system(name, position), modifiers, false);
    }
}
