package io.headgate.server.simulation;

import io.headgate.replica.ClusterMessage;
import io.headgate.replica.ClusterMessage.Ask;
import io.headgate.replica.ClusterMessage.Result;
import io.headgate.simulation.Environment;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A model of how {@code EtcdStore} chooses among the store's members. Confined to its machine. */
final class ModelStoreClient implements StrandStore.Member {
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    /** The time until a call counts as slow, and the selected member's head start. */
    private static final long SEARCH_NANOS = Duration.ofMillis(750).toNanos();

    enum Selection {
        /** A slow or failed call probes all members, and calls move to the first one that has a quorum. */
        PROBING,
        /** Calls go to the members in turn, as in release 0.3.0. */
        ROUND_ROBIN
    }

    record StoreCall(long id, Ask ask) {}

    record StoreReply(long id, Result result) {}

    private record Pending(Ask ask, Consumer<Result> then) {}

    private final Environment<ClusterMessage> environment;
    private final Selection selection;
    private final LongSupplier ids;
    private final SortedMap<Long, Pending> pending = new TreeMap<>();
    private final Set<Long> probes = new HashSet<>();
    private int selected;

    /** @param ids supplies numbers that are unique in the run */
    ModelStoreClient(Environment<ClusterMessage> environment, Selection selection, LongSupplier ids) {
        this.environment = environment;
        this.selection = selection;
        this.ids = ids;
        selected = environment.random().nextInt(FailoverWorld.MEMBERS.size());
    }

    @Override
    public void ask(Ask what, Consumer<Result> then) {
        // A member that lacks a transaction's revision catches up first.
        Ask ask = what instanceof Ask.Read(var range) ? new Ask.ReadLatest(range) : what;
        long id = ids.getAsLong();
        pending.put(id, new Pending(ask, then));
        if (selection == Selection.ROUND_ROBIN) {
            selected = (selected + 1) % FailoverWorld.MEMBERS.size();
        }
        send(selected, id, ask);
        monitor(id, TIMEOUT_NANOS);
    }

    private void monitor(long id, long leftNanos) {
        var _ = environment.after(Math.min(leftNanos, SEARCH_NANOS), "slow call", () -> {
            if (leftNanos <= SEARCH_NANOS) {
                complete(id, new Result.Failed(/* isDefinite= */ false, "timed out"));
            } else if (pending.containsKey(id)) {
                search();
                monitor(id, leftNanos - SEARCH_NANOS);
            }
        });
    }

    private void search() {
        if (selection == Selection.PROBING) {
            long id = ids.getAsLong();
            probes.add(id);
            FailoverWorld.MEMBERS.forEach(member -> send(member, id, new Ask.Begin(/* isStrict= */ true)));
        }
    }

    private void send(int member, long id, Ask what) {
        environment.send(member, new ClusterMessage.Beside(new StoreCall(id, what)));
    }

    void receive(int from, StoreReply reply) {
        if (probes.contains(reply.id()) && reply.result() instanceof Result.Revision) {
            probes.clear();
            if (from != selected) {
                selected = from;
                pending.forEach((id, call) -> send(from, id, call.ask));
            }
        } else if (from == selected || selection == Selection.ROUND_ROBIN) {
            complete(reply.id(), reply.result());
        }
    }

    private void complete(long id, Result result) {
        Pending call = pending.remove(id);
        if (call != null) {
            if (result instanceof Result.Failed) {
                search();
            }
            call.then.accept(result);
        }
    }
}
