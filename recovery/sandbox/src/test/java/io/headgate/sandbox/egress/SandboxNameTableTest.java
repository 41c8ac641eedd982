package io.headgate.sandbox.egress;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SandboxNameTableTest {
    private static final InetAddress SHOP = InetAddress.ofLiteral("10.1.0.1");

    /** So a call tells by its address which name was meant. */
    @HegelTest
    void everyNameThatNobodyHasIsGivenAnAddressOfItsOwn(TestCase tc) {
        var names = new SandboxNameTable(Map.of("shop.example", List.of(SHOP)));
        List<String> asked = tc.draw(
                lists(sampledFrom("a.example", "b.example", "c.example", "a")).maxSize(20), "asked");
        Map<String, InetAddress> given = new HashMap<>();
        for (String name : asked) {
            SandboxNameTable.Found found = names.find(name);
            assertThat(found.known()).isFalse();
            assertThat(given.merge(name, found.addresses().getFirst(), (before, now) -> before))
                    .isEqualTo(found.addresses().getFirst());
            assertThat(names.nameOf(found.addresses().getFirst())).isEqualTo(name);
        }
        assertThat(new HashSet<>(given.values())).hasSameSizeAs(given.values());
    }

    @Test
    void aStarStandsForAllBelowAndTheNearestCounts() {
        var names = new SandboxNameTable(Map.of(
                "*.Example", List.of(SHOP),
                "*.b.example", List.of(InetAddress.ofLiteral("10.1.0.2")),
                "own.b.example", List.of()));
        assertThat(names.find("a.a.example").addresses()).containsExactly(SHOP);
        assertThat(names.find("a.b.example").addresses()).containsExactly(InetAddress.ofLiteral("10.1.0.2"));
        assertThat(names.find("own.b.example")).isEqualTo(new SandboxNameTable.Found(List.of(), /* known= */ true));
        assertThat(names.find("example").known()).isFalse();
    }

    @HegelTest
    void whateverComesInsteadOfAQuestionIsNoneOrAnswered(TestCase tc) {
        byte[] message = tc.draw(binary().maxSize(60), "message");
        StubDnsQuery question = StubDnsQuery.read(message, message.length);
        if (question != null) {
            assertThat(question.answer(List.of(SHOP))).hasSizeGreaterThanOrEqualTo(17);
        }
    }
}
