package io.headgate.proxy.quic;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Issues and reads the values that depend on a node's QUIC key: connection IDs, stateless reset tokens and Retry
 * tokens. Sans-I/O; confined to one thread.
 *
 * <pre>
 * connection ID   AES(endpoint:4, connection:4, serial:4, zero:4)
 * reset token     HMAC(connection ID):16
 * Retry token     "R", expiry:8, HMAC(expiry, client's IP address, new ID, original ID):16, original ID
 * </pre>
 *
 * An observer cannot link the IDs of one connection (RFC 9000, section 9.5), and a client cannot choose its worker.
 */
final class ConnectionIds {
    static final int ID_BYTES = 16;

    /** The {@link #route} of an ID that this node has not issued. */
    static final long FOREIGN = 0;

    static final int RESET_TOKEN_BYTES = 16;

    private static final byte RETRY_MARK = 'R';
    private static final int MAC_AT = 1 + Long.BYTES;

    /** The offset of the client's original connection ID in a Retry token. */
    static final int ORIGINAL_ID_AT = MAC_AT + 16;

    /** Covers the retransmissions of a client's Initial packet. */
    private static final long RETRY_TOKEN_MILLIS = 30_000;

    private final Cipher encrypt;
    private final Cipher decrypt;
    private final Mac resets;
    private final Mac retries;
    private final byte[] sealed = new byte[ID_BYTES];
    private final ByteBuffer plain = ByteBuffer.allocate(ID_BYTES);
    private int serial;

    ConnectionIds(byte[] key) throws GeneralSecurityException {
        byte[] idKey = Arrays.copyOf(derive(key, "connection IDs"), ID_BYTES);
        encrypt = cipher(Cipher.ENCRYPT_MODE, idKey);
        decrypt = cipher(Cipher.DECRYPT_MODE, idKey);
        resets = mac(derive(key, "reset tokens"));
        retries = mac(derive(key, "retry tokens"));
    }

    private static byte[] derive(byte[] key, String purpose) throws GeneralSecurityException {
        return mac(key).doFinal(purpose.getBytes(US_ASCII));
    }

    private static Mac mac(byte[] key) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
        return mac;
    }

    @SuppressWarnings("InsecureCryptoUsage") // an ID is a single block
    private static Cipher cipher(int mode, byte[] key) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/ECB/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"));
        return cipher;
    }

    /** Returns the route to a connection. {@code endpoint} is not 0. */
    static long route(int endpoint, int connection) {
        return (long) endpoint << 32 | Integer.toUnsignedLong(connection);
    }

    static int endpointOf(long route) {
        return (int) (route >> 32);
    }

    static int connectionOf(long route) {
        return (int) route;
    }

    /** Returns another ID for a route. */
    byte[] issue(long route) {
        plain.putLong(0, route).putInt(8, serial++).putInt(12, 0);
        var id = new byte[ID_BYTES];
        apply(encrypt, plain.array(), id);
        return id;
    }

    /** Returns the route of the ID at an index, or {@link #FOREIGN}. */
    long route(ByteBuf packet, int index) {
        packet.getBytes(index, sealed);
        apply(decrypt, sealed, plain.array());
        return plain.getInt(12) == 0 ? plain.getLong(0) : FOREIGN;
    }

    private static void apply(Cipher cipher, byte[] in, byte[] out) {
        try {
            cipher.update(in, 0, ID_BYTES, out, 0);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    byte[] resetToken(ByteBuffer id) {
        resets.update(id);
        return Arrays.copyOf(resets.doFinal(), RESET_TOKEN_BYTES);
    }

    /** Returns the token with which {@code client} may open a connection to {@code id}, for a short time. */
    byte[] retryToken(InetSocketAddress client, byte[] id, byte[] originalId, long nowMillis) {
        return sign(nowMillis + RETRY_TOKEN_MILLIS, client, id, originalId);
    }

    /** Returns whether the token of an Initial packet proves its sender's address. */
    boolean isValidated(LongHeader initial, InetSocketAddress client, long nowMillis) {
        byte[] token = initial.token();
        if (token.length < ORIGINAL_ID_AT) {
            return false;
        }
        long expiryMillis = ByteBuffer.wrap(token).getLong(1);
        byte[] originalId = Arrays.copyOfRange(token, ORIGINAL_ID_AT, token.length);
        return nowMillis < expiryMillis
                && MessageDigest.isEqual(token, sign(expiryMillis, client, initial.destination(), originalId));
    }

    private byte[] sign(long expiryMillis, InetSocketAddress client, byte[] id, byte[] originalId) {
        ByteBuffer token = ByteBuffer.allocate(ORIGINAL_ID_AT + originalId.length)
                .put(RETRY_MARK)
                .putLong(expiryMillis);
        retries.update(token.array(), 0, MAC_AT);
        for (byte[] part : new byte[][] {client.getAddress().getAddress(), id, originalId}) {
            retries.update((byte) part.length);
            retries.update(part);
        }
        return token.put(retries.doFinal(), 0, ORIGINAL_ID_AT - MAC_AT)
                .put(originalId)
                .array();
    }
}
