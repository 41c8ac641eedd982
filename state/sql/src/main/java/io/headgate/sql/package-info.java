/** A PostgreSQL-compatible SQL engine over the store. Callers start at {@link io.headgate.sql.session.SqlEngine}. */
@NullMarked
package io.headgate.sql;

import org.jspecify.annotations.NullMarked;
