package io.headgate.server.simulation;

import io.headgate.replica.ClusterMessage.Ask;
import io.headgate.replica.ClusterMessage.Result;
import io.headgate.store.Command;
import io.headgate.store.CommandCodec;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Keyspace;
import io.headgate.store.LeaseClock;
import io.headgate.store.Operation;
import io.headgate.store.Response;
import io.headgate.store.Subscription;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The store's real state machine behind simulated connections that count their traffic. A message takes 1 ms and a
 * write 20 ms more. One message in a hundred is lost, and TCP repeats it after 200 ms. The store's capacity is
 * unlimited. Confined to the simulator's thread.
 */
final class MeteredKeyspace {
    private static final long MILLISECOND = 1_000_000;

    /** Estimates of the framing and headers of a gRPC message, and of a key's revisions and lease. */
    private static final int MESSAGE_BYTES = 70;

    private static final int KEY_BYTES = 25;

    private final TimerLoop loop;
    private final Keyspace keyspace = new Keyspace();
    private final LeaseClock leases = new LeaseClock();
    private long bytes;
    private long requests;
    private long writes;

    /** @param bytes in both directions, including watch events */
    record Usage(double bytes, double requests, double writes) {}

    MeteredKeyspace(TimerLoop loop) {
        this.loop = loop;
        expireLeases();
    }

    /** Returns the traffic of all connections since the last call. */
    Usage takeUsage() {
        var usage = new Usage((double) bytes, (double) requests, (double) writes);
        bytes = 0;
        requests = 0;
        writes = 0;
        return usage;
    }

    /** Reads keys without time or traffic. */
    List<KeyValue> peek(KeyRange range) {
        return keyspace.first(range, /* at= */ 0, /* limit= */ 0);
    }

    Link connect() {
        return new Link();
    }

    private void expireLeases() {
        leases.expired(loop.nanoTime(), 1_000).forEach(lease -> apply(new Command.RevokeLease(lease)));
        var _ = loop.after(100 * MILLISECOND, "expiry", this::expireLeases);
    }

    private Response apply(Command command) {
        Response response =
                keyspace.apply(keyspace.slot() + 1, loop.wallMillis(), command).response();
        if (response instanceof Response.LeaseGranted granted) {
            leases.granted(granted.id(), granted.ttlSeconds(), loop.nanoTime());
        } else if (command instanceof Command.RevokeLease(var id)) {
            leases.revoked(id);
        }
        return response;
    }

    private Result execute(Ask request) {
        requests++;
        bytes += 2 * MESSAGE_BYTES;
        return switch (request) {
            case Ask.Begin _ -> new Result.Revision(keyspace.revision());
            case Ask.Read(var range) -> read(range);
            case Ask.ReadLatest(var range) -> read(range);
            case Ask.KeepAlive(var lease) -> new Result.TimeToLive(leases.renew(lease, loop.nanoTime()));
            case Ask.Submit(var command) -> {
                writes++;
                bytes += CommandCodec.size(command);
                Response response = apply(command);
                yield new Result.Got(keyspace.revision(), response);
            }
            default -> throw new UnsupportedOperationException(request.toString());
        };
    }

    private Result read(Operation.Range range) {
        var response = (Response.Ranged) keyspace.range(range);
        response.keyValues().forEach(this::count);
        return new Result.Got(keyspace.revision(), response);
    }

    private void count(KeyValue sent) {
        bytes += KEY_BYTES + sent.key().size() + sent.value().size();
    }

    /** One client's connection. */
    final class Link implements StrandStore.Member {
        private boolean isCut;

        /** Drops all further messages. */
        void cut() {
            isCut = true;
        }

        private void transmit(long extraMillis, Runnable arrival) {
            long millis = extraMillis + (loop.random().nextInt(100) == 0 ? 201 : 1);
            var _ = loop.after(millis * MILLISECOND, "message", () -> {
                if (!isCut) {
                    arrival.run();
                }
            });
        }

        @Override
        public void ask(Ask request, Consumer<Result> then) {
            transmit(request instanceof Ask.Submit ? 20 : 0, () -> {
                Result result = execute(request);
                transmit(0, () -> then.accept(result));
            });
        }

        @Override
        public Subscription watch(WatchRequest request) {
            var subscription = new LockstepSubscription();
            watch(request, subscription::deliver);
            return subscription;
        }

        /** Passes events to a listener until it returns false. */
        void watch(WatchRequest request, Predicate<Watch.Polled.Events> listener) {
            requests++;
            bytes += 2 * MESSAGE_BYTES;
            new Feed(request, listener).wake();
        }

        private final class Feed {
            private final Watch watch;
            private final Predicate<Watch.Polled.Events> listener;

            Feed(WatchRequest request, Predicate<Watch.Polled.Events> listener) {
                this.listener = listener;
                watch = keyspace.watch(request, this::wake);
            }

            void wake() {
                transmit(0, this::deliver);
            }

            private void deliver() {
                var polled = (Watch.Polled.Events) watch.poll(1_000, 1 << 20);
                bytes += (long) MESSAGE_BYTES * polled.events().size();
                polled.events().forEach(event -> count(event.current()));
                if (!polled.events().isEmpty() && !listener.test(polled)) {
                    watch.close();
                } else if (polled.more()) {
                    wake();
                }
            }
        }
    }
}
