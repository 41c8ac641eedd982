package io.headgate.sql.catalog;

/** A {@code CHECK} constraint. It is not valid while older rows may violate it. */
public record CheckConstraint(int oid, String name, String sql, boolean isValid, boolean isNoInherit) {
    public CheckConstraint with(String name, String sql, boolean isValid) {
        return new CheckConstraint(oid, name, sql, isValid, isNoInherit);
    }
}
