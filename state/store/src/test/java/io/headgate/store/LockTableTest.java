package io.headgate.store;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.composite;
import static io.headgate.property.Generators.enums;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.store.LockCall.Policy.NO_WAIT;
import static io.headgate.store.LockCall.Policy.PROBE;
import static io.headgate.store.LockCall.Policy.WAIT;
import static io.headgate.store.LockCall.Policy.WAIT_WITH_PRIORITY;
import static io.headgate.store.LockCall.Policy.WAIT_YIELDING;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.Generator;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.store.LockCall.Policy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** An owner's id is also its process id here. */
final class LockTableTest {
    private static final int OWNERS = 5;
    private static final int CAPACITY = 64;
    private static final LockReply GRANTED = new LockReply.Granted(0);
    private static final LockReply BLOCKED = new LockReply.Blocked(0, 0);

    /** Of PostgreSQL's ACCESS SHARE, ROW EXCLUSIVE, SHARE, SHARE ROW EXCLUSIVE and ACCESS EXCLUSIVE. */
    private static final List<Integer> CONFLICTS = List.of(0b10000, 0b11100, 0b11010, 0b11110, 0b11111);

    private static final Generator<LockItem> ITEMS = composite(
            tc -> item(Bytes.of(tc.draw(sampledFrom("x", "y", "z"))), tc.draw(integers(0, 4)), tc.draw(booleans(0.8))));

    private LockTable<CompletableFuture<LockReply>> table = emptyTable();
    private long nowNanos;

    private static LockTable<CompletableFuture<LockReply>> emptyTable() {
        return new LockTable<>(
                LockTable.ENTRY_BYTES + CAPACITY * (LockTable.ENTRY_BYTES + 1L),
                (caller, reply) -> assertThat(caller.complete(reply)).isTrue());
    }

    private static LockItem item(Bytes resource, int mode, boolean isFair) {
        return new LockItem(resource, 1 << mode, CONFLICTS.get(mode), isFair);
    }

    private static LockItem shared(String resource) {
        return item(Bytes.of(resource), 0, /* isFair= */ true);
    }

    private static LockItem exclusive(String resource) {
        return item(Bytes.of(resource), 4, /* isFair= */ true);
    }

    private CompletableFuture<LockReply> call(LockCall call) {
        var reply = new CompletableFuture<LockReply>();
        table.call(call, reply, nowNanos);
        return reply;
    }

    private CompletableFuture<LockReply> poll(int owner, Policy policy, LockItem... items) {
        return call(new LockCall.Acquire(owner, 0, owner, List.of(items), policy, /* waitMillis= */ 100));
    }

    private LockReply acquire(int owner, long sequence, Policy policy, List<LockItem> items) {
        return send(new LockCall.Acquire(owner, sequence, owner, items, policy, /* waitMillis= */ 0));
    }

    private LockReply acquire(int owner, LockItem... items) {
        return acquire(owner, 0, WAIT, List.of(items));
    }

    private LockReply send(LockCall call) {
        return call(call).resultNow();
    }

    private List<LockEntry> entries(int limit) {
        return ((LockReply.Listing) send(new LockCall.Inspect(limit))).entries();
    }

    private static Function<Integer, Set<Integer>> blockers(List<LockEntry> entries) {
        return owner -> entries.stream()
                .filter(entry -> entry.processId() == owner)
                .flatMap(entry -> entry.blockers().stream())
                .collect(Collectors.toSet());
    }

    @HegelTest(testCases = 200)
    void repliesHoldersAndBlockersAreThoseOfTheModel(TestCase tc) {
        table = emptyTable();
        var model = new LockModel();
        for (int step = 0; step < 40; step++) {
            int owner = tc.draw(integers(1, OWNERS));
            LockItem item = tc.draw(ITEMS);
            if (tc.draw(booleans(0.25))) {
                int modes = tc.draw(sampledFrom(item.modes(), ~0));
                send(new LockCall.Release(owner, 0, List.of(new LockItem(item.resource(), modes, 0, false)), 0));
                model.release(owner, item.resource(), modes);
            } else {
                Policy policy = tc.draw(sampledFrom(WAIT, WAIT, NO_WAIT));
                LockReply reply = acquire(owner, 0, policy, List.of(item));
                Class<?> expected = model.acquire(owner, item, policy == WAIT);
                if (LockModel.isInCycle(owner, model::blockersOf)) {
                    assertThat(reply).isNotInstanceOf(LockReply.Deadlock.class);
                    return;
                }
                assertThat(reply).isInstanceOf(expected);
            }
            assertMatches(model);
        }
    }

