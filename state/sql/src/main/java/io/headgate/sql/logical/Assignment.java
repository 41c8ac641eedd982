package io.headgate.sql.logical;

/** Defines a variable. If the value is the variable itself, the variable is only passed on. */
public record Assignment(PlanVariable variable, Expr value) {
    public static Assignment passing(PlanVariable variable) {
        return new Assignment(variable, variable);
    }
}
