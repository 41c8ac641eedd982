/**
 * The state of a node's sessions, as other threads see it: for {@code pg_stat_activity}, cancellation by another
 * session, progress reports and metrics. Each session publishes to its {@link
 * io.headgate.sql.activity.SessionActivity}, which the {@link io.headgate.sql.activity.SessionRegistry} lists.
 */
@NullMarked
package io.headgate.sql.activity;

import org.jspecify.annotations.NullMarked;
