package io.headgate.proxy.quic;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Reads a client's Initial packets, and writes the replies that create no connection (RFC 9001, section 5). Their keys
 * are public: they follow from the connection ID. Sans-I/O; confined to one thread.
 */
final class InitialPackets {
    /** The transport error for a TLS alert is this plus the alert's code. */
    static final int CRYPTO_ERROR = 0x100;

    static final int CONNECTION_REFUSED = 0x02;
    static final int INVALID_TOKEN = 0x0b;

    private static final byte[] SALT = HexFormat.of().parseHex("38762cf7f55934b34d179ae6a4c80cadccbb7f0a");
    private static final byte[] RETRY_KEY = HexFormat.of().parseHex("be0c690b9f66575a1d766b54e368c84e");
    private static final byte[] RETRY_NONCE = HexFormat.of().parseHex("461599d35d632bf2239825bb");

    private static final int INITIAL = 0xc0;
    private static final int RETRY = 0xf0;
    private static final int ACK = 0x02;
    private static final int CONNECTION_CLOSE = 0x1c;
    private static final int KEY_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final int SECRET_BYTES = 32;
    private static final int TAG_BYTES = 16;
    private static final int MAX_NUMBER_BYTES = 4;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Keys(byte[] key, byte[] iv, byte[] header) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Opened(long number, byte[] frames) {}

    private final Mac hmac;
    private final Cipher block;
    private final Cipher opener;

    @SuppressWarnings("InsecureCryptoUsage") // header protection encrypts a single block
    InitialPackets() throws GeneralSecurityException {
        hmac = Mac.getInstance("HmacSHA256");
        block = Cipher.getInstance("AES/ECB/NoPadding");
        opener = Cipher.getInstance("AES/GCM/NoPadding");
    }

    /**
     * Decrypts the first packet in {@code datagram}. Returns null if it is damaged.
     *
     * @param first the header of the client's first packet, which determines the keys
     * @param largestNumber of the client's earlier packets, or -1
     */
    @Nullable
    Opened open(LongHeader first, long largestNumber, LongHeader header, byte[] datagram)
            throws GeneralSecurityException {
        int numberAt = header.numberAt();
        if (header.end() - numberAt < MAX_NUMBER_BYTES + TAG_BYTES) {
            return null;
        }
        Keys keys = keys(first.destination(), "client in");
        byte[] mask = mask(keys, datagram, numberAt);
        int numberBytes = ((datagram[0] ^ mask[0]) & 3) + 1;
        byte[] plainHeader = Arrays.copyOf(datagram, numberAt + numberBytes);
        toggleProtection(plainHeader, numberAt, numberBytes, mask);
        long number = packetNumber(plainHeader, numberAt, largestNumber);
        byte[] nonce = nonce(keys, number);
        opener.init(
                Cipher.DECRYPT_MODE, new SecretKeySpec(keys.key(), "AES"), new GCMParameterSpec(8 * TAG_BYTES, nonce));
        opener.updateAAD(plainHeader);
        try {
            return new Opened(number, opener.doFinal(datagram, plainHeader.length, header.end() - plainHeader.length));
        } catch (AEADBadTagException _) {
            return null;
        }
    }

    /** Expands the truncated number at the end of a header to the one nearest to the expected (RFC 9000, A.3). */
    private static long packetNumber(byte[] header, int numberAt, long largestNumber) {
        long truncated = 0;
        for (int i = numberAt; i < header.length; i++) {
            truncated = truncated << 8 | (header[i] & 0xff);
        }
        int missingBits = Long.SIZE - 8 * (header.length - numberAt);
        long expected = largestNumber + 1;
        long nearest = expected + ((truncated - expected) << missingBits >> missingBits);
        return nearest < 0 ? truncated : nearest;
    }

    private static byte[] nonce(Keys keys, long number) {
        ByteBuffer nonce = ByteBuffer.wrap(keys.iv().clone());
        int at = NONCE_BYTES - Long.BYTES;
        return nonce.putLong(at, nonce.getLong(at) ^ number).array();
    }

    /**
     * Returns the packet that acknowledges one of a client's, and gives it the connection ID {@code id}.
     *
     * @param number its own; below 128
     */
    byte[] acknowledge(LongHeader first, byte[] id, int number, long acknowledged) throws GeneralSecurityException {
        ByteBuf frame = VarInts.write(Unpooled.buffer().writeByte(ACK), acknowledged);
        return reply(first, id, number, frame.writeZero(3)); // No delay, no further ranges, and one packet.
    }

