package io.headgate.sql;

/**
 * The prepared statements and cursors that a statement frees. The engine does not know them by name, so the caller
 * frees them after the statement has run.
 */
public sealed interface Deallocation {
    /** {@code DEALLOCATE name}. */
    record Statement(String name) implements Deallocation {}

    /** {@code DEALLOCATE ALL}: all named statements. */
    record AllStatements() implements Deallocation {}

    /** {@code DISCARD ALL}: all named statements and all cursors. */
    record Everything() implements Deallocation {}
}
