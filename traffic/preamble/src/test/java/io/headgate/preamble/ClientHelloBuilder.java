package io.headgate.preamble;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Builds ClientHello messages out of their parts, and records around them. */
final class ClientHelloBuilder {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Extension(int type, byte[] body) {}

    private ClientHelloBuilder() {}

    static Extension serverName(String name) {
        byte[] host = name.getBytes(StandardCharsets.ISO_8859_1);
        return new Extension(0, join(u16(host.length + 3), new byte[] {0}, u16(host.length), host));
    }

    /** The message with its header. */
    static byte[] message(int sessionIdBytes, int cipherSuites, List<Extension> extensions) {
        var all = new ByteArrayOutputStream();
        for (Extension extension : extensions) {
            all.writeBytes(join(u16(extension.type()), u16(extension.body().length), extension.body()));
        }
        byte[] body = join(
                new byte[] {3, 3},
                new byte[32],
                new byte[] {(byte) sessionIdBytes},
                new byte[sessionIdBytes],
                u16(2 * cipherSuites),
                new byte[2 * cipherSuites],
                new byte[] {1, 0},
                u16(all.size()),
                all.toByteArray());
        return join(new byte[] {1, (byte) (body.length >> 16)}, u16(body.length & 0xFFFF), body);
    }

    /** The message in records of at most {@code recordBytes} each. */
    static byte[] records(byte[] message, int recordBytes) {
        var records = new ByteArrayOutputStream();
        for (int at = 0; at < message.length; at += recordBytes) {
            int length = Math.min(recordBytes, message.length - at);
            records.writeBytes(join(new byte[] {22, 3, 1}, u16(length)));
            records.write(message, at, length);
        }
        return records.toByteArray();
    }

    static byte[] join(byte[]... parts) {
        var whole = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            whole.writeBytes(part);
        }
        return whole.toByteArray();
    }

    static byte[] u16(int value) {
        return new byte[] {(byte) (value >> 8), (byte) value};
    }
}
