package io.headgate.sql.storage;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.storage.format.StoredKind;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.number.NumericValue;
import io.headgate.sql.value.text.CodePoints;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts the values of a foreign key between the types of its referencing and its referenced columns. */
final class ReferenceValues {
    private ReferenceValues() {}

    static boolean isSame(DataType type, @Nullable Object a, @Nullable Object b) {
        return (a == null || b == null)
                ? (a == null && b == null)
                : type.codec().compare(a, b) == 0;
    }

    static boolean isIdentical(DataType type, @Nullable Object a, @Nullable Object b, ValueContext context) {
        return (a == null || b == null)
                ? (a == null && b == null)
                : Arrays.equals(type.codec().send(a, context), type.codec().send(b, context));
    }

    /** Returns the values of some columns of a row. */
    static List<@Nullable Object> project(TableDefinition table, List<Integer> columns, @Nullable Object[] row) {
        var values = new ArrayList<@Nullable Object>(columns.size());
        columns.forEach(number -> values.add(row[table.position(number)]));
        return values;
    }

    static List<DataType> types(TableDefinition table, List<Integer> columns) {
        return columns.stream().map(number -> table.column(number).type()).toList();
    }

    /**
     * Returns whether values are compared after a cast that maps several of them to one, as that of {@code bigint} to
     * {@code real} does, or that of {@code text} to {@code character}, which ignores trailing spaces.
     */
    static boolean isComparedAfterCast(DataType referencing, DataType referenced) {
        return referenced.isSame(Types.BPCHAR)
                ? !referencing.isSame(Types.BPCHAR)
                : isFloat(referenced) && !isFloat(referencing);
    }

    private static boolean isFloat(DataType type) {
        return type.isSame(Types.FLOAT4) || type.isSame(Types.FLOAT8);
    }

    /** Returns the equal values of other types, or null if there are none. A null stays null. */
    static @Nullable List<@Nullable Object> equalValues(
            List<@Nullable Object> values, List<DataType> from, List<DataType> to, ValueContext context) {
        var converted = new ArrayList<@Nullable Object>(values);
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i);
            if (value != null && !from.get(i).isSame(to.get(i))) {
                Object equal = equalValue(value, from.get(i), to.get(i), context);
                if (equal == null) {
                    return null;
                }
                converted.set(i, equal);
            }
        }
        return converted;
    }

    private static @Nullable Object equalValue(Object value, DataType source, DataType target, ValueContext context) {
        try {
            Object converted = convert(value, source, target, context);
            return isSame(source, value, convert(converted, target, source, context)) ? converted : null;
        } catch (SqlException _) {
            // The value is outside the other type's range.
            return null;
        }
    }

    /** Converts a value as an assignment to a column does. */
    static @Nullable Object assign(
            @Nullable Object value, DataType source, ColumnDefinition target, ValueContext context) {
        Object converted = cast(value, source, target.type(), context);
        return converted == null || target.modifier() == ValueCodec.NO_MODIFIER
                ? converted
                : target.type().codec().applyModifier(converted, target.modifier(), false);
    }

    static @Nullable Object cast(@Nullable Object value, DataType source, DataType target, ValueContext context) {
        return value == null || source.isSame(target) ? value : convert(value, source, target, context);
    }

    private static Object convert(Object value, DataType source, DataType target, ValueContext context) {
        if (value instanceof String text && target.category() == 'S') {
            return source.isSame(Types.BPCHAR) ? CodePoints.withoutPadding(text) : text;
        }
        if (source.category() == 'N' && target.category() == 'N') {
            if (value instanceof Float number && target.isSame(Types.FLOAT8)) {
                return number.doubleValue();
            }
            if (isFloat(source) && StoredKind.of(target).isInteger()) {
                double number = Math.rint(((Number) value).doubleValue());
                return target.codec().parse(String.format(Locale.ROOT, "%.0f", number), context);
            }
            if (value instanceof NumericValue number && StoredKind.of(target).isInteger()) {
                return target.codec().parse(Long.toString(number.toInt8()), context);
            }
        }
        return target.codec().parse(source.codec().format(value, context), context);
    }
}
