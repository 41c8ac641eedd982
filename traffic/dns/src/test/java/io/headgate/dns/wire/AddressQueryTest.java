package io.headgate.dns.wire;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.dns.wire.AddressQuery.Answer;
import io.headgate.dns.wire.AddressQuery.Family;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;

/** Uses dnsjava as the reference: it decodes our queries and encodes the responses. */
class AddressQueryTest {
    private static final AddressQuery QUESTION = new AddressQuery((short) 4711, "api.example.com", Family.IPV4);

    private static byte[] answer(List<Integer> aliases, List<Integer> hosts, int ttl) throws IOException {
        Message asked = new Message(QUESTION.octets());
        Message answer = new Message(asked.getHeader().getID());
        answer.getHeader().setFlag(Flags.QR);
        answer.addRecord(asked.getQuestion(), Section.QUESTION);
        Name name = asked.getQuestion().getName();
        for (int alias : aliases) {
            Name next = Name.fromString("a" + alias + ".example.com.");
            answer.addRecord(new CNAMERecord(name, DClass.IN, ttl + 1L, next), Section.ANSWER);
            name = next;
        }
        for (int host : hosts) {
            answer.addRecord(
                    new ARecord(name, DClass.IN, ttl, InetAddress.ofLiteral("192.0.2." + host)), Section.ANSWER);
        }
        return answer.toWire();
    }

    @HegelTest(testCases = 300)
    void addressesAreReadBehindAnyAliases(TestCase tc) throws IOException {
        List<Integer> hosts = tc.draw(lists(integers(0, 255)).minSize(1).maxSize(9), "hosts");
        int ttl = tc.draw(integers(0, 100_000), "time to live");
        byte[] message = answer(tc.draw(lists(integers(0, 3)).maxSize(3), "aliases"), hosts, ttl);
        List<InetAddress> expected = new ArrayList<>();
        hosts.forEach(host -> expected.add(InetAddress.ofLiteral("192.0.2." + host)));
        assertThat(QUESTION.isAnsweredBy(message, message.length)).isTrue();
        assertThat(QUESTION.read(message, message.length)).isEqualTo(new Answer.Addresses(expected, ttl));
    }

    /** Whatever a server sends is an answer or none; nothing else happens. */
    @HegelTest(testCases = 2_000)
    void brokenAnswersAreRefusedInWords(TestCase tc) throws IOException {
        byte[] message = answer(List.of(1), List.of(1, 2, 3), 60);
        for (int octet : tc.draw(
                lists(integers(QUESTION.octets().length, message.length - 1)).maxSize(4), "where")) {
            message[octet] = (byte) (int) tc.draw(integers(0, 255), "what");
        }
        int length = tc.draw(integers(QUESTION.octets().length, message.length), "length");
        message[7] = (byte) (int) tc.draw(integers(0, 255), "records");
        try {
            assertThat(QUESTION.read(Arrays.copyOf(message, length), length)).isInstanceOf(Answer.Addresses.class);
        } catch (IOException refused) {
            assertThat(refused).hasMessageContaining("the DNS response is truncated after " + length + " octets");
        }
    }

    @HegelTest(testCases = 500)
    void onlyTheAnswerToThisVeryQuestionIsTaken(TestCase tc) throws IOException {
        byte[] message = answer(List.of(), List.of(1), 60);
        int where = tc.draw(integers(0, QUESTION.octets().length - 1), "where");
        // The flags, and the counts, are not what tells a forger from the server.
        if (where < 2 || where >= 12) {
            message[where] ^= (byte) 0x80;
            assertThat(QUESTION.isAnsweredBy(message, message.length)).isFalse();
            assertThatThrownBy(() -> QUESTION.read(message, message.length)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void theClientSubnetIsTheClientsSlash24() throws IOException {
        var query = new Message(QUESTION.octets((IpAddress.V4) IpAddress.parse("198.51.100.7")));
        assertThat(query.getOPT().getOptions())
                .containsExactly(new ClientSubnetOption(24, InetAddress.ofLiteral("198.51.100.0")));
    }

    @Test
    void onlyPlainDomainNamesAreValid() {
        assertThat(List.of("a", "_b.example", "c".repeat(63))).allMatch(AddressQuery::isValidName);
        assertThat(List.of("", ".", "a.", "a..b", "a b", "a\\.b", "c".repeat(64), "d.".repeat(127) + "d"))
                .noneMatch(AddressQuery::isValidName);
    }
}
