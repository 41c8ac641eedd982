package io.headgate.pgwire;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.type.DataType;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and buffers the backend messages of the PostgreSQL protocol. They are sent on {@link #flush} or when the
 * buffer fills, so the writer of a long result blocks until the client reads. Confined to one connection.
 */
final class PgMessageWriter {
    private static final int SEND_BYTES = 32 << 10;
    private static final int INITIAL_BYTES = 1 << 10;

    private final OutputStream out;
    private byte[] bytes = new byte[INITIAL_BYTES];
    private int size;

    /** The offset of the length field of the unfinished message; -1 if there is none. */
    private int lengthOffset = -1;

    PgMessageWriter(OutputStream out) {
        this.out = out;
    }

    OutputStream stream() {
        return out;
    }

    void authenticated() throws IOException {
        begin('R').int32(0).end();
    }

    void requestPassword() throws IOException {
        begin('R').int32(3).end();
    }

    /**
     * Sends NegotiateProtocolVersion. PostgreSQL's manual describes its first field as the minor version, but the
     * server sends, and libpq expects, the major version in the upper 16 bits.
     *
     * @param unknown protocol options of the client that are not supported
     */
    void version(int major, int minor, List<String> unknown) throws IOException {
        begin('v').int32(major << 16 | minor).int32(unknown.size());
        unknown.forEach(this::text);
        end();
    }

    void key(CancelKey key) throws IOException {
        begin('K').int32(key.process()).int32(key.secret()).end();
    }

    void parameterStatus(String name, String value) throws IOException {
        begin('S').text(name).text(value).end();
    }

    void ready(SqlSession.Status status) throws IOException {
        char code = switch (status) {
            case IDLE -> 'I';
            case IN_TRANSACTION -> 'T';
            case FAILED -> 'E';
        };
        begin('Z').int8(code).end();
    }

    void parsed() throws IOException {
        begin('1').end();
    }

    void bound() throws IOException {
        begin('2').end();
    }

    void closed() throws IOException {
        begin('3').end();
    }

    void suspended() throws IOException {
        begin('s').end();
    }

    void empty() throws IOException {
        begin('I').end();
    }

    void complete(String tag) throws IOException {
        begin('C').text(tag).end();
    }

    void notice(SqlNotice notice) throws IOException {
        begin('N').report(notice.severity().name(), notice.state(), notice.message());
        int8(0).end();
    }

    /** Sends the error of a statement, whose position refers to {@code sql} unless that is empty. */
    void error(SqlException error, String sql) throws IOException {
        failure("ERROR", error);
        int offset = error.position() - 1;
        if (offset >= 0 && offset <= sql.length() && !sql.isEmpty()) {
            field('P', Integer.toString(sql.codePointCount(0, offset) + 1));
        }
        int8(0).end();
    }

    /** Sends the error that ends the connection. */
    void fatal(SqlException error) throws IOException {
        failure("FATAL", error);
        int8(0).end();
    }

    private void failure(String severity, SqlException error) {
        begin('E').report(severity, error.state(), String.valueOf(error.getMessage()));
        field('D', error.detail());
        field('H', error.hint());
        field('W', error.where());
        field('R', error.routine());
        SqlException.Subject subject = error.subject();
        if (subject != null) {
            field('s', subject.schema());
            field('t', subject.table());
            field('c', subject.column());
            field('n', subject.constraint());
        }
    }

    private void report(String severity, SqlState state, String message) {
        field('S', severity);
        field('V', severity);
        field('C', state.code());
        field('M', message);
    }

    private void field(char code, @Nullable String value) {
        if (value != null) {
            int8(code).text(value);
        }
    }

    void parameters(List<DataType> types) throws IOException {
        begin('t').int16(types.size());
        types.forEach(type -> int32(type.oid()));
        end();
    }

    void columns(List<DataType.Field> columns, PgFormats formats) throws IOException {
        begin('T').int16(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            DataType.Field column = columns.get(i);
            text(column.name()).int32(/* table */ 0).int16(/* column number */ 0);
            int32(column.type().oid())
                    .int16(column.type().definition().length())
                    .int32(column.modifier());
            int16(formats.isBinary(i) ? 1 : 0);
        }
        end();
    }

    void noData() throws IOException {
        begin('n').end();
    }

    /** Begins a row, which continues with a {@link #value} for each column and an {@link #end}. */
    void row(int columns) {
        begin('D').int16(columns);
    }

    void value(byte @Nullable [] value) {
        if (value == null) {
            int32(-1);
            return;
        }
        if (value.length > SqlLimits.MAX_RESULT_ROW_BYTES - (size - lengthOffset)) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "row is too large (expected: at most " + SqlLimits.MAX_RESULT_ROW_BYTES + " bytes)");
        }
        int32(value.length).put(value);
    }

    void copyIn(int columns, boolean isBinary) throws IOException {
        copy('G', columns, isBinary ? 1 : 0);
    }

    void copyOut(int columns, boolean isBinary) throws IOException {
        copy('H', columns, isBinary ? 1 : 0);
    }

    private void copy(char type, int columns, int format) throws IOException {
        begin(type).int8(format).int16(columns);
        for (int i = 0; i < columns; i++) {
            int16(format);
        }
        end();
    }

    void copyData(byte[] data) throws IOException {
        begin('d').put(data).end();
    }

    void copyDone() throws IOException {
        begin('c').end();
    }

    /** Begins a message, and drops an unfinished one. */
    private PgMessageWriter begin(char type) {
        if (lengthOffset >= 0) {
            size = lengthOffset - 1;
        }
        int8(type);
        lengthOffset = size;
        return int32(0);
    }

    /** Ends the message, and sends the buffer if it is full. */
    void end() throws IOException {
        ByteBuffer.wrap(bytes).putInt(lengthOffset, size - lengthOffset);
        lengthOffset = -1;
        if (size >= SEND_BYTES) {
            send();
        }
    }

    void flush() throws IOException {
        send();
        out.flush();
    }

    private void send() throws IOException {
        out.write(bytes, 0, size);
        size = 0;
        if (bytes.length > 2 * SEND_BYTES) {
            bytes = new byte[INITIAL_BYTES];
        }
    }

    private void reserve(int more) {
        if (size + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(size, more)));
        }
    }

    private PgMessageWriter int8(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    private PgMessageWriter int16(int value) {
        return int8(value >> 8).int8(value);
    }

    private PgMessageWriter int32(int value) {
        return int16(value >> 16).int16(value);
    }

    private PgMessageWriter put(byte[] value) {
        reserve(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    /** Writes a zero-terminated string. */
    private PgMessageWriter text(String text) {
        return put(text.replace('\0', ' ').getBytes(StandardCharsets.UTF_8)).int8(0);
    }
}
