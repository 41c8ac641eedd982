/**
 * The interfaces that the rest of Headgate implements for the SQL engine: {@link io.headgate.sql.spi.SystemTable}s,
 * whose values have plain Java types, and the {@link io.headgate.sql.spi.SqlEnvironment}. This package depends on no
 * other package of the engine.
 */
@NullMarked
package io.headgate.sql.spi;

import org.jspecify.annotations.NullMarked;
