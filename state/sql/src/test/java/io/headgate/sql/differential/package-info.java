/**
 * Differential tests, which run the same statements on Headgate's engine and on PostgreSQL 15. A statement must give
 * the same column names, types, values, command tag or SQLSTATE, or Headgate must reject it with {@code 0A000}.
 *
 * <p>To test a feature, add statements to a script in this package's resources. {@code CompareScripts} runs any script,
 * or PostgreSQL's regression suites, and prints the differences. The tests start their own PostgreSQL, unless {@code
 * -Dheadgate.postgres.port} names one on the loopback interface that trusts the user {@code postgres}.
 *
 * <p>{@code InterleavedSessionsTest} compares concurrent sessions. Its scripts are in the directory {@code schedules}.
 */
@NullMarked
package io.headgate.sql.differential;

import org.jspecify.annotations.NullMarked;
