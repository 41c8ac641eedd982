package io.headgate.sql.syntax.tree;

/** One statement. */
public sealed interface ParsedStatement permits SqlQuery, SchemaStatement, SessionStatement {}