    private void assertMatches(LockModel model) {
        List<LockEntry> entries = entries(CAPACITY);
        Map<LockModel.Holder, Integer> held = new HashMap<>();
        for (LockEntry entry : entries) {
            if (entry.heldModes() != 0) {
                held.put(new LockModel.Holder(entry.processId(), entry.resource()), entry.heldModes());
            }
            if (entry.awaitedModes() != 0) {
                assertThat(Set.copyOf(entry.blockers())).isEqualTo(model.blockersOf(entry.processId()));
            }
        }
        assertThat(held).isEqualTo(model.held);
        assertThat(table.usage()).isEqualTo(new LockTable.Usage(held.size(), model.queue.size()));
    }

    @HegelTest(testCases = 200)
    void holdersNeverConflictNoWaitIsStuckAndNothingLeaks(TestCase tc) {
        table = emptyTable();
        List<CompletableFuture<LockReply>> replies = new ArrayList<>();
        for (int step = 0; step < 40; step++) {
            int owner = tc.draw(integers(1, OWNERS));
            List<LockItem> items = tc.draw(lists(ITEMS).maxSize(3));
            replies.add(
                    switch (tc.draw(integers(0, 9))) {
                        case 9 -> call(new LockCall.End(owner, 0));
                        case 8 -> call(new LockCall.Release(owner, 0, items, 0));
                        default -> poll(owner, tc.draw(enums(Policy.class)), items.toArray(LockItem[]::new));
                    });
            List<LockEntry> entries = entries(CAPACITY);
            assertThat(entries)
                    .allMatch(entry -> entry.blockers().isEmpty() == (entry.awaitedModes() == 0))
                    .noneMatch(entry -> LockModel.isInCycle(entry.processId(), blockers(entries)))
                    .noneMatch(entry -> entries.stream().anyMatch(other -> conflict(entry, other)));
        }
        nowNanos += LockTable.OWNER_TTL.toNanos();
        assertThat(acquire(1, 0, WAIT, Collections.nCopies(CAPACITY + 1, exclusive("x"))))
                .isEqualTo(new LockReply.Full());
        assertThat(table.usage()).isEqualTo(LockTable.Usage.NONE);
        assertThat(acquire(1, 0, WAIT, Collections.nCopies(CAPACITY, exclusive("x"))))
                .isEqualTo(GRANTED);
        assertThat(replies).allMatch(CompletableFuture::isDone);
    }

    private static boolean conflict(LockEntry one, LockEntry other) {
        int conflicts = 0;
        for (int mode = 0; mode < CONFLICTS.size(); mode++) {
            conflicts |= ((one.heldModes() >> mode) & 1) * CONFLICTS.get(mode);
        }
        return one.processId() != other.processId()
                && one.resource().equals(other.resource())
                && (conflicts & other.heldModes()) != 0;
    }

    @Test
    void aWaitAdvancesBetweenPollsAndKeepsItsNewPlace() {
        acquire(1, exclusive("x"));
        acquire(2, exclusive("y"));
        assertThat(acquire(3, exclusive("x"), exclusive("y"))).isEqualTo(BLOCKED);
        send(new LockCall.End(1, 8));
        acquire(4, exclusive("y"));
        assertThat(acquire(3, exclusive("x"), exclusive("y"))).isEqualTo(new LockReply.Blocked(1, 8));
        send(new LockCall.End(2, 5));
        assertThat(acquire(3, exclusive("y"))).isEqualTo(new LockReply.Granted(8));
    }

    @Test
    void aCycleOfQueueOrderIsResolvedWithoutAVictim() {
        acquire(1, shared("x"));
        acquire(3, exclusive("y"));
        var writer = poll(2, WAIT, exclusive("x"));
        var reader = poll(3, WAIT, shared("x"));
        assertThat(reader).isNotDone();
        assertThat(acquire(1, exclusive("y"))).isEqualTo(BLOCKED);
        assertThat(reader).isCompletedWithValue(GRANTED);
        assertThat(writer).isNotDone();
    }

