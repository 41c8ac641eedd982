package io.headgate.sql.spi;

/** A column of a {@link SystemTable}. */
public record SqlColumn(String name, SqlType type) {}
