package io.headgate.sql.spi;

/** The types of the columns of system tables, with the Java classes of their values. */
public enum SqlType {
    BOOLEAN("boolean", 16, Boolean.class),
    SMALLINT("smallint", 21, Short.class),
    INTEGER("integer", 23, Integer.class),
    BIGINT("bigint", 20, Long.class),
    REAL("real", 700, Float.class),
    DOUBLE("double precision", 701, Double.class),
    NUMERIC("numeric", 1700, java.math.BigDecimal.class),
    TEXT("text", 25, String.class),
    VARCHAR("character varying", 1043, String.class),
    CHAR("character", 1042, String.class),
    NAME("name", 19, String.class),
    BYTEA("bytea", 17, byte[].class),
    DATE("date", 1082, java.time.LocalDate.class),
    TIME("time without time zone", 1083, java.time.LocalTime.class),
    TIMESTAMP("timestamp without time zone", 1114, java.time.LocalDateTime.class),
    TIMESTAMPTZ("timestamp with time zone", 1184, java.time.OffsetDateTime.class),
    UUID("uuid", 2950, java.util.UUID.class),
    JSON("json", 114, String.class),
    OID("oid", 26, Long.class),
    /** Values are a {@link java.util.List} of texts. */
    TEXT_ARRAY("text[]", 1009, java.util.List.class),
    /** The type of an untyped null. */
    UNKNOWN("unknown", 705, String.class);

    private final String postgresName;
    private final int oid;
    private final Class<?> javaType;

    SqlType(String postgresName, int oid, Class<?> javaType) {
        this.postgresName = postgresName;
        this.oid = oid;
        this.javaType = javaType;
    }

    /** Returns the name as {@code format_type} does. */
    public String postgresName() {
        return postgresName;
    }

    /** Returns the object id in PostgreSQL. */
    public int oid() {
        return oid;
    }

    public Class<?> javaType() {
        return javaType;
    }
}
