package io.headgate.sql.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.sql.differential.StatementOutcome.Failure;
import io.headgate.sql.differential.StatementOutcome.ResultColumn;
import io.headgate.sql.differential.StatementOutcome.Success;
import io.headgate.testkit.PostgresPeer;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A client of PostgreSQL's simple query protocol. Unlike a driver, it sends text unchanged, accepts any {@code
 * DateStyle}, and reports command tags and type modifiers. Confined to one thread.
 */
final class PostgresSocket implements AutoCloseable {
    private static final int PROTOCOL_VERSION = 3 << 16;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private boolean isInTransaction;

    PostgresSocket(String database) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), PostgresPeer.port());
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        String options = "-c TimeZone=UTC -c jit=off -c statement_timeout=" + EnginePair.TIMEOUT.toMillis();
        byte[] startup = String.join("\0", "user", "postgres", "database", database, "options", options, "\0")
                .getBytes(UTF_8);
        out.writeInt(2 * Integer.BYTES + startup.length);
        out.writeInt(PROTOCOL_VERSION);
        out.write(startup);
        out.flush();
        new Response("").await();
    }

    boolean isInTransaction() {
        return isInTransaction;
    }

    /** Runs a statement that must succeed. */
    Success require(String sql) {
        return switch (run(new ScriptStep(sql))) {
            case Success success -> success;
            case Failure failure -> throw new IllegalStateException(sql + ": " + failure);
        };
    }

    /** Returns the outcome of the last statement in a query. */
    StatementOutcome run(ScriptStep step) {
        try {
            return start(step).await();
        } catch (IOException e) {
            throw new UncheckedIOException(step.sql(), e);
        }
    }

    /** Sends a query without waiting for its response. */
    Response start(ScriptStep step) throws IOException {
        send('Q', step.sql() + "\0");
        return new Response(step.copyData());
    }

    private void send(char type, String body) throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        out.writeByte(type);
        out.writeInt(Integer.BYTES + bytes.length);
        out.write(bytes);
        out.flush();
    }

    /** The response to one query, as far as it has been read. */
    final class Response {
        private final String copyData;
        private StatementOutcome outcome = new Success(List.of(), List.of(), "");
        private List<ResultColumn> columns = List.of();
        private List<List<@Nullable String>> rows = new ArrayList<>();
        private String lastNotice = "";
        private boolean isComplete;

        private Response(String copyData) {
            this.copyData = copyData;
        }

        /** Reads the messages that have arrived, and returns the outcome if they complete the response. */
        Optional<StatementOutcome> poll() throws IOException {
            while (!isComplete && in.available() > 0) {
                readMessage();
            }
            return isComplete ? Optional.of(outcome) : Optional.empty();
        }

        String lastNotice() {
            return lastNotice;
        }

        private StatementOutcome await() throws IOException {
            while (!isComplete) {
                readMessage();
            }
            return outcome;
        }

        private void readMessage() throws IOException {
            byte type = in.readByte();
            var body = ByteBuffer.wrap(in.readNBytes(in.readInt() - Integer.BYTES));
            switch (type) {
                case 'T' -> columns = columns(body);
                case 'D' -> rows.add(row(body));
                case 'd' -> rows.add(List.of(UTF_8.decode(body).toString()));
                case 'E' -> outcome = failure(body);
                case 'N' -> lastNotice = failure(body).message();
                case 'G' -> {
                    send('d', copyData);
                    send('c', "");
                }
                case 'C' -> {
                    outcome = new Success(columns, rows, string(body));
                    columns = List.of();
                    rows = new ArrayList<>();
                }
                case 'Z' -> {
                    isInTransaction = body.get() != 'I';
                    isComplete = true;
                }
                default -> {}
            }
        }
    }

    private static List<ResultColumn> columns(ByteBuffer body) {
        var columns = new ArrayList<ResultColumn>();
        for (int left = body.getShort(); left > 0; left--) {
            String name = string(body);
            int typeOid = skip(body, Integer.BYTES + Short.BYTES).getInt();
            columns.add(new ResultColumn(name, typeOid, skip(body, Short.BYTES).getInt()));
            skip(body, Short.BYTES);
        }
        return columns;
    }

    private static List<@Nullable String> row(ByteBuffer body) {
        var values = new ArrayList<@Nullable String>();
        for (int left = body.getShort(); left > 0; left--) {
            int length = body.getInt();
            values.add(length < 0 ? null : string(body, length));
        }
        return values;
    }

    private static Failure failure(ByteBuffer body) {
        var fields = new HashMap<Character, String>();
        for (byte code = body.get(); code != 0; code = body.get()) {
            fields.put((char) code, string(body));
        }
        return new Failure(fields.getOrDefault('C', ""), fields.getOrDefault('M', ""));
    }

    private static String string(ByteBuffer body) {
        int length = 0;
        while (body.get(body.position() + length) != 0) {
            length++;
        }
        String text = string(body, length);
        skip(body, 1);
        return text;
    }

    private static String string(ByteBuffer body, int length) {
        byte[] bytes = new byte[length];
        body.get(bytes);
        return new String(bytes, UTF_8);
    }

    private static ByteBuffer skip(ByteBuffer body, int bytes) {
        return body.position(body.position() + bytes);
    }

    /** Waits until the server has ended the session, and so has dropped its temporary tables. */
    @Override
    public void close() throws IOException {
        try (socket) {
            send('X', "");
            in.readAllBytes();
        }
    }
}
