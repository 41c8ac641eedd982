package io.headgate.ratelimit.share;

import static io.headgate.ratelimit.share.ShareTestbed.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.fleet.leader.LeaderLease;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.Event;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyValue;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the divider's copy of a real store. The tests deliver the events, and make transactions time out. */
class ShareRecordsTest {
    private static final String NODE = "edge";
    private static final Duration TTL = Duration.ofHours(1);

    /** Makes a report as large as those of a whole fleet, so that the copy is loaded only every 30 seconds. */
    private static final String PADDING = " ".repeat(512 << 10);

    private final EphemeralMember member = new EphemeralMember();
    private final Store store = new MemberStore(member, Duration.ofSeconds(20));
    private final LeaderLease leader = Objects.requireNonNull(
            LeaderLease.tryAcquire(store, "shares", "divider", store.lease(TTL).id(), Instant.EPOCH));
    private final ShareRecords records = new ShareRecords(observedStore(), _ -> {});
    private boolean timesOut;
    private int loads;

    @AfterEach
    void close() {
        store.close();
        member.close();
    }

    @Test
    void aLateDeletionLeavesTheNewGrantOfANodeThatHasReturned() {
        report();
        viewAt(0);
        // The copy lacks this grant, as it does after a write that timed out and was applied late.
        store.put(ShareSync.given(NODE).from(), ShareGrant.NOTHING.value());
        Event late = deleteGrant();
        ShareGrant next = grant(report());

        records.changed(List.of(late));

        assertThat(viewAt(0).nodes().values())
                .extracting(ShareDivider.Node::given)
                .containsExactly(next);
        assertThat(loads).isOne();
    }

    @Test
    void aDeletionRemovesTheGrantOfAnEarlierLease() {
        grant(report());
        Event deletion = deleteGrant();
        report();

        records.changed(List.of(deletion));

        assertThat(viewAt(0).nodes().values())
                .extracting(ShareDivider.Node::given)
                .containsExactly(ShareGrant.NOTHING);
        assertThat(loads).isOne();
    }

    @Test
    void aWriteThatTimesOutCostsOneLoad() {
        ShareGrant stored = grant(report());
        viewAt(1);
        assertTimesOut(() -> grant(report()));

        assertThat(viewAt(2).nodes().values())
                .extracting(ShareDivider.Node::given)
                .containsExactly(stored);
        viewAt(10);
        assertThat(loads).isOne();
    }

    @Test
    void aPeriodicLoadThatTimesOutWaitsForItsNextTurnAndLosesNoEvent() {
        grant(report());
        viewAt(1);
        long lease = report();
        assertTimesOut(() -> viewAt(31));

        assertThat(viewAt(37).nodes().values())
                .extracting(ShareDivider.Node::lease)
                .containsExactly(lease);
        assertThat(loads).isZero();
        viewAt(61);
        assertThat(loads).isOne();
    }

    private void assertTimesOut(Runnable action) {
        timesOut = true;
        assertThatThrownBy(action::run).isInstanceOf(Unavailable.class);
        timesOut = false;
        loads = 0;
    }

    private ShareDivider.View viewAt(int seconds) {
        return records.view(leader.token(), /* wallMillis= */ 0, seconds * SECOND);
    }

    /** Reports under a new lease, and returns that. */
    private long report() {
        long lease = store.lease(TTL).id();
        Bytes key = Bytes.of(ShareRecords.WANTED_ROOT + NODE);
        store.put(key, Bytes.of(ShareDivider.Node.SILENT.value().text() + PADDING), lease);
        records.changed(List.of(new Event.Put(store.get(key).orElseThrow(), null)));
        return lease;
    }

    private ShareGrant grant(long lease) {
        ShareGrant grant = ShareGrant.NOTHING.followedBy(new TreeMap<>(), new TreeMap<>(), /* confirmed= */ 0, lease);
        ShareDivider.View view = viewAt(0);
        var given = new TreeMap<>(Map.of(NODE, grant));
        records.write(
                leader,
                view,
                new ShareDivider.Decision(
                        view.registry(), given, Set.of(), Set.of(), Set.of(), /* hasDeferred= */ false));
        return grant;
    }

    /** Returns the event without delivering it. */
    private Event deleteGrant() {
        store.delete(ShareSync.given(NODE));
        long revision = store.begin(IsolationLevel.STRICT).startedAt();
        return new Event.Delete(new KeyValue(ShareSync.given(NODE).from(), Bytes.EMPTY, 0, revision, 0, 0), null);
    }

    private Store observedStore() {
        return (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, (_, method, arguments) -> {
                    if (timesOut && !method.getName().equals("get")) {
                        throw new Unavailable(Unavailable.Reason.TIMEOUT, /* definite= */ false, "no response");
                    }
                    loads += method.getName().equals("begin") ? 1 : 0;
                    return method.invoke(store, arguments);
                });
    }
}
