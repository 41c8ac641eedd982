package io.headgate.node.sql;

import io.headgate.base.task.SupervisedTask;
import io.headgate.sql.activity.LongOperation;
import io.headgate.sql.activity.SessionActivity;
import io.headgate.sql.activity.SessionRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Logs each {@code COPY}, schema change and large transaction that keeps running. The text of a statement may hold
 * secrets, so it is left out. Confined to one thread.
 */
final class SqlProgressLog implements SupervisedTask.Step {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
    private static final long REPORT_SECONDS = 30;

    private final SessionRegistry sessions;
    private final Consumer<String> log;

    /** The operations at the last poll, with the seconds since each was first seen. */
    private Map<LongOperation, Long> ages = Map.of();

    SqlProgressLog(SessionRegistry sessions, Consumer<String> log) {
        this.sessions = sessions;
        this.log = log;
    }

    @Override
    public Duration run() {
        poll();
        return POLL_INTERVAL;
    }

    void poll() {
        var current = new HashMap<LongOperation, Long>();
        for (SessionActivity session : sessions.all()) {
            LongOperation operation = session.operation();
            if (operation != null) {
                long seconds = ages.containsKey(operation) ? ages.get(operation) + POLL_INTERVAL.toSeconds() : 0;
                current.put(operation, seconds);
                if (seconds > 0 && seconds % REPORT_SECONDS == 0) {
                    log.accept(describe(session.identity(), operation, seconds));
                }
            }
        }
        ages = current;
    }

    private static String describe(SessionActivity.Identity session, LongOperation operation, long seconds) {
        return operation.command() + (operation.table() == null ? "" : " on " + operation.table()) + " by "
                + session.user() + " (pid " + session.processId() + ") is still running after " + seconds + " s"
                + (operation.isCopy() || operation.rows() > 0 ? ", " + operation.rows() + " rows so far" : "");
    }
}
