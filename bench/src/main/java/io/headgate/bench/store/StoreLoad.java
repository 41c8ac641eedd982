package io.headgate.bench.store;

import io.headgate.bench.load.Pace;
import java.io.IOException;
import java.util.List;

/** What is done to a store in one row. */
sealed interface StoreLoad {

    /** Connects the clients to a cluster. */
    LoadSession open(Cluster cluster, KeySpace keys) throws IOException;

    /**
     * The same without pauses, for the time before anything is measured. A row that asks little of a server would
     * otherwise measure one that has just been started, and not one that has run for a day.
     */
    StoreLoad busy();

    /** Clients with a connection each, spread over those members. */
    record Unary(Operation operation, int clients, Place place, Pace pace) implements StoreLoad {
        /** What each asks. */
        enum Operation {
            PUT,
            TXN,
            GET,
            RANGE_1000
        }

        /** Which members clients are at. */
        enum Place {
            LEADER,
            FOLLOWERS,
            ALL
        }

        @Override
        public LoadSession open(Cluster cluster, KeySpace keys) throws IOException {
            var ports = switch (place) {
                case LEADER -> List.of(cluster.leaderPort());
                case FOLLOWERS -> cluster.followerPorts();
                case ALL -> cluster.clientPorts();
            };
            var calls = switch (operation) {
                case PUT -> new Calls.Puts(keys, clients);
                case TXN -> new Calls.Transactions(keys, clients);
                case GET -> new Calls.Gets(keys, clients);
                case RANGE_1000 -> new Calls.Ranges(keys, clients, /* length= */ 1_000);
            };
            return CallSession.open(ports, clients, calls, pace);
        }

        @Override
        public Unary busy() {
            return new Unary(operation, clients, place, new Pace.Closed());
        }
    }

    /** Watchers at all members, and puts at the leader. */
    record FanOut(int watchers, Pace.Fixed puts) implements StoreLoad {
        @Override
        public LoadSession open(Cluster cluster, KeySpace keys) throws IOException {
            return FanOutSession.open(cluster.leaderPort(), cluster.clientPorts(), watchers, keys, puts);
        }

        /** Twice as many puts: every one is an event for each watcher, and each watcher has to keep up. */
        @Override
        public FanOut busy() {
            return new FanOut(watchers, new Pace.Fixed(2 * puts.perSecond()));
        }
    }
}
