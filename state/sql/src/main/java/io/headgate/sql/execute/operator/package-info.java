/**
 * The relational operators. Each is an immutable description, whose {@code open} returns a source with the state of one
 * run. Scans, filters, projections and limits work on whole batches in place. Operators that hold rows count them
 * against the statement's memory limit, and do not spill to disk.
 */
@NullMarked
package io.headgate.sql.execute.operator;

import org.jspecify.annotations.NullMarked;
