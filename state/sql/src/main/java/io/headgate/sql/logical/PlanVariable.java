package io.headgate.sql.logical;

import io.headgate.sql.type.DataType;

/** A column of a plan, or a value bound by an expression. Equal only to itself. */
public final class PlanVariable implements Expr {
    private final String name;
    private final DataType type;
    private final int modifier;
    private final boolean isCollatedC;

    /** Creates a variable whose name serves only to print expressions. */
    public PlanVariable(String name, DataType type, int modifier) {
        this(name, type, modifier, ImplicitCollation.isC(type));
    }

    public PlanVariable(String name, DataType type, int modifier, boolean isCollatedC) {
        this.name = name;
        this.type = type;
        this.modifier = modifier;
        this.isCollatedC = isCollatedC;
    }

    /** Returns a new variable that can hold the value of an expression. */
    public static PlanVariable of(String name, Expr value) {
        return new PlanVariable(name, value.type(), value.modifier(), ImplicitCollation.isC(value));
    }

    /** Returns whether the values have the collation C in place of the database's. */
    public boolean isCollatedC() {
        return isCollatedC;
    }

    public String name() {
        return name;
    }

    @Override
    public DataType type() {
        return type;
    }

    @Override
    public int modifier() {
        return modifier;
    }

    @Override
    public String toString() {
        return name;
    }
}
