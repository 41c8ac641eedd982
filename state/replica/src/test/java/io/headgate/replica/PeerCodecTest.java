package io.headgate.replica;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.longs;
import static io.headgate.property.Generators.sets;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.MalformedDataException;
import io.headgate.replica.protocol.PeerCodec;
import io.headgate.replica.protocol.PeerHandshake;
import io.headgate.replica.protocol.PeerMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the encoding and decoding of messages between members. */
final class PeerCodecTest {
    private static final List<PeerMessage> SAMPLES = Stream.concat(
                    FormatSamples.MESSAGES.stream(), FormatSamplesTest.LATER_MESSAGES.stream())
            .toList();

    @Test
    void everyMessageComesBackAsItWasSent() {
        for (PeerMessage message : SAMPLES) {
            assertThat(PeerCodec.decode(encoded(message))).isEqualTo(message);
        }
    }

    @Test
    void aMessageThatWasCutOrGrewIsNone() {
        for (PeerMessage message : SAMPLES) {
            ByteBuf whole = encoded(message);
            for (int length = 0; length < whole.readableBytes(); length++) {
                ByteBuf cut = whole.slice(whole.readerIndex(), length);
                assertThatThrownBy(() -> PeerCodec.decode(cut))
                        .as("%s cut to %d", message, length)
                        .isInstanceOf(MalformedDataException.class);
            }
            ByteBuf grown = Unpooled.wrappedBuffer(whole.slice(), Unpooled.wrappedBuffer(new byte[1]));
            assertThatThrownBy(() -> PeerCodec.decode(grown)).isInstanceOf(MalformedDataException.class);
        }
    }

    @HegelTest(testCases = 500)
    void aStrangersBytesAreAMessageOrMalformed(TestCase tc) {
        ByteBuf bytes = encoded(SAMPLES.get(tc.draw(integers(0, SAMPLES.size() - 1))));
        for (int index : tc.draw(sets(integers(0, bytes.readableBytes() - 1)).maxSize(3))) {
            bytes.setByte(bytes.readerIndex() + index, tc.draw(integers(0, 255)));
        }
        ByteBuf frame = Unpooled.wrappedBuffer(bytes, Unpooled.wrappedBuffer(tc.draw(binary().maxSize(4))));
        try {
            PeerMessage decoded = PeerCodec.decode(frame.duplicate());
            assertThat(PeerCodec.decode(encoded(decoded))).isEqualTo(decoded);
        } catch (MalformedDataException _) {
            // Said so.
        }
    }

    @HegelTest
    void aGreetingIsHeardByWhoIsMeantAndKnowsTheDisk(TestCase tc) {
        PeerHandshake own = new PeerHandshake(7, 2, 20, 0);
        PeerHandshake other = new PeerHandshake(
                tc.draw(longs(6, 7)), tc.draw(longs(0, 3)), tc.draw(longs(9, 10)), tc.draw(longs(1, 2)));
        long knownDisk = tc.draw(longs(0, 1)) * 10;
        ByteBuf frame = Unpooled.buffer();
        PeerCodec.encode(other, frame);
        frame.skipBytes(Integer.BYTES);
        PeerHandshake heard = PeerCodec.decodeHandshake(frame);
        assertThat(heard).isEqualTo(other);
        boolean isWelcome = other.cluster() == 7
                && other.to() == 2
                && other.from() != 0
                && other.from() != 2
                && (knownDisk == 0 || other.disk() == knownDisk);
        assertThat(own.rejectionOf(heard, knownDisk).isEmpty()).isEqualTo(isWelcome);
    }

    /** A later format may have more to say in a greeting; from whom it is, and to whom, stands where it always did. */
    @Test
    void aGreetingMayBeLongerInAFormatThatIsNotKnownYet() {
        int later = ClusterFormats.NEWEST + 1;
        for (int format : List.of(0, ClusterFormats.NEWEST, later)) {
            PeerHandshake greeting = new PeerHandshake(7, 2, 20, 3, format);
            ByteBuf frame = Unpooled.buffer();
            PeerCodec.encode(greeting, frame);
            frame.skipBytes(Integer.BYTES);
            ByteBuf longer = frame.copy().writeByte(1);

            assertThat(PeerCodec.decodeHandshake(frame)).isEqualTo(greeting);
            if (format == later) {
                assertThat(PeerCodec.decodeHandshake(longer)).isEqualTo(greeting);
            } else {
                assertThatThrownBy(() -> PeerCodec.decodeHandshake(longer)).isInstanceOf(MalformedDataException.class);
            }
        }
    }

    private static ByteBuf encoded(PeerMessage message) {
        ByteBuf frame = Unpooled.buffer();
        PeerCodec.encode(message, frame);
        assertThat(frame.readInt()).isEqualTo(frame.readableBytes());
        return frame;
    }
}
