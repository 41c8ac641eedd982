package io.headgate.events.machine;

import static io.headgate.events.EventLimits.MAX_SENDERS;
import static io.headgate.events.machine.EventFixtures.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.events.EventCommand;
import io.headgate.events.EventStoreRejection.Reason;
import io.headgate.events.SenderEntry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SenderTableTest {
    private final AtomicLong nowMillis = new AtomicLong(1_000);
    private final MemoryEventStore store = new MemoryEventStore(nowMillis::get);

    private long join(int node) {
        return store.apply(new EventCommand.Join("node-" + node, /* token= */ node));
    }

    private List<SenderEntry> renew(long sender, long sequence) {
        return store.apply(new EventCommand.Sync(sender, sequence, List.of(), List.of(), List.of()))
                .senders();
    }

    @Test
    void aFullTableRejectsANewSenderUntilOthersHaveBeenSilentForTenMinutes() {
        long renewing = join(0);
        for (int node = 1; node < MAX_SENDERS; node++) {
            join(node);
        }
        nowMillis.addAndGet(Duration.ofMinutes(10).toMillis() - 1);
        assertRejected(Reason.INVALID, MAX_SENDERS + " senders, which is its limit", () -> join(MAX_SENDERS));
        assertThat(join(0)).as("a repeated join").isEqualTo(renewing);
        assertThat(renew(renewing, 1)).hasSize(MAX_SENDERS);

        nowMillis.incrementAndGet();
        long added = join(MAX_SENDERS);

        assertThat(renew(renewing, 2)).map(SenderEntry::id).containsExactly(renewing, added);
    }

    @Test
    void aBriefSyncListsAllSendersOnlyAfterTheyHaveChanged() {
        long self = join(0);
        long watched = join(1);
        long leaving = join(2);
        long newest = join(3);
        var sync = new EventCommand.Sync(self, 1, List.of(), List.of(), List.of());
        var brief = new EventCommand.BriefSync(sync, 4, newest, List.of(watched, -1L));
        assertThat(store.apply(brief).senders()).map(SenderEntry::id).containsExactly(watched);

        store.apply(new EventCommand.Leave(leaving));
        assertThat(store.apply(brief).senders()).map(SenderEntry::id).containsExactly(self, watched, newest);

        long added = join(4);
        assertThat(store.apply(brief).senders()).map(SenderEntry::id).containsExactly(self, watched, newest, added);
    }
}
