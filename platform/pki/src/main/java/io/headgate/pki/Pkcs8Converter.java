package io.headgate.pki;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts private keys from formats that the JDK cannot read to PKCS #8, which is the original encoding prefixed with
 * the key's algorithm (RFC 5958, section 2). The inputs are RSA keys in PKCS #1 (RFC 8017, appendix A.1.2) and
 * elliptic-curve keys in SEC 1 (RFC 5915, section 3).
 */
final class Pkcs8Converter {
    private static final int OCTETS = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int PARAMETERS = 0xa0;

    private static final byte[] VERSION = HexFormat.of().parseHex("020100");
    private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] ELLIPTIC = HexFormat.of().parseHex("06072a8648ce3d0201");

    /** What Java calls a kind of key, by the identifier that PKCS #8 has for it. */
    private static final Map<String, String> ALGORITHMS =
            Map.of("2a864886f70d010101", "RSA", "2a8648ce3d0201", "EC", "2b6570", "EdDSA", "2b6571", "EdDSA");

    private Pkcs8Converter() {}

    /** An RSA key that was in PKCS #1. */
    static byte[] ofPkcs1(byte[] key) {
        return element(SEQUENCE, VERSION, RSA, element(OCTETS, key));
    }

    /**
     * An elliptic key that was in SEC 1.
     *
     * @param curve what a block EC PARAMETERS says; null without one, as the key says it itself
     * @throws IllegalArgumentException if it is none, or nothing says which curve it is of
     */
    static byte[] ofSec1(byte[] key, byte @Nullable [] curve) {
        byte[] its = curve(key);
        byte[] known = its == null ? curve : its;
        if (known == null) {
            throw new IllegalArgumentException("the key does not name its curve");
        }
        return element(SEQUENCE, VERSION, element(SEQUENCE, ELLIPTIC, known), element(OCTETS, key));
    }

    private static byte @Nullable [] curve(byte[] sec1) {
        try {
            ByteBuffer key = next(ByteBuffer.wrap(sec1), SEQUENCE);
            next(key); // the version
            next(key); // the secret number
            return key.hasRemaining() && (key.get(key.position()) & 0xff) == PARAMETERS ? bytes(next(key)) : null;
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("malformed EC key", e);
        }
    }

    /**
     * What Java calls the kind of a key in PKCS #8; null if it is none that servers of TLS have.
     *
     * @throws IllegalArgumentException if it is not PKCS #8
     */
    static @Nullable String algorithm(byte[] pkcs8) {
        try {
            ByteBuffer key = next(ByteBuffer.wrap(pkcs8), SEQUENCE);
            next(key); // the version
            return ALGORITHMS.get(HexFormat.of().formatHex(bytes(next(next(key, SEQUENCE)))));
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("malformed key", e);
        }
    }

    private static ByteBuffer next(ByteBuffer from, int tag) {
        if ((from.get(from.position()) & 0xff) != tag) {
            throw new IllegalArgumentException("malformed key");
        }
        return next(from);
    }

    /** The content of the next element (X.690, section 8.1), which is taken from {@code from}. */
    private static ByteBuffer next(ByteBuffer from) {
        from.get();
        int length = from.get() & 0xff;
        if (length > 0x80) {
            int octets = length & 0x7f;
            length = 0;
            for (int i = 0; i < octets; i++) {
                length = length << 8 | (from.get() & 0xff);
            }
        }
        ByteBuffer content = from.slice(from.position(), length);
        from.position(from.position() + length);
        return content;
    }

    private static byte[] bytes(ByteBuffer from) {
        byte[] bytes = new byte[from.remaining()];
        from.get(bytes);
        return bytes;
    }

    private static byte[] element(int tag, byte[]... parts) {
        var content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        var element = new ByteArrayOutputStream();
        element.write(tag);
        int length = content.size();
        if (length < 0x80) {
            element.write(length);
        } else {
            int octets = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 7) / 8;
            element.write(0x80 | octets);
            for (int i = octets - 1; i >= 0; i--) {
                element.write(length >>> (8 * i));
            }
        }
        element.writeBytes(content.toByteArray());
        return element.toByteArray();
    }
}
