package io.headgate.sql.session;

import io.headgate.sql.error.SqlNotice;
import java.util.function.Consumer;

/**
 * The connection that a session serves.
 *
 * @param processId the result of {@code pg_backend_pid()}
 * @param notices called on the session's thread
 */
public record SessionClient(int processId, Consumer<SqlNotice> notices) {}
