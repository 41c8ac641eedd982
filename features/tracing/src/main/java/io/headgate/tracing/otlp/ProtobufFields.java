package io.headgate.tracing.otlp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The fields of a small protobuf message. A malformed message has none. Immutable. */
final class ProtobufFields {
    private final Map<Integer, Long> numbers = new HashMap<>();
    private final Map<Integer, List<byte[]>> delimited = new HashMap<>();

    ProtobufFields(byte[] message) {
        ByteBuffer in = ByteBuffer.wrap(message);
        try {
            while (in.hasRemaining()) {
                read(in);
            }
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            numbers.clear();
            delimited.clear();
        }
    }

    private void read(ByteBuffer in) {
        int tag = (int) varint(in);
        switch (tag & 7) {
            case 0 -> numbers.put(tag >>> 3, varint(in));
            case 1 -> in.position(in.position() + Long.BYTES);
            case 2 -> {
                long length = varint(in);
                if (length < 0 || length > in.remaining()) {
                    throw new BufferUnderflowException();
                }
                byte[] content = new byte[(int) length];
                in.get(content);
                delimited.computeIfAbsent(tag >>> 3, _ -> new ArrayList<>()).add(content);
            }
            case 5 -> in.position(in.position() + Integer.BYTES);
            default -> throw new IllegalArgumentException("unknown wire type");
        }
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("varint too long");
    }

    long number(int field) {
        return numbers.getOrDefault(field, 0L);
    }

    String text(int field) {
        return new String(last(field), UTF_8);
    }

    ProtobufFields message(int field) {
        return new ProtobufFields(last(field));
    }

    List<ProtobufFields> messages(int field) {
        return delimited.getOrDefault(field, List.of()).stream()
                .map(ProtobufFields::new)
                .toList();
    }

    private byte[] last(int field) {
        List<byte[]> values = delimited.get(field);
        return values == null ? new byte[0] : values.getLast();
    }
}
