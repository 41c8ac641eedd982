/**
 * Coordinates PgBouncer with a PostgreSQL failover, so that clients see a delay instead of errors.
 *
 * <p>{@code PgBouncerDataStore} wraps a data store. It pauses clients before the primary is fenced, and resumes them at
 * the server that accepts writes next. {@code PgBouncerConsole} operates one PgBouncer instance, and
 * {@code PgBouncerFile} rewrites its configuration.
 */
@NullMarked
package io.headgate.failover.pgbouncer;

import org.jspecify.annotations.NullMarked;
