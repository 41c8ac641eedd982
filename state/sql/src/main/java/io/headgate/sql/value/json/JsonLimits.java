package io.headgate.sql.value.json;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;

/** Enforces the limits on JSON values. */
public final class JsonLimits {
    private JsonLimits() {}

    public static int checkDepth(int depth) {
        if (depth > SqlLimits.MAX_JSON_DEPTH) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "JSON value is nested more than " + SqlLimits.MAX_JSON_DEPTH + " levels deep");
        }
        return depth;
    }

    public static int checkHeap(long bytes) {
        if (bytes > SqlLimits.MAX_CONTAINER_BYTES) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "JSON value needs more than " + SqlLimits.MAX_CONTAINER_BYTES + " bytes of memory");
        }
        return (int) bytes;
    }

    public static void checkLength(long characters) {
        if (characters > SqlLimits.MAX_VALUE_LENGTH) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "JSON text is longer than " + SqlLimits.MAX_VALUE_LENGTH + " characters");
        }
    }
}
