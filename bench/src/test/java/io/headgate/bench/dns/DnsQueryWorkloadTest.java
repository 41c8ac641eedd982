package io.headgate.bench.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.bench.load.DatagramWorkload;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class DnsQueryWorkloadTest {
    private static final int FLAGS_AT = 2;
    private static final int LAST_DIGIT_AT = 12 + 8;

    @Test
    void anAnswerWithTheNamesAddressIsRight() {
        var questions = new DnsQueryWorkload(new DnsDataset.Names(1_000), /* subnet= */ false);
        assertThat(questions.isRight(7, answer(questions, 7, "10.0.0.7"))).isTrue();
        assertThat(questions.isRight(259, answer(questions, 259, "10.0.1.3"))).isTrue();
        assertThat(questions.isRight(7, answer(questions, 7, "10.0.0.8"))).isFalse();
        assertThat(questions.isRight(8, answer(questions, 7, "10.0.0.8"))).isFalse();
    }

    @Test
    void errorsTruncationAndMissingAuthorityAreNotRight() {
        var questions = new DnsQueryWorkload(new DnsDataset.Names(10), /* subnet= */ false);
        for (int flags : new int[] {0x8403, 0x8600, 0x8000, 0x0400}) {
            var answer = answer(questions, 7, "10.0.0.7").putShort(FLAGS_AT, (short) flags);
            assertThat(questions.isRight(7, answer)).as("flags %x", flags).isFalse();
        }
        var otherName = answer(questions, 7, "10.0.0.7").put(LAST_DIGIT_AT, (byte) '8');
        assertThat(questions.isRight(7, otherName)).isFalse();
    }

    @Test
    void anythingShorterThanAnAnswerIsNotRight() {
        var questions = new DnsQueryWorkload(new DnsDataset.Nearest(10), /* subnet= */ true);
        var whole = answer(questions, 7, DnsDataset.Nearest.isEast(7) ? DnsDataset.EAST : DnsDataset.WEST);
        assertThat(questions.isRight(7, whole.duplicate())).isTrue();
        for (int length = 0; length < whole.limit(); length++) {
            assertThat(questions.isRight(7, whole.duplicate().limit(length)))
                    .as("%d octets", length)
                    .isFalse();
        }
    }

    @Test
    void aClientOfTheWestHasToBeSentThere() {
        var questions = new DnsQueryWorkload(new DnsDataset.Nearest(10), /* subnet= */ true);
        for (int network = 0; network < questions.count(); network++) {
            boolean east = DnsDataset.Nearest.isEast(network);
            assertThat(questions.isRight(network, answer(questions, network, DnsDataset.EAST)))
                    .isEqualTo(east);
            assertThat(questions.isRight(network, answer(questions, network, DnsDataset.WEST)))
                    .isEqualTo(!east);
        }
    }

    @Test
    void weightsThatAreNotFollowedAreAProblem() {
        var followed = new DnsQueryWorkload(new DnsDataset.Weighted(), /* subnet= */ false);
        var ignored = new DnsQueryWorkload(new DnsDataset.Weighted(), /* subnet= */ false);
        for (int turn = 0; turn < 4_000; turn++) {
            followed.isRight(0, answer(followed, 0, turn % 4 == 0 ? DnsDataset.WEST : DnsDataset.EAST));
            ignored.isRight(0, answer(ignored, 0, turn % 2 == 0 ? DnsDataset.WEST : DnsDataset.EAST));
        }
        assertThat(followed.problems()).isEmpty();
        assertThat(ignored.problems())
                .containsExactly("0.5000 of the answers are the east (expected: 0.7500 by weight)");
    }

    /** The query's octets as an authoritative answer, with one address between question and OPT record. */
    private static ByteBuffer answer(DnsQueryWorkload questions, int number, String address) {
        var query = ByteBuffer.allocate(DatagramWorkload.LONGEST_BYTES);
        questions.write(number, /* id= */ 99, query);
        query.flip();
        int end = 12;
        while (query.get(end) != 0) {
            end += 1 + query.get(end);
        }
        end += 5;
        var answer = ByteBuffer.allocate(DatagramWorkload.LONGEST_BYTES);
        answer.put(query.slice(0, end)).putShort(FLAGS_AT, (short) 0x8400).putShort(6, (short) 1);
        answer.putShort((short) 0xC00C).putShort((short) 1).putShort((short) 1).putInt(60);
        answer.putShort((short) 4);
        for (var part : address.split("\\.", -1)) {
            answer.put((byte) Integer.parseInt(part));
        }
        return answer.put(query.slice(end, query.limit() - end)).flip();
    }
}