    @Test
    void aLaterItemCanCloseACycle() {
        acquire(1, exclusive("x"));
        acquire(2, exclusive("y"));
        var both = poll(3, WAIT, exclusive("x"), exclusive("y"));
        acquire(2, exclusive("x"));
        send(new LockCall.End(1, 0));
        assertThat(both).isCompletedWithValue(new LockReply.Deadlock(1, List.of(3, 2)));
    }

    @Test
    void priorityMakesOthersTheVictimsAlsoBetweenTheirPolls() {
        acquire(1, exclusive("x"));
        acquire(2, shared("y"));
        acquire(3, shared("y"));
        var polling = poll(2, WAIT, exclusive("x"));
        acquire(3, exclusive("x"));
        var privileged = poll(1, WAIT_WITH_PRIORITY, exclusive("y"));
        assertThat(polling).isCompletedWithValue(new LockReply.Deadlock(0, List.of(2, 1)));
        assertThat(acquire(3, exclusive("x"))).isEqualTo(new LockReply.Deadlock(0, List.of(3, 1)));
        assertThat(poll(3, WAIT_WITH_PRIORITY, exclusive("x")).resultNow()).isInstanceOf(LockReply.Deadlock.class);
        assertThat(privileged).isNotDone();
    }

    @Test
    void aYieldingWaitIsTheVictimEvenIfAnotherClosesTheCycle() {
        acquire(1, exclusive("x"));
        acquire(2, exclusive("y"));
        acquire(3, exclusive("z"));
        var ordinary = poll(1, WAIT, exclusive("y"));
        var yielding = poll(2, WAIT_YIELDING, exclusive("z"));
        var closing = poll(3, WAIT, exclusive("x"));
        assertThat(yielding).isCompletedWithValue(new LockReply.Deadlock(0, List.of(2, 3, 1)));
        assertThat(ordinary).isNotDone();
        send(new LockCall.End(2, 0));
        assertThat(ordinary).isCompletedWithValue(GRANTED);
        assertThat(closing).isNotDone();
    }

    @Test
    void aYieldingWaitKeepsItsPlaceInTheQueue() {
        acquire(1, shared("x"));
        var yielding = poll(2, WAIT_YIELDING, exclusive("x"));
        var later = poll(3, WAIT, shared("x"));
        send(new LockCall.End(1, 0));
        assertThat(yielding).isCompletedWithValue(GRANTED);
        assertThat(later).isNotDone();
    }

    @Test
    void staleCallsAndProbesHaveNoEffect() {
        List<LockItem> x = List.of(exclusive("x"));
        assertThat(acquire(2, 0, PROBE, x)).isEqualTo(GRANTED);
        assertThat(acquire(2, 1, WAIT, x)).isEqualTo(new LockReply.Lost());
        acquire(1);
        assertThat(acquire(1, 3, WAIT, x)).isEqualTo(GRANTED);
        send(new LockCall.Release(1, 2, x, 0));
        acquire(1, 1, WAIT, List.of(exclusive("y")));
        assertThat(acquire(2, 0, PROBE, List.of(shared("y"), shared("x")))).isEqualTo(new LockReply.Blocked(1, 0));
    }

    @Test
    void onlyOwnersWithoutKeepAlivesExpire() {
        acquire(1, exclusive("y"));
        acquire(2, exclusive("x"));
        var waiter = poll(3, WAIT, shared("x"));
        nowNanos += LockTable.OWNER_TTL.toNanos() - 1;
        send(new LockCall.KeepAlive(List.of(1L, 3L, 4L)));
        assertThat(entries(2))
                .containsExactly(
                        new LockEntry(Bytes.of("x"), 3, 0, 1, 9_999, List.of(2)),
                        new LockEntry(Bytes.of("x"), 2, 16, 0, 0, List.of()));
        table.advanceTo(++nowNanos);
        assertThat(waiter).isCompletedWithValue(GRANTED);
        assertThat(acquire(1, 1, WAIT, List.of())).isEqualTo(GRANTED);
        assertThat(acquire(2, 1, WAIT, List.of())).isEqualTo(new LockReply.Lost());
    }
}
