package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.BYTEA;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.function.FunctionTableBuilder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** Message digests and random UUIDs. */
final class DigestFunctions {
    private DigestFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("md5", TEXT).unary((String text) -> HexFormat.of().formatHex(digest("MD5", utf8(text))));
        table.function("md5", BYTEA).unary((byte[] bytes) -> HexFormat.of().formatHex(digest("MD5", bytes)));
        for (String bits : List.of("224", "256", "384", "512")) {
            table.function("sha" + bits, BYTEA).unary((byte[] bytes) -> digest("SHA-" + bits, bytes));
        }
        table.function("gen_random_uuid")
                .general(call -> randomUuid(call.context().random()));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] digest(String algorithm, byte[] bytes) {
        try {
            return MessageDigest.getInstance(algorithm).digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JDK lacks " + algorithm, e);
        }
    }

    /** Returns a UUID of version 4 (RFC 9562, section 5.4). */
    private static UUID randomUuid(RandomGenerator random) {
        return new UUID((random.nextLong() & ~0xF000L) | 0x4000L, (random.nextLong() >>> 2) | Long.MIN_VALUE);
    }
}
