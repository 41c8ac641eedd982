package io.headgate.sql.catalog;

/** The time at which a constraint is checked, unless {@code SET CONSTRAINTS} changes it. */
public enum Deferral {
    NOT_DEFERRABLE,
    INITIALLY_IMMEDIATE,
    INITIALLY_DEFERRED;

    public static Deferral of(boolean isDeferrable, boolean isInitiallyDeferred) {
        if (isInitiallyDeferred) {
            return INITIALLY_DEFERRED;
        }
        return isDeferrable ? INITIALLY_IMMEDIATE : NOT_DEFERRABLE;
    }

    public boolean isDeferrable() {
        return this != NOT_DEFERRABLE;
    }
}
