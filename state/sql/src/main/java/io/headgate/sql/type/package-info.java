/**
 * Data types. {@link io.headgate.sql.type.Types} has the built-in ones, and {@link io.headgate.sql.type.DataType}
 * creates enum and row types.
 *
 * <p>{@code types.tsv} lists all built-in types of PostgreSQL 15, with facts from its {@code pg_type}. Those without a
 * codec take part in overload resolution, so that it chooses as PostgreSQL does, and fail with {@code 0A000} when a
 * statement needs a value of them.
 */
@NullMarked
package io.headgate.sql.type;

import org.jspecify.annotations.NullMarked;
