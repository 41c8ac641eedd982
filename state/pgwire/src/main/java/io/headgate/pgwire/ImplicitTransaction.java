package io.headgate.pgwire;

import io.headgate.sql.SqlAnswer;
import io.headgate.sql.SqlSession;
import io.headgate.sql.SqlSession.Standing;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The implicit transaction that PostgreSQL wraps around statements sent together: all take effect or none, unless they
 * begin and end transactions themselves. The engine has only explicit transactions, so this class begins one if the
 * client has not. A single statement needs none, and the engine retries it after a conflict. Confined to the
 * connection's thread.
 */
final class ImplicitTransaction {
    private static final Pattern BEGIN =
            Pattern.compile("(?i)(?:\\s|--[^\\n]*+\\n|/\\*(?s:.*?)\\*/)*+(?:begin|start)\\b");

    private final SqlSession session;

    /** Whether the transaction under way, if there is one, was begun here. */
    private boolean isOurs;

    ImplicitTransaction(SqlSession session) {
        this.session = session;
    }

    /** Whether a statement begins a transaction. */
    static boolean isBegin(String sql) {
        return BEGIN.matcher(sql).lookingAt();
    }

    /**
     * To be called before a statement runs.
     *
     * @param isBegin as {@link #isBegin} has it: what was done before in the same message belongs to that transaction
     * @param isLast whether nothing follows that was sent together with it
     */
    void join(boolean isBegin, boolean isLast) {
        if (isBegin) {
            isOurs = false;
        } else if (!isLast && session.standing() == Standing.IDLE) {
            run("BEGIN");
            isOurs = true;
        }
    }

    /**
     * All that was sent together is done.
     *
     * @throws io.headgate.sql.SqlRefused if it cannot be committed; nothing of it is left
     */
    void commit() {
        end("COMMIT");
    }

    /** One of the statements has failed. */
    void rollback() {
        end("ROLLBACK");
    }

    private void end(String how) {
        boolean isOpen = isOurs && session.standing() != Standing.IDLE;
        isOurs = false;
        if (isOpen) {
            run(how);
        }
    }

    private void run(String sql) {
        try (SqlAnswer answer = session.prepare(sql, List.of()).run(List.of())) {
            answer.next();
        }
    }
}
