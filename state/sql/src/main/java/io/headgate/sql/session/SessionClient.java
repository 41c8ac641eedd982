package io.headgate.sql.session;

import io.headgate.sql.activity.PeerAddress;
import io.headgate.sql.error.SqlNotice;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connection that a session serves.
 *
 * @param processId the result of {@code pg_backend_pid()}
 * @param address null if the client is in this process
 * @param notices called on the session's thread
 * @param disconnect ends the connection for {@code pg_terminate_backend}; called on any thread
 */
public record SessionClient(
        int processId, @Nullable PeerAddress address, Consumer<SqlNotice> notices, Runnable disconnect) {}
