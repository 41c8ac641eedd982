package io.headgate.pgwire;

import io.headgate.sql.session.CopyToClient;
import io.headgate.sql.session.SqlResult;
import io.headgate.sql.session.SqlStatement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Sends the rows of statements, in the formats of their types' codecs. Confined to the connection's thread. */
final class PgResultSender {
    private final ValueContext values;
    private final PgMessageWriter out;
    private final PgServerCounters counters;

    PgResultSender(ValueContext values, PgMessageWriter out, PgServerCounters counters) {
        this.values = values;
        this.out = out;
        this.counters = counters;
    }

    void describe(SqlStatement statement, PgFormats formats) throws IOException {
        if (statement.kind() == SqlStatement.Kind.ROWS) {
            out.columns(statement.columns(), formats);
        } else {
            out.noData();
        }
    }

    /** Runs a statement of a simple query, sends its description and rows, and returns its tag. */
    String run(SqlStatement statement) throws IOException {
        try (SqlResult result = statement.execute(List.of())) {
            PgFormats formats = result.isBinary() ? PgFormats.BINARY : PgFormats.TEXT;
            if (statement.kind() == SqlStatement.Kind.ROWS) {
                out.columns(result.columns(), formats);
            }
            rows(result, formats, /* maxRows= */ 0);
            return result.tag();
        }
    }

    /** Sends up to {@code maxRows} rows (0 for all), and returns whether the result has ended. */
    boolean rows(SqlResult result, PgFormats formats, int maxRows) throws IOException {
        List<DataType.Field> columns = result.columns();
        long count = 0;
        try {
            while (maxRows <= 0 || count < maxRows) {
                if (!result.next()) {
                    return true;
                }
                row(columns, result, formats);
                count++;
            }
            return false;
        } finally {
            counters.rows.add(count);
        }
    }

    private void row(List<DataType.Field> columns, SqlResult result, PgFormats formats) throws IOException {
        out.row(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            ValueCodec<Object> codec = columns.get(i).type().codec();
            Object value = result.value(i);
            if (value == null) {
                out.value(null);
            } else if (formats.isBinary(i)) {
                out.value(codec.send(value, values));
            } else {
                out.value(codec.format(value, values).getBytes(StandardCharsets.UTF_8));
            }
        }
        out.end();
    }

    /** Runs a {@code COPY TO STDOUT}, and returns its tag. */
    String copyOut(SqlStatement statement) throws IOException {
        try (CopyToClient copy = statement.copyOut()) {
            out.copyOut(copy.columnCount(), copy.isBinary());
            for (byte[] data = copy.next(); data != null; data = copy.next()) {
                out.copyData(data);
            }
            out.copyDone();
            counters.rows.add(copy.rowCount());
            return "COPY " + copy.rowCount();
        }
    }
}
