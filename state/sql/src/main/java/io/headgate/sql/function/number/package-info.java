/**
 * Functions, operators and casts on numbers and booleans, and the aggregates that are not specific to another type.
 *
 * <p>{@link io.headgate.sql.function.number.NumberFunctions} registers all of them. The classes named after arithmetic
 * compute values, and those named after functions attach the computations to PostgreSQL's signatures.
 */
@NullMarked
package io.headgate.sql.function.number;

import org.jspecify.annotations.NullMarked;
