package io.headgate.bench.dns;

import io.headgate.bench.load.DatagramWorkload;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Verifies the ECDSA P-256 signatures of responses in which each RRset has one record, and names are in lower case (RFC
 * 4034, section 3.1.8.1; RFC 6605). It shares no code with the server.
 */
record SignatureVerifier(List<PublicKey> keys) {
    /** The DER of a P-256 public key, up to its two coordinates. */
    private static final String KEY_PREFIX = "3059301306072a8648ce3d020106082a8648ce3d03010703420004";

    private static final int KEY_BYTES = 64;
    private static final int TIMEOUT_MILLIS = 10_000;

    /** Returns a verifier with the keys that a server on loopback publishes. */
    static SignatureVerifier of(int port) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.connect(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            byte[] query = SignedResponse.query(DnsDataset.ZONE, SignedResponse.DNSKEY);
            socket.send(new DatagramPacket(query, query.length));
            var packet = new DatagramPacket(new byte[DatagramWorkload.LONGEST_BYTES], DatagramWorkload.LONGEST_BYTES);
            socket.receive(packet);
            return of(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()));
        }
    }

    /** Returns a verifier with the keys in the response to a DNSKEY query. */
    static SignatureVerifier of(ByteBuffer message) throws IOException {
        var response = new SignedResponse();
        int count = response.read(message) ? response.count() : 0;
        var keys = new ArrayList<PublicKey>();
        for (int record = 0; record < count; record++) {
            if (response.type(record) == SignedResponse.DNSKEY && response.dataLength(record) == 4 + KEY_BYTES) {
                int from = response.data(record) + 4;
                keys.add(key(HexFormat.of().formatHex(response.bytes(), from, from + KEY_BYTES)));
            }
        }
        return new SignatureVerifier(keys);
    }

    private static PublicKey key(String coordinates) throws IOException {
        try {
            return KeyFactory.getInstance("EC")
                    .generatePublic(new X509EncodedKeySpec(HexFormat.of().parseHex(KEY_PREFIX + coordinates)));
        } catch (GeneralSecurityException e) {
            throw new IOException("the zone has an invalid DNSKEY record", e);
        }
    }

    /** Returns whether each answer and authority record has a valid signature by one of the keys. */
    boolean isValid(byte[] message) {
        var response = new SignedResponse();
        boolean isValid = response.read(ByteBuffer.wrap(message));
        for (int record = 0; isValid && record < response.count(); record++) {
            isValid = response.type(record) == SignedResponse.RRSIG || isValid(response, record);
        }
        return isValid;
    }

    private boolean isValid(SignedResponse response, int record) {
        int signature = response.signatureOf(response.type(record));
        if (signature < 0) {
            return false;
        }
        byte[] message = response.bytes();
        int signedFrom = response.data(signature);
        int signedTo = signedFrom + response.dataLength(signature) - SignedResponse.SIGNATURE_BYTES;
        var signed = ByteBuffer.allocate(2 * message.length).put(message, signedFrom, signedTo - signedFrom);
        putName(message, response.owner(record), signed);
        signed.putShort((short) response.type(record)).putShort((short) 1);
        signed.put(message, signedFrom + 4, 4); // the original TTL
        int lengthAt = signed.position();
        signed.putShort((short) 0);
        int at = response.data(record);
        for (int name = 0; response.type(record) == SignedResponse.SOA && name < 2; name++) {
            putName(message, at, signed);
            at = response.afterName(at);
        }
        signed.put(message, at, response.data(record) + response.dataLength(record) - at);
        signed.putShort(lengthAt, (short) (signed.position() - lengthAt - 2));
        return keys.stream().anyMatch(key -> verifies(key, signed, message, signedTo));
    }

    private static boolean verifies(PublicKey key, ByteBuffer signed, byte[] message, int signatureAt) {
        try {
            var verifier = Signature.getInstance("SHA256withECDSAinP1363Format");
            verifier.initVerify(key);
            verifier.update(signed.flip());
            return verifier.verify(message, signatureAt, SignedResponse.SIGNATURE_BYTES);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** Appends a name without compression. */
    private static void putName(byte[] message, int from, ByteBuffer to) {
        int at = from;
        while (message[at] != 0) {
            if (message[at] < 0) {
                at = (message[at] & 0x3F) << 8 | (message[at + 1] & 0xFF);
            } else {
                to.put(message, at, 1 + message[at]);
                at += 1 + message[at];
            }
        }
        to.put((byte) 0);
    }
}
