package io.headgate.sql.logical;

/** A call of a window function, or of an aggregate over a frame. Without a filter, that is true. */
public record WindowCall(PlanVariable result, Expr.Call call, Expr filter, WindowFrame frame) {}
