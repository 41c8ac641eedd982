package io.headgate.ratelimit.control;

import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.store.AbortedException;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The channel of a node in a fleet: it uses the {@link ControlRecords} in the store. Thread-safe. */
final class StoreChannel implements ControlChannel {
    /** Short enough that a command gets this node's reply when the store is unavailable. */
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration REPLY_POLL_INTERVAL = Duration.ofMillis(25);

    /** Removes a query and its replies if this node crashes while it waits. */
    private static final Duration QUERY_TTL = Duration.ofSeconds(10);

    private final LimitControl.Fleet fleet;
    private final KeyAgent agent;
    private final ControlFollower follower;

    StoreChannel(LimitControl.Fleet fleet, KeyAgent agent, ControlFollower follower) {
        this.fleet = fleet;
        this.agent = agent;
        this.follower = follower;
    }

    @Override
    public void follow() {
        follower.start();
    }

    @Override
    public void reload() {
        follower.wake();
    }

    @Override
    public Collection<byte[]> secrets() throws IOException {
        try (Store store = fleet.store().connect(STORE_TIMEOUT)) {
            return secrets(store, Roster.of(store));
        } catch (Unavailable | RefusedException e) {
            throw unavailable(e);
        }
    }

    /** Includes nodes that are stopped or cut off, so that a lift reaches them later. */
    private List<byte[]> secrets(Store store, Roster roster) {
        List<byte[]> secrets = new ArrayList<>(agent.secrets());
        for (KeyValue record : store.range(ControlRecords.SECRETS, 0)) {
            if (roster.all.contains(ControlRecords.name(record))) {
                secrets.addAll(ControlRecords.decodeSecrets(record));
            }
        }
        return secrets;
    }

    @Override
    public BanOrders update(UnaryOperator<BanOrders> change) throws IOException {
        try (Store store = fleet.store().connect(STORE_TIMEOUT)) {
            BanOrders orders = store.run(IsolationLevel.SERIALIZABLE, transaction -> {
                BanOrders next = change.apply(transaction
                        .get(ControlRecords.ORDERS)
                        .map(StoreChannel::decode)
                        .orElse(BanOrders.NONE));
                transaction.put(ControlRecords.ORDERS, ControlRecords.encode(next));
                return next;
            });
            var _ = follower.read(store);
            return orders;
        } catch (UncheckedIOException e) {
            throw new IOException(ErrorText.of(e), e);
        } catch (Unavailable | AbortedException | RefusedException e) {
            throw unavailable(e);
        }
    }

    private static BanOrders decode(KeyValue record) {
        try {
            return BanOrders.decode(record.value().toArray());
        } catch (IOException e) {
            throw new UncheckedIOException(ControlRecords.ORDERS.text() + ": " + ErrorText.of(e), e);
        }
    }

    /** Without the store, only this node replies, and the nodes that it last knew are silent. */
    @Override
    public Replies ask(Function<Collection<byte[]>, KeyQuery> query) throws IOException, InterruptedException {
        SortedMap<String, KeyQuery.Reply> replies = new TreeMap<>();
        Set<String> expected = new HashSet<>(fleet.lastKnownNodes().get());
        agent.answer(query.apply(agent.secrets())).ifPresent(reply -> replies.put(fleet.node(), reply));
        try (Store store = fleet.store().connect(STORE_TIMEOUT)) {
            Roster roster = Roster.of(store);
            expected = roster.running;
            if (!replies.keySet().containsAll(roster.live)) {
                collect(store, query.apply(secrets(store, roster)), roster.live, replies);
            }
        } catch (Unavailable | RefusedException e) {
            if (expected.isEmpty()) {
                throw unavailable(e);
            }
        }
        return new Replies(
                replies,
                expected.stream()
                        .filter(node -> !replies.containsKey(node))
                        .sorted()
                        .toList());
    }

    private static void collect(
            Store store, KeyQuery query, Set<String> awaited, SortedMap<String, KeyQuery.Reply> replies)
            throws InterruptedException {
        String id = UUID.randomUUID().toString();
        try (LeaseHold lease = store.lease(QUERY_TTL)) {
            store.put(ControlRecords.query(id), Bytes.of(Json.line(query)), lease.id());
            long deadlineNanos = System.nanoTime() + REPLY_TIMEOUT.toNanos();
            while (!replies.keySet().containsAll(awaited) && deadlineNanos - System.nanoTime() > 0) {
                Thread.sleep(REPLY_POLL_INTERVAL);
                // One read for each node, because all lists of bans together may exceed the size of a response.
                for (String node : awaited) {
                    if (!replies.containsKey(node)) {
                        reply(store, id, node).ifPresent(reply -> replies.put(node, reply));
                    }
                }
            }
        }
    }

    private static Optional<KeyQuery.Reply> reply(Store store, String id, String node) {
        return store.get(ControlRecords.reply(id, node))
                .flatMap(record -> ControlRecords.decode(record, KeyQuery.Reply.class));
    }

    private static IOException unavailable(RuntimeException cause) {
        return new IOException("the store did not complete the request: " + ErrorText.of(cause), cause);
    }

    @Override
    public void close() {
        follower.close();
    }

    /**
     * The names of the fleet's nodes.
     *
     * @param live those that are connected to the store
     * @param running also those that are lost, and may still be serving
     * @param all also those that have been stopped
     */
    private record Roster(Set<String> live, Set<String> running, Set<String> all) {
        static Roster of(Store store) {
            Set<String> live = new HashSet<>();
            NodeReport.withPlaceholders(store, _ -> {}).forEach(report -> live.add(report.node()));
            var roster = new Roster(live, new HashSet<>(live), new HashSet<>(live));
            for (NodeRegistry.Entry absent : NodeRegistry.absent(store)) {
                roster.all.add(absent.node());
                if (absent.state() != NodeRegistry.State.STOPPED) {
                    roster.running.add(absent.node());
                }
            }
            return roster;
        }
    }
}
