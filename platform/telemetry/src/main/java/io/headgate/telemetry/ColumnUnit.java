package io.headgate.telemetry;

/** The unit of a numeric status column, which determines how it is displayed and how it is scaled in metrics. */
public enum ColumnUnit {
    /** Things. */
    NONE("", 1),
    BYTES("KiB", 1),
    MILLIS("ms", 1e3),
    SECONDS("s", 1),
    PERCENT("%", 100);

    private final String shown;
    private final double perBase;

    ColumnUnit(String shown, double perBase) {
        this.shown = shown;
        this.perBase = perBase;
    }

    /** A column's head in a table for people, with the unit in which its cells are written. */
    String heading(String name) {
        return (name + " " + shown).strip();
    }

    /** In the base unit, which is what Prometheus wants: seconds, bytes, and parts of 1. */
    double scraped(double value) {
        return value / perBase;
    }
}
