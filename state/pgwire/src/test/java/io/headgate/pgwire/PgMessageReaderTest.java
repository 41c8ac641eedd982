package io.headgate.pgwire;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.pgwire.PgClientMessage.Malformed;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.error.SqlState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PgMessageReaderTest {
    private static final List<PgClientMessage> BEGUN =
            List.of(new PgClientMessage.StartUp(3, 0, Map.of("user", "ada")));

    @HegelTest
    void whateverThePiecesTheMessagesAreTheSame(TestCase tc) throws IOException {
        List<PgClientMessage> said = FrontendMessages.draw(tc);
        assertThat(inPieces(FrontendMessages.bytes(said), tc)).isEqualTo(said);
    }

    @HegelTest
    void garbageIsRefusedAlikeInWhateverPieces(TestCase tc) throws IOException {
        byte[] begun = FrontendMessages.bytes(tc.draw(integers(0, 1), "begun") == 1 ? BEGUN : List.of());
        byte[] garbage = tc.draw(binary().maxSize(60), "garbage");
        byte[] all = Arrays.copyOf(begun, begun.length + garbage.length);
        System.arraycopy(garbage, 0, all, begun.length, garbage.length);
        assertThat(inPieces(all, tc)).isEqualTo(read(List.of(all)));
    }

    /** A message changed in one byte is another one, or is refused: nothing else comes out of it. */
    @HegelTest
    void aChangedByteBreaksNothing(TestCase tc) throws IOException {
        byte[] bytes = FrontendMessages.bytes(FrontendMessages.draw(tc));
        bytes[tc.draw(integers(0, bytes.length - 1), "at")] ^= (byte) (1 << tc.draw(integers(0, 7), "bit"));
        assertThat(inPieces(bytes, tc)).isEqualTo(read(List.of(bytes)));
    }

    @Test
    void aMessageThatIsTooLongIsSkippedAndTheNextOneRead() throws IOException {
        String literal = "x".repeat(PgMessageReader.MAX_MESSAGE_BYTES);
        byte[] bytes = FrontendMessages.bytes(
                List.of(BEGUN.getFirst(), new PgClientMessage.Query(literal), new PgClientMessage.Query("select 1")));
        List<Object> read = read(List.of(Arrays.copyOf(bytes, 1_000), Arrays.copyOfRange(bytes, 1_000, bytes.length)));
        assertThat(read).hasSize(3).last().isEqualTo(new PgClientMessage.Query("select 1"));
        assertThat(read.get(1))
                .isInstanceOfSatisfying(
                        Malformed.class,
                        garbled -> assertThat(garbled.state()).isEqualTo(SqlState.PROGRAM_LIMIT_EXCEEDED));
    }

    @Test
    void messagesBeforeAuthenticationMustBeShort() throws IOException {
        var reader = new PgMessageReader();
        byte[] bytes = FrontendMessages.bytes(List.of(
                BEGUN.getFirst(), new PgClientMessage.Password("x".repeat(PgMessageReader.MAX_UNAUTHENTICATED_BYTES))));
        reader.feed(bytes, 0, bytes.length);
        assertThat(reader.next()).isEqualTo(BEGUN.getFirst());
        assertThat(reader.next()).isInstanceOf(Malformed.class);
    }

    private static List<Object> inPieces(byte[] bytes, TestCase tc) {
        List<byte[]> pieces = new ArrayList<>();
        for (int from = 0; from < bytes.length; ) {
            int length = Math.min(bytes.length - from, tc.draw(integers(1, 40), "piece"));
            pieces.add(Arrays.copyOfRange(bytes, from, from + length));
            from += length;
        }
        return read(pieces);
    }

    /** The messages, and what was said of the rest if it was refused. */
    private static List<Object> read(List<byte[]> pieces) {
        var reader = new PgMessageReader();
        reader.trust();
        List<Object> read = new ArrayList<>();
        try {
            for (byte[] piece : pieces) {
                reader.feed(piece, 0, piece.length);
                PgClientMessage message = reader.next();
                while (message != null) {
                    read.add(message);
                    message = reader.next();
                }
            }
        } catch (PgProtocolViolation violation) {
            read.add(String.valueOf(violation.getMessage()));
        }
        return read;
    }
}
