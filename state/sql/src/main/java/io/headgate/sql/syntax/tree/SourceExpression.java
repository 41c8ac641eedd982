package io.headgate.sql.syntax.tree;

/** An expression that the catalog stores, with text that parses to it again. */
public record SourceExpression(SqlExpression expression, String text) {}
