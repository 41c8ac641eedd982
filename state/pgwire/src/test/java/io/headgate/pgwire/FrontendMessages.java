package io.headgate.pgwire;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.property.Generators.text;

import io.headgate.pgwire.PgClientMessage.Target;
import io.headgate.property.TestCase;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes client messages as bytes. Written from PostgreSQL's documentation, independently of the code under test. */
final class FrontendMessages {
    private FrontendMessages() {}

    /** A client from its first message on. */
    static List<PgClientMessage> draw(TestCase tc) {
        List<PgClientMessage> all = new ArrayList<>();
        if (tc.draw(booleans(), "asks for TLS")) {
            all.add(new PgClientMessage.SslRequest());
        }
        Map<String, String> settings = new LinkedHashMap<>(Map.of("user", "ada"));
        settings.put("options", name(tc));
        all.add(new PgClientMessage.StartUp(3, tc.draw(integers(0, 2), "minor"), settings));
        int more = tc.draw(integers(0, 8), "messages");
        for (int i = 0; i < more; i++) {
            all.add(message(tc));
        }
        return all;
    }

    private static String name(TestCase tc) {
        return tc.draw(text().maxSize(12), "text").replace('\0', ' ');
    }

    private static PgFormats formats(TestCase tc) {
        return new PgFormats(tc.draw(lists(booleans()).maxSize(3), "formats"));
    }

    private static PgClientMessage message(TestCase tc) {
        return switch (tc.draw(integers(0, 11), "kind")) {
            case 0 -> new PgClientMessage.Query(name(tc));
            case 1 ->
                new PgClientMessage.Parse(
                        name(tc), name(tc), tc.draw(lists(integers()).maxSize(3), "types"));
            case 2 -> {
                List<@Nullable ByteBuffer> values = new ArrayList<>();
                for (byte[] value : tc.draw(lists(binary().maxSize(9)).maxSize(3), "values")) {
                    values.add(value.length == 9 ? null : ByteBuffer.wrap(value));
                }
                yield new PgClientMessage.Bind(name(tc), name(tc), formats(tc), values, formats(tc));
            }
            case 3 -> new PgClientMessage.Describe(target(tc), name(tc));
            case 4 -> new PgClientMessage.Execute(name(tc), tc.draw(integers(), "rows"));
            case 5 -> new PgClientMessage.Close(target(tc), name(tc));
            case 6 -> new PgClientMessage.Flush();
            case 7 -> new PgClientMessage.Sync();
            case 8 -> new PgClientMessage.CopyData(ByteBuffer.wrap(tc.draw(binary().maxSize(40), "data")));
            case 9 -> new PgClientMessage.CopyDone();
            case 10 -> new PgClientMessage.CopyFail(name(tc));
            default -> new PgClientMessage.Terminate();
        };
    }

    private static Target target(TestCase tc) {
        return tc.draw(sampledFrom(Target.values()), "target");
    }

    static byte[] bytes(List<PgClientMessage> messages) throws IOException {
        var all = new ByteArrayOutputStream();
        for (PgClientMessage message : messages) {
            var body = new ByteArrayOutputStream();
            int type = write(message, new DataOutputStream(body));
            var out = new DataOutputStream(all);
            if (type != 0) {
                out.writeByte(type);
            }
            out.writeInt(body.size() + 4);
            body.writeTo(out);
        }
        return all.toByteArray();
    }

    /** Gives its type; 0 for those that have none. */
    private static int write(PgClientMessage message, DataOutputStream out) throws IOException {
        switch (message) {
            case PgClientMessage.SslRequest _ -> {
                out.writeInt(80_877_103);
                return 0;
            }
            case PgClientMessage.GssRequest _ -> {
                out.writeInt(80_877_104);
                return 0;
            }
            case PgClientMessage.Cancel(var key) -> {
                out.writeInt(80_877_102);
                out.writeInt(key.process());
                out.writeInt(key.secret());
                return 0;
            }
            case PgClientMessage.StartUp(var major, var minor, var settings) -> {
                out.writeShort(major);
                out.writeShort(minor);
                for (Map.Entry<String, String> setting : settings.entrySet()) {
                    put(setting.getKey(), out);
                    put(setting.getValue(), out);
                }
                out.writeByte(0);
                return 0;
            }
            case PgClientMessage.Password(var password) -> put(password, out);
            case PgClientMessage.Query(var sql) -> {
                put(sql, out);
                return 'Q';
            }
            case PgClientMessage.Parse(var name, var sql, var types) -> {
                put(name, out);
                put(sql, out);
                out.writeShort(types.size());
                for (int type : types) {
                    out.writeInt(type);
                }
                return 'P';
            }
            case PgClientMessage.Bind(var portal, var statement, var areBinary, var values, var wantBinary) -> {
                put(portal, out);
                put(statement, out);
                formats(areBinary.areBinary(), out);
                out.writeShort(values.size());
                for (ByteBuffer value : values) {
                    out.writeInt(value == null ? -1 : value.remaining());
                    out.write(value == null ? new byte[0] : rest(value));
                }
                formats(wantBinary.areBinary(), out);
                return 'B';
            }
            case PgClientMessage.Describe(var target, var name) -> {
                target(target, name, out);
                return 'D';
            }
            case PgClientMessage.Execute(var portal, var rows) -> {
                put(portal, out);
                out.writeInt(rows);
                return 'E';
            }
            case PgClientMessage.Close(var target, var name) -> {
                target(target, name, out);
                return 'C';
            }
            case PgClientMessage.Flush _ -> {
                return 'H';
            }
            case PgClientMessage.Sync _ -> {
                return 'S';
            }
            case PgClientMessage.CopyData(var data) -> {
                out.write(rest(data));
                return 'd';
            }
            case PgClientMessage.CopyDone _ -> {
                return 'c';
            }
            case PgClientMessage.CopyFail(var reason) -> {
                put(reason, out);
                return 'f';
            }
            case PgClientMessage.Terminate _ -> {
                return 'X';
            }
            case PgClientMessage.Malformed _ -> throw new IllegalArgumentException("no client says that");
        }
        return 'p';
    }

    private static byte[] rest(ByteBuffer buffer) {
        var rest = new byte[buffer.remaining()];
        buffer.duplicate().get(rest);
        return rest;
    }

    private static void target(Target target, String name, DataOutputStream out) throws IOException {
        out.writeByte(target == Target.STATEMENT ? 'S' : 'P');
        put(name, out);
    }

    private static void formats(List<Boolean> areBinary, DataOutputStream out) throws IOException {
        out.writeShort(areBinary.size());
        for (boolean isBinary : areBinary) {
            out.writeShort(isBinary ? 1 : 0);
        }
    }

    private static void put(String text, DataOutputStream out) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
        out.writeByte(0);
    }
}
