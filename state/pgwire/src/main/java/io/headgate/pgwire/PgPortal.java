package io.headgate.pgwire;

import io.headgate.sql.session.SqlResult;
import io.headgate.sql.session.SqlStatement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement with its parameters, and its result once it has started. Confined to the connection's thread. */
final class PgPortal {
    final SqlStatement statement;
    final PgFormats formats;
    private final List<@Nullable Object> parameters;
    private @Nullable SqlResult result;

    PgPortal(SqlStatement statement, List<@Nullable Object> parameters, PgFormats formats) {
        this.statement = statement;
        this.parameters = parameters;
        this.formats = formats;
    }

    boolean isStarted() {
        return result != null;
    }

    /** Starts the statement, or continues it. */
    SqlResult run() {
        if (result == null) {
            result = statement.execute(parameters);
        } else {
            result.resume();
        }
        return result;
    }

    void close() {
        if (result != null) {
            result.close();
        }
    }
}
