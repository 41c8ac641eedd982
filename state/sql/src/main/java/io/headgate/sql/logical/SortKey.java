package io.headgate.sql.logical;

/** A key of an order, by the codec of its type. */
public record SortKey(Expr value, boolean isDescending, boolean nullsFirst) {}
