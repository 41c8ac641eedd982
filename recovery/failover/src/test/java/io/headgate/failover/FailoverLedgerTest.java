package io.headgate.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.failover.FailoverLedger.AgentStatus;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.LeaseHold;
import io.headgate.store.MemberStore;
import io.headgate.writer.WriterRecord;
import io.headgate.writer.WriterRepository;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FailoverLedgerTest {
    private static final Bytes WRITER = Bytes.of("/headgate/datastore/orders/writer");

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(60));
    private final FailoverLedger ledger = new FailoverLedger(store, "orders");

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    private @Nullable WriterRecord followed() {
        return new WriterRepository(store).all().get("orders");
    }

    @Test
    void agentsSeeAPromotionAtOnceAndNodesOnlyWhenItHasEnded() {
        ledger.beginPromotion("west", 2, new ReplicationPosition("1 0/30"));
        assertThat(store.get(WRITER).orElseThrow().value().text()).isEqualTo("2 west 1 0/30");
        assertThat(followed()).isEqualTo(new WriterRecord(0, 2, null));

        ledger.beginPromotion("west", 4, /* since= */ null);
        ledger.decide(writer -> writer.fenced("east", 6));
        ledger.endPromotion("east");
        assertThat(followed()).isEqualTo(new WriterRecord(0, 6, null));

        ledger.endPromotion("west");
        assertThat(followed()).isEqualTo(new WriterRecord(0, 6, "west"));
        assertThat(ledger.known().writer().since()).isEqualTo(new ReplicationPosition("1 0/30"));
    }

    @Test
    void aRepeatedPromotionDoesNotInterruptTraffic() {
        ledger.beginPromotion("west", 2, /* since= */ null);
        ledger.endPromotion("west");

        ledger.beginPromotion("west", 4, /* since= */ null);

        assertThat(followed()).isEqualTo(new WriterRecord(0, 4, "west"));
    }

    @Test
    void aPromotionThatEndsAfterItsRollbackChangesNothing() {
        ledger.beginPromotion("west", 2, /* since= */ null);
        ledger.decide(writer -> writer.fenced("west", 4));

        ledger.endPromotion("west");

        assertThat(followed()).isEqualTo(new WriterRecord(0, 4, null));
    }

    @Test
    void anOperatorOrAnOlderRunnerEndsAnAbandonedPromotion() {
        ledger.beginPromotion("west", 2, /* since= */ null);
        store.put(WRITER, Bytes.of("4 west -"));
        assertThat(followed()).isEqualTo(new WriterRecord(0, 4, "west"));

        ledger.beginPromotion("east", 6, /* since= */ null);
        new WriterRepository(store).set("orders", "east", Instant.EPOCH);
        assertThat(followed()).isEqualTo(new WriterRecord(1, 6, "east"));
    }

    @Test
    void onlyAnAgentThatKeepsALeaseCanBeMissed() {
        assertThat(ledger.agent("west")).isEqualTo(AgentStatus.NEVER_STARTED);
        try (LeaseHold _ = ledger.registerAgent("west", Duration.ofMinutes(1))) {
            assertThat(ledger.agent("west")).isEqualTo(AgentStatus.RUNNING);
        }
        assertThat(ledger.agent("west")).isEqualTo(AgentStatus.STOPPED);
        assertThat(ledger.guarded()).containsExactly("west");

        store.put(Bytes.of("/headgate/datastore/orders/guarded/west"), Bytes.of("since"));
        assertThat(ledger.agent("west")).isEqualTo(AgentStatus.UNKNOWN);
    }
}
