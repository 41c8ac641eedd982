package io.headgate.sql.type;

import io.headgate.sql.value.FactTable;
import io.headgate.sql.value.ObjectNames;
import io.headgate.sql.value.UnsupportedCodec;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.datetime.DateTimeCodecs;
import io.headgate.sql.value.json.JsonCodecs;
import io.headgate.sql.value.number.NumberCodecs;
import io.headgate.sql.value.text.TextCodecs;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The built-in data types. The comment on a group of constants names the Java class of their values. */
public final class Types {
    private static final Map<String, DataType.Definition> DEFINITIONS = definitions();

    /** Filled while this class is initialised, and constant afterwards. */
    private static final SequencedMap<Integer, DataType> BY_OID = new LinkedHashMap<>();

    /** Like {@link #BY_OID}. */
    private static final Map<String, DataType> BY_NAME = new HashMap<>();

    // Boolean, Short, Integer, Long, Float, Double and NumericValue.
    public static final DataType BOOL = define("bool", NumberCodecs.BOOL);
    public static final DataType INT2 = define("int2", NumberCodecs.INT2);
    public static final DataType INT4 = define("int4", NumberCodecs.INT4);
    public static final DataType INT8 = define("int8", NumberCodecs.INT8);
    public static final DataType FLOAT4 = define("float4", NumberCodecs.FLOAT4);
    public static final DataType FLOAT8 = define("float8", NumberCodecs.FLOAT8);
    public static final DataType NUMERIC = define("numeric", NumberCodecs.NUMERIC);

    // Long, from 0 to 2^32 - 1.
    public static final DataType OID = define("oid", NumberCodecs.OID);
    public static final DataType XID = define("xid", NumberCodecs.XID);
    public static final DataType REGCLASS = objectId("regclass", ObjectNames.Kind.RELATION);
    public static final DataType REGTYPE = objectId("regtype", ObjectNames.Kind.TYPE);
    public static final DataType REGNAMESPACE = objectId("regnamespace", ObjectNames.Kind.SCHEMA);
    public static final DataType REGROLE = objectId("regrole", ObjectNames.Kind.ROLE);
    public static final DataType REGPROC = objectId("regproc", ObjectNames.Kind.FUNCTION);
    public static final DataType REGPROCEDURE = objectId("regprocedure", ObjectNames.Kind.FUNCTION_WITH_PARAMETERS);

    // String. A bpchar includes its padding, a "char" has at most one character, and a void is empty.
    public static final DataType TEXT = define("text", TextCodecs.TEXT);
    public static final DataType VARCHAR = define("varchar", TextCodecs.VARCHAR);
    public static final DataType BPCHAR = define("bpchar", TextCodecs.BPCHAR);
    public static final DataType NAME = define("name", TextCodecs.NAME);
    public static final DataType CHAR = define("char", TextCodecs.CHAR);
    public static final DataType UNKNOWN = define("unknown", TextCodecs.TEXT);
    public static final DataType VOID = define("void", TextCodecs.VOID);
    public static final DataType PG_NODE_TREE = define("pg_node_tree", TextCodecs.OUTPUT_ONLY);
    public static final DataType ACLITEM = define("aclitem", TextCodecs.OUTPUT_ONLY);

    // String, of zeros and ones.
    public static final DataType BIT = define("bit", TextCodecs.BIT);
    public static final DataType VARBIT = define("varbit", TextCodecs.VARBIT);

    // byte[] and UUID.
    public static final DataType BYTEA = define("bytea", TextCodecs.BYTEA);
    public static final DataType UUID = define("uuid", TextCodecs.UUID);

    // As in PostgreSQL's binary format: a date is an Integer of days since 2000-01-01, a time a Long of microseconds,
    // and a timestamp a Long of microseconds since 2000-01-01, with the infinities at MIN_VALUE and MAX_VALUE.
    public static final DataType DATE = define("date", DateTimeCodecs.DATE);
    public static final DataType TIME = define("time", DateTimeCodecs.TIME);
    public static final DataType TIMESTAMP = define("timestamp", DateTimeCodecs.TIMESTAMP);
    public static final DataType TIMESTAMPTZ = define("timestamptz", DateTimeCodecs.TIMESTAMPTZ);

    // ZonedTimeValue and IntervalValue.
    public static final DataType TIMETZ = define("timetz", DateTimeCodecs.TIMETZ);
    public static final DataType INTERVAL = define("interval", DateTimeCodecs.INTERVAL);

    // String, JsonbValue and JsonPath.
    public static final DataType JSON = define("json", JsonCodecs.JSON);
    public static final DataType JSONB = define("jsonb", JsonCodecs.JSONB);
    public static final DataType JSONPATH = define("jsonpath", JsonCodecs.JSONPATH);

    // ArrayValue and RowValue.
    public static final DataType INT2VECTOR = define("int2vector", ArrayCodec.vector(INT2), INT2);
    public static final DataType OIDVECTOR = define("oidvector", ArrayCodec.vector(OID), OID);
    public static final DataType RECORD = define("record", new RowValueCodec(List.of()));

    // Pseudo-types of parameters, which have no values.
    public static final DataType ANY = unsupported("any");
    public static final DataType ANYELEMENT = unsupported("anyelement");
    public static final DataType ANYARRAY = unsupported("anyarray");
    public static final DataType ANYNONARRAY = unsupported("anynonarray");
    public static final DataType ANYENUM = unsupported("anyenum");
    public static final DataType ANYCOMPATIBLE = unsupported("anycompatible");
    public static final DataType ANYCOMPATIBLEARRAY = unsupported("anycompatiblearray");
    public static final DataType ANYCOMPATIBLENONARRAY = unsupported("anycompatiblenonarray");

    static {
        DEFINITIONS.keySet().stream().filter(name -> !BY_NAME.containsKey(name)).forEach(Types::unsupported);
    }

    private Types() {}

    /** Finds a type by its {@code typname}, such as {@code int4} or {@code _int4}. */
    public static Optional<DataType> byName(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    public static Optional<DataType> byOid(int oid) {
        return Optional.ofNullable(BY_OID.get(oid));
    }

    /** Returns all built-in types, including array types and unsupported ones. */
    public static Collection<DataType> all() {
        return Collections.unmodifiableCollection(BY_OID.values());
    }

    private static Map<String, DataType.Definition> definitions() {
        var definitions = new LinkedHashMap<String, DataType.Definition>();
        for (String[] row : FactTable.rows(Types.class, "types.tsv")) {
            definitions.put(
                    row[1],
                    new DataType.Definition(
                            Integer.parseInt(row[0]),
                            "pg_catalog",
                            row[1],
                            row[2],
                            row[3].charAt(0),
                            row[4].charAt(0),
                            row[5].equals("t"),
                            Integer.parseInt(row[6]),
                            Integer.parseInt(row[7])));
        }
        return definitions;
    }

    private static DataType objectId(String name, ObjectNames.Kind kind) {
        return define(name, NumberCodecs.objectId(kind));
    }

    private static DataType unsupported(String name) {
        return define(name, new UnsupportedCodec(name));
    }

    private static DataType define(String name, ValueCodec<?> codec) {
        return define(name, codec, null);
    }

    private static DataType define(String name, ValueCodec<?> codec, @Nullable DataType element) {
        var type = new DataType(Objects.requireNonNull(DEFINITIONS.get(name)), codec, element, List.of(), List.of());
        register(type);
        if (type.hasArray()) {
            register(type.array());
        }
        return type;
    }

    private static void register(DataType type) {
        BY_OID.put(type.oid(), type);
        BY_NAME.put(type.name(), type);
    }
}
