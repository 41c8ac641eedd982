package io.headgate.sql.syntax;

import io.headgate.sql.syntax.tree.ParsedStatement;

/** A statement of a script, with the offsets of its first character and after its last, without the semicolon. */
public record ScriptStatement(ParsedStatement statement, int start, int end) {}
