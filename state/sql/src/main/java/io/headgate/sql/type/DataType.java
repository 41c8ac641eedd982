package io.headgate.sql.type;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.UnsupportedCodec;
import io.headgate.sql.value.ValueCodec;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A data type, without a modifier. Immutable. Built-in types are singletons, so {@code type == Types.INT4} is the way
 * to test for one; enum and row types must be compared with {@link #isSame}.
 */
public final class DataType {
    /** A field of a row type, or a column of a result. */
    public record Field(String name, DataType type, int modifier, boolean isCollatedC) {
        public Field(String name, DataType type, int modifier) {
            this(name, type, modifier, /* isCollatedC= */ false);
        }

        public Field(String name, DataType type) {
            this(name, type, ValueCodec.NO_MODIFIER);
        }
    }

    /**
     * The facts that {@code pg_type} has about a type.
     *
     * @param name {@code typname}, such as {@code int4}
     * @param sqlName as {@code format_type} returns it for a type in the search path, such as {@code integer}
     * @param kind {@code typtype}: base, composite, enum, pseudo, range or multirange, by their first letter
     * @param category {@code typcategory}, such as {@code N} for numbers and {@code S} for strings
     * @param length bytes of PostgreSQL's representation; negative if variable
     * @param arrayOid 0 if there is no array type
     */
    public record Definition(
            int oid,
            String schema,
            String name,
            String sqlName,
            char kind,
            char category,
            boolean isPreferred,
            int length,
            int arrayOid) {}

    private final Definition definition;
    private final ValueCodec<Object> codec;
    private final @Nullable DataType element;
    private final @Nullable DataType array;
    private final List<Field> fields;
    private final List<EnumValue> labels;

    @SuppressWarnings("unchecked") // The binder ensures that a codec gets only values of its type.
    DataType(
            Definition definition,
            ValueCodec<?> codec,
            @Nullable DataType element,
            List<Field> fields,
            List<EnumValue> labels) {
        this.definition = definition;
        this.codec = (ValueCodec<Object>) codec;
        this.element = element;
        this.fields = List.copyOf(fields);
        this.labels = List.copyOf(labels);
        array = definition.arrayOid() == 0 ? null : arrayOf(this);
    }

    private static DataType arrayOf(DataType element) {
        Definition of = element.definition;
        boolean isRecord = of.kind() == 'p' && of.name().equals("record");
        var definition = new Definition(
                of.arrayOid(),
                of.schema(),
                "_" + of.name(),
                of.sqlName() + "[]",
                isRecord ? 'p' : 'b',
                isRecord ? 'P' : 'A',
                /* isPreferred= */ false,
                /* length= */ -1,
                /* arrayOid= */ 0);
        ValueCodec<?> codec =
                element.isSupported() ? new ArrayCodec(element, ArrayCodec.Notation.BRACES) : element.codec;
        return new DataType(definition, codec, element, List.of(), List.of());
    }

    /** Returns an enum type, whose values are {@link EnumValue}s. The labels are in ascending order. */
    public static DataType enumType(
            int oid, int arrayOid, String schema, String name, String sqlName, List<EnumValue> labels) {
        var definition = new Definition(oid, schema, name, sqlName, 'e', 'E', /* isPreferred= */ false, 4, arrayOid);
        return new DataType(definition, new EnumCodec(sqlName, labels), null, List.of(), labels);
    }

    /** Returns the row type of a table or view, whose values are {@link RowValue}s. */
    public static DataType composite(
            int oid, int arrayOid, String schema, String name, String sqlName, List<Field> fields) {
        var definition = new Definition(oid, schema, name, sqlName, 'c', 'C', /* isPreferred= */ false, -1, arrayOid);
        return new DataType(definition, new RowValueCodec(fields), null, fields, List.of());
    }

    /** Returns {@code record} with known fields. It {@link #isSame is the same type} as {@link Types#RECORD}. */
    public static DataType record(List<Field> fields) {
        return new DataType(Types.RECORD.definition, new RowValueCodec(fields), null, fields, List.of());
    }

    /** Returns a type that {@link #isSame is the same} as this one, but has another codec. */
    public DataType withCodec(ValueCodec<?> otherCodec) {
        return new DataType(definition, otherCodec, element, fields, labels);
    }

    public Definition definition() {
        return definition;
    }

    public int oid() {
        return definition.oid();
    }

    public String name() {
        return definition.name();
    }

    public char category() {
        return definition.category();
    }

    public ValueCodec<Object> codec() {
        return codec;
    }

    public boolean isSame(DataType other) {
        return oid() == other.oid();
    }

    public boolean isSupported() {
        return !(codec instanceof UnsupportedCodec);
    }

    /** Returns whether values are {@link ArrayValue}s. That includes {@code int2vector} and {@code oidvector}. */
    public boolean isArray() {
        return element != null;
    }

    public boolean isEnum() {
        return definition.kind() == 'e';
    }

    /** Returns whether values are {@link RowValue}s. */
    public boolean isRow() {
        return definition.kind() == 'c' || isSame(Types.RECORD);
    }

    /** Returns the element type of an {@link #isArray array}. */
    public DataType element() {
        return Objects.requireNonNull(element, "not an array");
    }

    public boolean hasArray() {
        return array != null;
    }

    /** Returns the array type, or throws PostgreSQL's error if there is none. */
    public DataType array() {
        if (array == null) {
            throw new SqlException(SqlState.UNDEFINED_OBJECT, "could not find array type for data type " + this);
        }
        return array;
    }

    /** Returns the fields of a row type; empty for other types, and for a {@code record} with unknown fields. */
    public List<Field> fields() {
        return fields;
    }

    /** Returns the values of an enum type in ascending order; empty for other types. */
    public List<EnumValue> labels() {
        return labels;
    }

    /** Returns the name as {@code format_type} does, such as {@code character varying(20)[]}. */
    public String sqlName(int modifier) {
        if (modifier == ValueCodec.NO_MODIFIER) {
            return definition.sqlName();
        }
        return element != null ? element.sqlName(modifier) + "[]" : codec.nameWithModifier(toString(), modifier);
    }

    @Override
    public String toString() {
        return definition.sqlName();
    }
}
