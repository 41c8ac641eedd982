package io.headgate.sql.catalog;

/** A schema. */
public record SchemaDefinition(int oid, String name) {}
