package io.headgate.proxy.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The capabilities in a TLS ClientHello that determine which certificate the client gets and whether it accepts HTTP
 * (RFC 8446, section 4.1.2).
 *
 * @param offersTls13 whether the client offers TLS 1.3, whose cipher suites do not depend on the certificate
 * @param cipherSuites the IANA codes of its cipher suites
 * @param signatureSchemes the schemes that it can verify; empty without the extension
 * @param protocols its application protocols (RFC 7301); empty without the extension
 */
record ClientHelloOffer(
        boolean offersTls13, Set<Integer> cipherSuites, List<Integer> signatureSchemes, List<String> protocols) {
    /** The offer of an unreadable ClientHello, which the TLS library then rejects. */
    static final ClientHelloOffer UNKNOWN = new ClientHelloOffer(true, Set.of(), List.of(), List.of());

    private static final int HANDSHAKE_RECORD = 22;
    private static final int RECORD_HEADER = 5;
    private static final int MESSAGE_HEADER = 4;
    private static final int SIGNATURE_ALGORITHMS = 13;
    private static final int PROTOCOLS = 16;
    private static final int SUPPORTED_VERSIONS = 43;
    private static final int TLS_1_3 = 0x0304;
    private static final int VERSION_AND_RANDOM = 2 + 32;

    /** The ECDHE_ECDSA suites of TLS 1.2: AES-CBC, AES-GCM and ChaCha20. */
    private static final Set<Integer> ECDSA_SUITES = Set.of(0xC009, 0xC00A, 0xC023, 0xC024, 0xC02B, 0xC02C, 0xCCA9);
    /** The corresponding ECDHE_RSA suites, and those with RSA key exchange. */
    private static final Set<Integer> RSA_SUITES = Set.of(
            0xC013, 0xC014, 0xC027, 0xC028, 0xC02F, 0xC030, 0xCCA8, 0x002F, 0x0035, 0x003C, 0x003D, 0x009C, 0x009D);

    /** Parses the body of a ClientHello. Returns {@link #UNKNOWN} if it is malformed, or null for another message. */
    static ClientHelloOffer read(@Nullable ByteBuf hello) {
        if (hello == null) {
            return UNKNOWN;
        }
        try {
            return readWhole(hello.duplicate());
        } catch (IndexOutOfBoundsException _) {
            return UNKNOWN;
        }
    }

    /** Like {@link #read}, for the records that contain the message. */
    static ClientHelloOffer readRecords(byte[] received) {
        ByteBuf records = Unpooled.wrappedBuffer(received);
        ByteBuf message = Unpooled.wrappedBuffer(new byte[received.length]).clear();
        while (records.readableBytes() > RECORD_HEADER && records.readByte() == HANDSHAKE_RECORD) {
            int length = records.skipBytes(2).readUnsignedShort();
            message.writeBytes(records, Math.min(length, records.readableBytes()));
        }
        return message.readableBytes() < MESSAGE_HEADER ? UNKNOWN : read(message.skipBytes(MESSAGE_HEADER));
    }

    private static ClientHelloOffer readWhole(ByteBuf hello) {
        hello.skipBytes(VERSION_AND_RANDOM);
        hello.skipBytes(hello.readUnsignedByte());
        Set<Integer> cipherSuites = Set.copyOf(numbers(hello.readSlice(hello.readUnsignedShort())));
        hello.skipBytes(hello.readUnsignedByte());
        boolean offersTls13 = false;
        List<Integer> signatureSchemes = List.of();
        List<String> protocols = List.of();
        ByteBuf extensions = hello.isReadable() ? hello.readSlice(hello.readUnsignedShort()) : hello;
        while (extensions.isReadable()) {
            int type = extensions.readUnsignedShort();
            ByteBuf extension = extensions.readSlice(extensions.readUnsignedShort());
            switch (type) {
                case SIGNATURE_ALGORITHMS ->
                    signatureSchemes = numbers(extension.readSlice(extension.readUnsignedShort()));
                case SUPPORTED_VERSIONS ->
                    offersTls13 = numbers(extension.readSlice(extension.readUnsignedByte()))
                            .contains(TLS_1_3);
                case PROTOCOLS -> protocols = names(extension.readSlice(extension.readUnsignedShort()));
                default -> {}
            }
        }
        return new ClientHelloOffer(offersTls13, cipherSuites, signatureSchemes, protocols);
    }

    private static List<Integer> numbers(ByteBuf in) {
        List<Integer> numbers = new ArrayList<>(in.readableBytes() / 2);
        while (in.isReadable()) {
            numbers.add(in.readUnsignedShort());
        }
        return numbers;
    }

    private static List<String> names(ByteBuf in) {
        List<String> names = new ArrayList<>(2);
        while (in.isReadable()) {
            names.add(in.readCharSequence(in.readUnsignedByte(), ISO_8859_1).toString());
        }
        return names;
    }

    /** Whether the client can verify a certificate with such a key. */
    boolean verifies(CertificateKeyType kind) {
        if (kind == CertificateKeyType.OTHER || (offersTls13 && signatureSchemes.isEmpty())) {
            return true;
        }
        if (offersTls13) {
            return signatureSchemes.stream().anyMatch(kind::signsWith);
        }
        Set<Integer> suites = kind == CertificateKeyType.RSA ? RSA_SUITES : ECDSA_SUITES;
        return cipherSuites.stream().anyMatch(suites::contains);
    }

    /** Returns whether the client offers one of {@code supported}, or does not use ALPN. */
    boolean agreesOn(List<String> supported) {
        return protocols.isEmpty() || protocols.stream().anyMatch(supported::contains);
    }
}
