package io.headgate.sql.type;

/**
 * A value of an enum type.
 *
 * @param id identifies the value in stored rows; never changes, and is not reused within its type
 * @param order {@code enumsortorder}
 */
public record EnumValue(int id, String label, float order) {}
