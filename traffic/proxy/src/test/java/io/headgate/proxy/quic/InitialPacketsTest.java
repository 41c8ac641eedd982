package io.headgate.proxy.quic;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.netty.buffer.Unpooled;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The connection ID and its keys are the example of RFC 9001, appendix A. */
final class InitialPacketsTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String DESTINATION = "8394c8f03e515708";
    private static final String SOURCE = "0a0b0c";
    private static final byte[] KEY = HEX.parseHex("1f369613dd76d5467730efcbe3b1a22d");
    private static final byte[] IV = HEX.parseHex("fa044b2f42a3fd3b46fb255c");
    private static final byte[] HEADER_KEY = HEX.parseHex("9f50449e04a0e810283a1e9933adedd2");

    /** A PING and padding. */
    private static final byte[] FRAMES = Arrays.copyOf(new byte[] {1}, 20);

    private final InitialPackets packets = new InitialPackets();

    InitialPacketsTest() throws GeneralSecurityException {}

    /** Returns a client's packet, which has the low byte of its number. */
    @SuppressWarnings("InsecureCryptoUsage") // header protection encrypts a single block
    private static byte[] initial(int number) throws GeneralSecurityException {
        byte[] header = HEX.parseHex("c00000000108" + DESTINATION + "03" + SOURCE + "00" + "25" + "00");
        int numberAt = header.length - 1;
        header[numberAt] = (byte) number;
        byte[] nonce = IV.clone();
        nonce[10] ^= (byte) (number >> 8);
        nonce[11] ^= (byte) number;
        Cipher aead = Cipher.getInstance("AES/GCM/NoPadding");
        aead.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(KEY, "AES"), new GCMParameterSpec(128, nonce));
        aead.updateAAD(header);
        byte[] packet = Arrays.copyOf(header, header.length + FRAMES.length + 16);
        aead.doFinal(FRAMES, 0, FRAMES.length, packet, header.length);

        Cipher block = Cipher.getInstance("AES/ECB/NoPadding");
        block.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(HEADER_KEY, "AES"));
        byte[] mask = block.doFinal(packet, numberAt + 4, 16);
        packet[0] ^= (byte) (mask[0] & 0x0f);
        packet[numberAt] ^= mask[1];
        return packet;
    }

    private InitialPackets.@Nullable Opened open(byte[] datagram, long largestNumber) throws GeneralSecurityException {
        LongHeader header = LongHeader.read(Unpooled.wrappedBuffer(datagram));
        return header == null || !header.isInitial() ? null : packets.open(header, largestNumber, header, datagram);
    }

    @ParameterizedTest
    @CsvSource({"0, -1", "200, -1", "5, 9", "256, 255", "255, 256", "1000, 900"})
    void aPacketOpensWithItsWholeNumberAndWithoutWhatFollowsIt(int number, long largestNumber) throws Exception {
        InitialPackets.Opened opened =
                Objects.requireNonNull(open(Arrays.copyOf(initial(number), 1200), largestNumber));

        assertThat(opened.number()).isEqualTo(number);
        assertThat(opened.frames()).isEqualTo(FRAMES);
    }

    @HegelTest
    void aDamagedOrTruncatedPacketIsIgnored(TestCase tc) throws Exception {
        byte[] packet = initial(0);
        int at = tc.draw(integers(0, packet.length - 1));
        assertThat(open(Arrays.copyOf(packet, at), -1)).isNull();

        packet[at] ^= tc.draw(integers(1, 255)).byteValue();

        assertThat(open(packet, -1)).isNull();
        assertThat(open(Arrays.copyOf(packet, 1200), -1)).isNull();
    }

    @Test
    void versionNegotiationSwapsTheIdsAndOffersVersion1() {
        byte[] packet = HEX.parseHex("c01a2a3a4a08" + DESTINATION + "03" + SOURCE);

        byte[] reply = InitialPackets.versionNegotiation(
                Objects.requireNonNull(LongHeader.read(Unpooled.wrappedBuffer(packet))));

        assertThat(HEX.formatHex(reply)).isEqualTo("c00000000003" + SOURCE + "08" + DESTINATION + "00000001");
    }
}
