package io.headgate.store;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.just;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.oneOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KeyspaceBuilderTest {
    private static final Bytes KEY = Bytes.of("key");

    @HegelTest(testCases = 1_000)
    void aStoreThatIsMadeOfAnothersChangesGoesOnLikeIt(TestCase tc) {
        var original = new Keyspace();
        List<KeyValue> changes = new ArrayList<>();
        for (Command command : tc.draw(CommandGenerators.logs(25), "commands")) {
            long before = original.revision();
            // Others can leave a revision without a change, which etcd's stores do not have.
            if (command instanceof Command.Execute
                    || command instanceof Command.GrantLease
                    || command instanceof Command.RevokeLease) {
                original.apply(original.slot() + 1, 0, command);
            }
            if (original.revision() > before) {
                changes.addAll(States.changesAt(original, original.revision()));
            }
        }
        long compacted = tc.draw(oneOf(just(-1), integers(0, (int) original.revision())), "compacted");
        if (compacted >= 0) {
            original.apply(original.slot() + 1, 0, new Command.Compact(compacted));
            original.tidy(Integer.MAX_VALUE);
        }
        // A compaction in progress has removed superseded versions up to a revision below the compaction revision.
        long swept = tc.draw(integers(0, (int) Math.max(0, compacted - 1)), "swept");

        var leases = new TreeMap<Long, Long>();
        original.leaseIds()
                .forEach(id -> leases.put(id, original.lease(id).orElseThrow().ttlSeconds()));
        var builder = new KeyspaceBuilder(new Keyspace(), original.revision(), compacted, leases);
        for (KeyValue change : changes) {
            if (change.modRevision() <= swept && !isLeft(change, original)) {
                continue;
            }
            if (change.version() == 0) {
                builder.delete(change.key(), change.modRevision());
            } else {
                builder.put(change);
            }
        }
        Keyspace built = builder.build();

        assertThat(built.hash(0)).isEqualTo(original.hash(0));
        assertThat(built.storeBytes()).isEqualTo(original.storeBytes());
        assertThat(built.liveBytes()).isEqualTo(original.liveBytes());
        var request = new WatchRequest(KeyRange.ALL, Math.max(1, compacted), true, true, true);
        assertThat(built.watch(request, () -> {}).poll(1_000, 1_000_000))
                .isEqualTo(original.watch(request, () -> {}).poll(1_000, 1_000_000));
        for (Operation operation : tc.draw(lists(CommandGenerators.operations()).maxSize(10), "more")) {
            var command = new Command.Execute(operation);
            assertThat(built.apply(original.slot() + 1, 0, command))
                    .isEqualTo(original.apply(original.slot() + 1, 0, command));
        }
        original.leaseIds()
                .forEach(id -> assertThat(built.lease(id).orElseThrow().keys())
                        .isEqualTo(original.lease(id).orElseThrow().keys()));
    }

    /** Whether a compaction has kept it. */
    private static boolean isLeft(KeyValue change, Keyspace store) {
        return store.first(KeyRange.of(change.key()), store.compactedRevision(), 0)
                .contains(change);
    }

    @Test
    void aRevisionThatIsLeftOutIsRefused() {
        var builder = new KeyspaceBuilder(new Keyspace(), 5, -1, new TreeMap<>());
        builder.put(new KeyValue(KEY, KEY, 2, 2, 1, 0));
        assertThatThrownBy(() -> builder.put(new KeyValue(KEY, KEY, 2, 4, 2, 0)))
                .isInstanceOf(CodecException.class)
                .hasMessageContaining("changes of revision 4 (expected: of 3");
        assertThatThrownBy(builder::build).isInstanceOf(CodecException.class).hasMessageContaining("expected: 5");
    }
}