    /** Returns the packet that closes the connection which {@code initial} tries to open. */
    byte[] close(LongHeader initial, int transportError) throws GeneralSecurityException {
        return close(initial, initial.destination(), /* number= */ 0, transportError);
    }

    /** Returns that packet for a client that has had the packets before {@code number} from {@link #acknowledge}. */
    byte[] close(LongHeader initial, byte[] id, int number, int transportError) throws GeneralSecurityException {
        ByteBuf frame = VarInts.write(Unpooled.buffer().writeByte(CONNECTION_CLOSE), transportError);
        frame.writeZero(2); // No frame type, and no reason.
        return reply(initial, id, number, frame);
    }

    private byte[] reply(LongHeader initial, byte[] id, int number, ByteBuf frame) throws GeneralSecurityException {
        ByteBuf out = start(INITIAL, LongHeader.VERSION_1, initial.source(), id);
        VarInts.write(out.writeByte(/* token length */ 0), 1L + frame.readableBytes() + TAG_BYTES);
        int numberAt = out.writerIndex();
        out.writeByte(number);
        Keys keys = keys(initial.destination(), "server in");
        out.writeBytes(seal(keys.key(), nonce(keys, number), ByteBufUtil.getBytes(out), ByteBufUtil.getBytes(frame)));
        byte[] packet = ByteBufUtil.getBytes(out);
        toggleProtection(packet, numberAt, /* numberBytes= */ 1, mask(keys, packet, numberAt));
        return packet;
    }

    /** Returns the packet that makes a client repeat {@code initial} with a token, to the connection ID {@code id}. */
    static byte[] retry(LongHeader initial, byte[] id, byte[] token) throws GeneralSecurityException {
        ByteBuf out = start(RETRY, LongHeader.VERSION_1, initial.source(), id).writeBytes(token);
        ByteBuf signed = Unpooled.buffer()
                .writeByte(initial.destination().length)
                .writeBytes(initial.destination())
                .writeBytes(out.slice());
        return ByteBufUtil.getBytes(
                out.writeBytes(seal(RETRY_KEY, RETRY_NONCE, ByteBufUtil.getBytes(signed), new byte[0])));
    }

    /** Returns the reply to a packet of another version. */
    static byte[] versionNegotiation(LongHeader header) {
        ByteBuf out = start(
                INITIAL, /* version= */ 0, /* destination= */ header.source(), /* source= */ header.destination());
        return ByteBufUtil.getBytes(out.writeInt(LongHeader.VERSION_1));
    }

    private static ByteBuf start(int first, int version, byte[] destination, byte[] source) {
        return Unpooled.buffer()
                .writeByte(first)
                .writeInt(version)
                .writeByte(destination.length)
                .writeBytes(destination)
                .writeByte(source.length)
                .writeBytes(source);
    }

    /** Takes a new cipher, because the JDK's rejects the key and nonce of its previous use. */
    private static byte[] seal(byte[] key, byte[] nonce, byte[] header, byte[] plain) throws GeneralSecurityException {
        Cipher sealer = Cipher.getInstance("AES/GCM/NoPadding");
        sealer.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(8 * TAG_BYTES, nonce));
        sealer.updateAAD(header);
        return sealer.doFinal(plain);
    }

    private byte[] mask(Keys keys, byte[] packet, int numberAt) throws GeneralSecurityException {
        block.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(keys.header(), "AES"));
        return block.doFinal(packet, numberAt + MAX_NUMBER_BYTES, KEY_BYTES);
    }

    private static void toggleProtection(byte[] packet, int numberAt, int numberBytes, byte[] mask) {
        packet[0] ^= (byte) (mask[0] & 0x0f);
        for (int i = 0; i < numberBytes; i++) {
            packet[numberAt + i] ^= mask[1 + i];
        }
    }

    private Keys keys(byte[] connectionId, String side) throws GeneralSecurityException {
        useKey(SALT);
        useKey(hmac.doFinal(connectionId));
        useKey(expand(side, SECRET_BYTES));
        return new Keys(expand("quic key", KEY_BYTES), expand("quic iv", NONCE_BYTES), expand("quic hp", KEY_BYTES));
    }

    private void useKey(byte[] key) throws GeneralSecurityException {
        hmac.init(new SecretKeySpec(key, hmac.getAlgorithm()));
    }

    /** HKDF-Expand-Label of RFC 8446, section 7.1, for an empty context and at most one block. */
    private byte[] expand(String label, int length) {
        byte[] name = ("tls13 " + label).getBytes(US_ASCII);
        hmac.update(new byte[] {0, (byte) length, (byte) name.length});
        hmac.update(name);
        return Arrays.copyOf(hmac.doFinal(new byte[] {0, 1}), length);
    }
}
