package io.headgate.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.gossip.Message.Finding;
import io.headgate.gossip.Message.Kind;
import io.headgate.gossip.Message.MemberState;
import io.headgate.gossip.Message.News;
import io.headgate.gossip.Message.Status;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that nodes of different versions can exchange messages during a rolling upgrade. */
class GossipCodecTest {
    private static final long STARTED = 1_766_000_000_000L;

    /** As a node of version 0.1.0 has sent it. */
    private static final String VERSION_1 = """
            01 01 0006 656467652d31 0000000000000007 0006 656467652d33
            03
            0006 656467652d31 0000019b2dcd7c00 00
            0006 656467652d32 0000000000000003 01
            0006 656467652d33 0000000000000004 02
            02
            0006 656467652d31 0000019b2dcd7c00 0000000000000002
            0006 656467652d32 0000000000000000 0000000000000000
            01
            0006 656467652d31 0000019b2dcd7c00 0000000000000000 02
            0000000000000001 0012 6170692f31302e302e312e31303a39303030 01
            0000000000000002 001b 6170692f656173742f5b323030313a6462383a3a315d3a39303030 00
            """;

    @Test
    void theFirstVersionIsReadAndWritten() throws IOException {
        var message = new Message(
                Kind.ACK,
                "edge-1",
                7,
                "edge-3",
                List.of(
                        new MemberState("edge-1", STARTED, Status.ALIVE),
                        new MemberState("edge-2", 3, Status.SUSPECT),
                        new MemberState("edge-3", 4, Status.DEAD)),
                Map.of("edge-1", new ObservationVersion(STARTED, 2), "edge-2", ObservationVersion.NOTHING),
                List.of(new News(
                        "edge-1",
                        STARTED,
                        0,
                        List.of(
                                new Finding(1, "api/10.0.1.10:9000", true),
                                new Finding(2, "api/east/[2001:db8::1]:9000", false)))));
        assertThat(GossipCodec.decode(recorded())).isEqualTo(message);
        assertThat(GossipCodec.encode(message)).isEqualTo(recorded());
    }

    private static byte[] recorded() {
        return HexFormat.of().parseHex(VERSION_1.replaceAll("\\s", ""));
    }

    @Test
    void whatANewerReleaseAddsIsPassedOver() throws IOException {
        Message known = GossipCodec.decode(recorded());
        byte[] newer = Arrays.copyOf(recorded(), recorded().length + 3);
        newer[1] = 9; // a kind
        int statusOfTheThird = HexFormat.of().formatHex(newer).indexOf("000000000000000402") / 2 + 8;
        newer[statusOfTheThird] = 9;

        Message heard = GossipCodec.decode(newer);

        assertThat(heard.kind()).isEqualTo(Kind.NEWS);
        assertThat(heard.from()).isEqualTo("edge-1");
        assertThat(heard.members()).isEqualTo(known.members().subList(0, 2));
        assertThat(heard.known()).isEqualTo(known.known());
        assertThat(heard.news()).isEqualTo(known.news());
    }

    @Test
    void aMessageThatWasCutIsNone() {
        for (int length = 0; length < recorded().length; length++) {
            byte[] cut = Arrays.copyOf(recorded(), length);
            assertThatThrownBy(() -> GossipCodec.decode(cut)).isInstanceOf(IOException.class);
        }
    }
}
