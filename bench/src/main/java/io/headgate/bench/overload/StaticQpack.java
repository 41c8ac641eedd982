package io.headgate.bench.overload;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Encodes requests and decodes responses in QPACK (RFC 9204) without a dynamic table. */
final class StaticQpack {
    /** The statuses in the static table, which are at 24 to 28 and at 63 to 71. */
    private static final List<Integer> STATUSES =
            List.of(103, 200, 304, 404, 503, 100, 204, 206, 302, 400, 403, 421, 425, 500);

    private static final int ENCODING_BR = 42;
    private static final int ENCODING_GZIP = 43;

    /** The two headers of a response that clients need. The status of trailers is 0, and no encoding is empty. */
    record ResponseHead(int status, String encoding) {}

    private StaticQpack() {}

    /** Returns the field section of a request, with literal names and values. */
    static ByteBuf encode(RequestPlan request) {
        ByteBuf fields = Unpooled.buffer().writeShort(0);
        writeField(fields, ":method", request.method());
        writeField(fields, ":scheme", "https");
        writeField(fields, ":authority", PacedConnection.AUTHORITY);
        writeField(fields, ":path", request.target());
        request.headers().forEach((name, value) -> writeField(fields, name, value));
        return fields;
    }

    private static void writeField(ByteBuf out, String name, String value) {
        writeInteger(out, /* flags= */ 0x20, /* mask= */ 0x07, name.length());
        out.writeCharSequence(name, StandardCharsets.US_ASCII);
        writeInteger(out, /* flags= */ 0, /* mask= */ 0x7f, value.length());
        out.writeCharSequence(value, StandardCharsets.US_ASCII);
    }

    private static void writeInteger(ByteBuf out, int flags, int mask, int value) {
        out.writeByte(flags | Math.min(mask, value));
        for (int rest = value - mask; rest >= 0; rest = rest < 0x80 ? -1 : rest >> 7) {
            out.writeByte(rest < 0x80 ? rest : 0x80 | (rest & 0x7f));
        }
    }

    static ResponseHead decode(ByteBuf fields) throws Http2Exception {
        int status = 0;
        String encoding = "";
        fields.skipBytes(/* required insert count and base */ 2);
        while (fields.isReadable()) {
            int first = fields.getUnsignedByte(fields.readerIndex());
            Map.Entry<String, String> field;
            if (first >= 0x80) {
                field = entry(readInteger(fields, 0x3f));
            } else {
                String name = first >= 0x40 ? entry(readInteger(fields, 0x0f)).getKey() : readString(fields, 0x07);
                field = Map.entry(name, readString(fields, 0x7f));
            }
            switch (field.getKey()) {
                case ":status" -> status = Integer.parseInt(field.getValue());
                case "content-encoding" -> encoding = field.getValue();
                default -> {}
            }
        }
        return new ResponseHead(status, encoding);
    }

    /** Returns an entry of the static table, or an empty one if clients do not need it. */
    private static Map.Entry<String, String> entry(int index) {
        if ((index >= 24 && index <= 28) || (index >= 63 && index <= 71)) {
            return Map.entry(":status", String.valueOf(STATUSES.get(index <= 28 ? index - 24 : index - 58)));
        }
        return switch (index) {
            case ENCODING_BR -> Map.entry("content-encoding", "br");
            case ENCODING_GZIP -> Map.entry("content-encoding", "gzip");
            default -> Map.entry("", "");
        };
    }

    private static int readInteger(ByteBuf in, int mask) {
        int value = in.readByte() & mask;
        boolean continues = value == mask;
        for (int shift = 0; continues; shift += 7) {
            byte next = in.readByte();
            value += (next & 0x7f) << shift;
            continues = next < 0;
        }
        return value;
    }

    private static String readString(ByteBuf in, int mask) throws Http2Exception {
        boolean isHuffman = (in.getByte(in.readerIndex()) & (mask + 1)) != 0;
        ByteBuf string = in.readSlice(readInteger(in, mask));
        if (!isHuffman) {
            return string.toString(StandardCharsets.US_ASCII);
        }
        // Netty exposes its Huffman decoder only through HPACK, which has the same code.
        ByteBuf hpack = Unpooled.buffer().writeByte(/* a literal value of :path */ 4);
        writeInteger(hpack, /* flags= */ 0x80, /* mask= */ 0x7f, string.readableBytes());
        return new DefaultHttp2HeadersDecoder(/* validateHeaders= */ false)
                .decodeHeaders(/* streamId= */ 1, hpack.writeBytes(string))
                .path()
                .toString();
    }
}
