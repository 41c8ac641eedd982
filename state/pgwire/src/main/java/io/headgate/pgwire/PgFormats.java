package io.headgate.pgwire;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.util.List;

/**
 * The format codes of parameters or columns.
 *
 * @param areBinary empty if all are text; a single code applies to all
 */
record PgFormats(List<Boolean> areBinary) {
    static final PgFormats TEXT = new PgFormats(List.of());
    static final PgFormats BINARY = new PgFormats(List.of(true));

    boolean isBinary(int index) {
        return !areBinary.isEmpty() && areBinary.get(areBinary.size() == 1 ? 0 : index);
    }

    /** Throws unless there is a code for each of this many values. */
    void check(int count) {
        if (areBinary.size() > 1 && areBinary.size() != count) {
            throw new SqlException(
                    SqlState.PROTOCOL_VIOLATION, areBinary.size() + " formats (expected: 0, 1 or " + count + ")");
        }
    }
}
