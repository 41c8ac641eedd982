package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.consensus.Payload;
import io.headgate.consensus.SnapshotPart;
import io.headgate.events.EventCommand;
import io.headgate.events.codec.EventStoreCodec;
import io.headgate.replica.protocol.BatchCodec;
import io.headgate.replica.protocol.BatchId;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.CommandBatch;
import io.headgate.replica.protocol.CommandBatch.Content;
import io.headgate.replica.protocol.GenerationReport;
import io.headgate.replica.protocol.PeerCodec;
import io.headgate.replica.protocol.PeerMessage;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.auth.AuthChange;
import io.headgate.store.auth.AuthPrincipal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that, until a cluster has raised its format, current members write and send the same bytes as the first
 * release. {@code format-0.txt} holds that release's output.
 */
final class FormatSamplesTest {
    /** Contents that came after format 0: one of each. */
    private static final List<Content> LATER_CONTENTS = List.of(
            new Content.ForFormat(1),
            new Content.ForEvents(/* wallMillis= */ 1, Bytes.of("command")),
            new Content.ForEvents(
                    /* wallMillis= */ 1, Bytes.wrap(EventStoreCodec.encodeCommand(new EventCommand.TrackClock()))),
            new Content.ForStore(new Command.ChangeAuth(new AuthChange.AddRole("role"))),
            new Content.ForStore(
                    new Command.OnBehalfOf(new AuthPrincipal.CertificateHolder("user"), new Command.Compact(1))));

    /** Likewise of messages. */
    static final List<PeerMessage> LATER_MESSAGES = List.of(
            new PeerMessage.LockRequest(1, new LockCall.End(2, 3)),
            new PeerMessage.LockResponse(1, new LockReply.Blocked(2, 3)),
            new PeerMessage.PagesFull(),
            new PeerMessage.FetchState(0, 0),
            new PeerMessage.FetchedState(
                    new SnapshotPart(1, FormatSamples.MEMBERS, 0, Payload.EMPTY, /* isLast= */ false)));

    private static Map<String, String> recorded() {
        try (InputStream found = Objects.requireNonNull(FormatSamplesTest.class.getResourceAsStream("format-0.txt"))) {
            return new String(found.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" ", 2))
                    .collect(Collectors.toMap(line -> line[0], line -> line[1]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void whatIsWrittenInFormatZeroIsWhatTheFirstReleaseWrote() {
        Map<String, String> today = FormatSamples.bytes().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, sample -> HexFormat.of().formatHex(sample.getValue())));

        assertThat(today).isEqualTo(recorded());
    }

    /** To the first release it is one more member that is heard, and that nobody looks for. */
    @Test
    void whichFormatAMemberKnowsIsSaidInWordsOfFormatZero() {
        ByteBuf frame = Unpooled.buffer();
        PeerCodec.encode(new PeerMessage.Reachability(Set.of(1L, 3L), Set.of(3L), /* newestFormat= */ 1), frame);
        byte[] bytes = new byte[frame.readableBytes()];
        frame.getBytes(frame.readerIndex(), bytes);

        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(recorded().get("knows-1"));
        frame.skipBytes(Integer.BYTES);
        assertThat(PeerCodec.decode(frame)).isEqualTo(new PeerMessage.Reachability(Set.of(1L, 3L), Set.of(3L), 1));
    }

    /** Earlier releases decode the same bytes as a report with further members, which they never look up. */
    @Test
    void generationsAreEncodedAsMemberIds() {
        var report = new PeerMessage.Reachability(Set.of(1L), Set.of(), 0, new GenerationReport(5, 6, true, true), 7);
        Set<Long> ids = Set.of(1L, (1L << 56) + 5, (2L << 56) + 6, (3L << 56) + 1, (4L << 56) + 1, (5L << 56) + 7);
        ByteBuf frame = Unpooled.buffer();
        ByteBuf earlier = Unpooled.buffer();

        PeerCodec.encode(report, frame);
        PeerCodec.encode(new PeerMessage.Reachability(ids, Set.of()), earlier);

        assertThat(frame).isEqualTo(earlier);
        assertThat(PeerCodec.decode(frame.skipBytes(Integer.BYTES))).isEqualTo(report);
    }

    /** Who adds a kind adds it here, and so sees what {@link ClusterFormats} says of it. */
    @Test
    void everyKindHasASampleOfTheFormatThatItCameWith() {
        assertKinds(Content.class, FormatSamples.CONTENTS, LATER_CONTENTS, ClusterFormats::since);
        assertKinds(PeerMessage.class, FormatSamples.MESSAGES, LATER_MESSAGES, ClusterFormats::since);
    }

    @Test
    void aClusterRisesOnlyForWhatItCanUse() {
        int useful = Stream.concat(
                        LATER_CONTENTS.stream()
                                .filter(content -> !(content instanceof Content.ForFormat))
                                .map(ClusterFormats::since),
                        LATER_MESSAGES.stream().map(ClusterFormats::since))
                .max(Integer::compare)
                .orElse(0);

        assertThat(ClusterFormats.TARGET).isEqualTo(useful);
    }

    private static <K> void assertKinds(Class<K> family, List<K> first, List<K> later, Function<K, Integer> since) {
        assertThat(first).allMatch(kind -> since.apply(kind) == 0);
        assertThat(later).allMatch(kind -> since.apply(kind) > 0 && since.apply(kind) <= ClusterFormats.NEWEST);
        assertThat(Stream.concat(first.stream(), later.stream())
                        .map(FormatSamples::kind)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(FormatSamples.kinds(family));
    }

    @Test
    void everyContentComesBackAsItWasWritten() {
        List<Content> contents = Stream.concat(FormatSamples.CONTENTS.stream(), LATER_CONTENTS.stream())
                .toList();
        BatchId name = new BatchId(1, 2, 3);

        byte[] bytes = BatchCodec.join(name, /* timeMillis= */ 4, BatchCodec.encodeContents(contents));

        assertThat(BatchCodec.decode(ByteBuffer.wrap(bytes), _ -> null)).isEqualTo(new CommandBatch(name, 4, contents));
    }
}
