package io.headgate.pgwire;

import io.headgate.sql.SqlColumn;
import io.headgate.sql.SqlSession;
import io.headgate.sql.SqlState;
import io.headgate.sql.SqlType;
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
    private static final int LEAVES_BYTES = 32 << 10;
    private static final int USUAL_BYTES = 1 << 10;

    private final OutputStream out;
    private byte[] bytes = new byte[USUAL_BYTES];
    private int size;
    /** Where the message under way has its length; -1: there is none. */
    private int open = -1;

    /** How much an error matters. */
    enum Severity {
        /** Something that the client might like to know. */
        NOTICE,
        WARNING,
        ERROR,
        /** The connection ends. */
        FATAL
    }

    PgMessageWriter(OutputStream out) {
        this.out = out;
    }

    /** Where it writes to. */
    OutputStream stream() {
        return out;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Who is there.

    void authenticated() throws IOException {
        begin('R').number(0).end();
    }

    void passwordWanted() throws IOException {
        begin('R').number(3).end();
    }

    /**
     * Sends NegotiateProtocolVersion. PostgreSQL's manual describes its first field as the minor version, but the
     * server sends, and libpq expects, the major version in the upper 16 bits.
     *
     * @param unknown protocol options of the client that are not supported
     */
    void version(int major, int minor, List<String> unknown) throws IOException {
        begin('v').number(major << 16 | minor).number(unknown.size());
        unknown.forEach(this::text);
        end();
    }

    void key(CancelKey key) throws IOException {
        begin('K').number(key.process()).number(key.secret()).end();
    }

    void setting(String name, String value) throws IOException {
        begin('S').text(name).text(value).end();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // What became of a message.

    void ready(SqlSession.Standing standing) throws IOException {
        begin('Z')
                .octet(
                        switch (standing) {
                            case IDLE -> 'I';
                            case IN_TRANSACTION -> 'T';
                            case FAILED -> 'E';
                        })
                .end();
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

    /**
     * Something is wrong, or worth a word.
     *
     * @param position of the character, counted from 1; 0: of none
     */
    void say(Severity severity, SqlState state, String message, int position, @Nullable String hint)
            throws IOException {
        begin(severity.compareTo(Severity.ERROR) < 0 ? 'N' : 'E');
        octet('S').text(severity.name());
        octet('V').text(severity.name());
        octet('C').text(state.code());
        octet('M').text(message);
        if (hint != null) {
            octet('H').text(hint);
        }
        if (position > 0) {
            octet('P').text(Integer.toString(position));
        }
        octet(0).end();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Rows.

    void parameters(List<SqlType> types) throws IOException {
        begin('t').small(types.size());
        types.forEach(type -> number(shown(type).oid()));
        end();
    }

    /** @param areBinary the columns' formats, as the client has said them */
    void columns(List<SqlColumn> columns, List<Boolean> areBinary) throws IOException {
        if (columns.isEmpty()) {
            begin('n').end();
            return;
        }
        begin('T').small(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            SqlColumn column = columns.get(i);
            SqlType type = shown(column.type());
            // Of no table that has a number, and without a length of its own.
            text(column.name()).number(0).small(0);
            number(type.oid()).small(PgTypeOids.length(type)).number(-1);
            small(isBinary(areBinary, i) ? 1 : 0);
        }
        end();
    }

    /** As PostgreSQL shows a null that has no type. */
    private static SqlType shown(SqlType type) {
        return type == SqlType.UNKNOWN ? SqlType.TEXT : type;
    }

    /** None: all are texts; one: it is for all. */
    static boolean isBinary(List<Boolean> formats, int index) {
        return !formats.isEmpty() && formats.get(formats.size() == 1 ? 0 : index);
    }

    /** Begins a row, which has as many {@link #value values} as columns and an {@link #end}. */
    void row(int columns) {
        begin('D').small(columns);
    }

    void value(byte @Nullable [] value) {
        if (value == null) {
            number(-1);
        } else {
            number(value.length).put(value);
        }
    }

    void copyIn(int columns) throws IOException {
        copy('G', columns);
    }

    void copyOut(int columns) throws IOException {
        copy('H', columns);
    }

    private void copy(char type, int columns) throws IOException {
        begin(type).octet(0).small(columns);
        for (int i = 0; i < columns; i++) {
            small(0);
        }
        end();
    }

    void copyData(byte[] data) throws IOException {
        begin('d').put(data).end();
    }

    void copyDone() throws IOException {
        begin('c').end();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Bytes.

    /** Begins a message, in place of one that was begun and has no end. */
    private PgMessageWriter begin(char type) {
        if (open >= 0) {
            size = open - 1;
        }
        octet(type);
        open = size;
        return number(0);
    }

    /** Ends the message, and lets it leave if there is much by now. */
    void end() throws IOException {
        ByteBuffer.wrap(bytes).putInt(open, size - open);
        open = -1;
        if (size >= LEAVES_BYTES) {
            leave();
        }
    }

    /** Has the client see everything. */
    void flush() throws IOException {
        leave();
        out.flush();
    }

    private void leave() throws IOException {
        out.write(bytes, 0, size);
        size = 0;
        if (bytes.length > 2 * LEAVES_BYTES) {
            bytes = new byte[USUAL_BYTES];
        }
    }

    private void reserve(int more) {
        if (size + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, Math.addExact(size, more)));
        }
    }

    private PgMessageWriter octet(int octet) {
        reserve(1);
        bytes[size++] = (byte) octet;
        return this;
    }

    private PgMessageWriter small(int number) {
        return octet(number >> 8).octet(number);
    }

    private PgMessageWriter number(int number) {
        return small(number >> 16).small(number);
    }

    private PgMessageWriter put(byte[] value) {
        reserve(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    /** With a zero at its end, and none before. */
    private PgMessageWriter text(String text) {
        return put(text.replace('\0', ' ').getBytes(StandardCharsets.UTF_8)).octet(0);
    }
}
