/**
 * Runs plans. A plan is a tree of operators that pull batches of rows from their inputs, so a result streams to the
 * client, and a cursor computes only what is fetched.
 *
 * <p>Expressions are trees of closures. Generating bytecode would be faster for each row, but it costs milliseconds for
 * each plan, and most statements here read a few rows.
 */
@NullMarked
package io.headgate.sql.execute;

import org.jspecify.annotations.NullMarked;
