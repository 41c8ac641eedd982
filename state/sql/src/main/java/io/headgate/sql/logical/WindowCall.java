package io.headgate.sql.logical;

/** A call of a window function, or of an aggregate over a frame. {@code filter} is {@link Expr#TRUE} for none. */
public record WindowCall(PlanVariable result, Expr.Call call, Expr filter, WindowFrame frame) {}
