package io.headgate.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.EndpointLimits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Simulates workers around a limiter, with their steps and messages in random order. */
class ConnectionLimiterTest {
    private static final class Simulation {
        final ConnectionLimiter<Request> limiter;
        final List<Worker> workers = new ArrayList<>();

        /** Messages between workers, and the ends of requests and connections. */
        final List<Runnable> events = new ArrayList<>();

        final SplittableRandom random;
        final SequencedSet<Request> queued = new LinkedHashSet<>();
        int open;
        int completed;
        int dropped;

        Simulation(EndpointLimits limits, SplittableRandom random) {
            limiter = new ConnectionLimiter<>(limits);
            this.random = random;
        }

        final class Request implements ConnectionLimiter.Waiter {
            final Worker home;
            final boolean isBound;

            Request(Worker home, boolean isBound) {
                this.home = home;
                this.isBound = isBound;
            }

            @Override
            public boolean isBound() {
                return isBound;
            }

            void leaveQueue() {
                assertThat(queued.stream()
                                .filter(each -> each.isBound == isBound)
                                .findFirst())
                        .contains(this);
                queued.remove(this);
            }

            @Override
            public void permitted() {
                leaveQueue();
                events.add(() -> home.connect(this));
            }
        }

        final class Worker {
            final ConnectionLimiter.Offer offer = new ConnectionLimiter.Offer(() -> events.add(this::wokenUp));
            int idle;
            int idleBound;

            void wokenUp() {
                offer.awake();
                update();
            }

            void arrive(Request request) {
                if (!request.isBound && idle > 0 && !limiter.hasWaiters()) {
                    idle--;
                    run(request);
                } else if ((request.isBound || !limiter.isNearLimit()) && limiter.tryAcquire()) {
                    connect(request);
                } else if (limiter.enqueue(request)) {
                    queued.add(request);
                    if (random.nextInt(8) == 0) {
                        events.add(() -> cancel(request));
                    }
                } else {
                    dropped++;
                }
                // Later, so that other workers see an outdated offer.
                events.add(this::update);
            }

            void cancel(Request request) {
                if (limiter.dequeue(request)) {
                    queued.remove(request);
                    dropped++;
                }
                update();
            }

            void connect(Request request) {
                open++;
                run(request);
            }

            void run(Request request) {
                events.add(() -> {
                    completed++;
                    if (random.nextInt(5) == 0) {
                        open--;
                        limiter.release();
                    } else if (request.isBound) {
                        idleBound++;
                    } else {
                        idle++;
                    }
                    update();
                });
            }

            void update() {
                offer.set(idle, idle, 0, idleBound > 0 ? workers.indexOf(this) : ConnectionLimiter.NO_BINDING);
                switch (limiter.next(offer)) {
                    case null -> {
                        limiter.dispatch();
                        return;
                    }
                    case ConnectionLimiter.Task.Serve(var request) -> {
                        request.leaveQueue();
                        idle--;
                        run(request);
                    }
                    case ConnectionLimiter.Task.Reclaim(var isBound) -> {
                        assertThat(isBound ? idleBound-- : idle--).isPositive();
                        events.add(() -> {
                            open--;
                            limiter.reclaimed();
                        });
                    }
                }
                update();
            }
        }
    }

    @Test
    void everyRequestIsServedInOrderAndWithinTheLimit() {
        for (int seed = 0; seed < 500; seed++) {
            var random = new SplittableRandom(seed);
            var limits = new EndpointLimits(random.nextInt(1, 6), random.nextInt(1, 20), Integer.MAX_VALUE);
            var node = new Simulation(limits, random);
            for (int count = random.nextInt(1, 33); count > 0; count--) {
                node.workers.add(node.new Worker());
                node.limiter.add(node.workers.getLast().offer);
            }
            int arrived = 0;
            for (int steps = 0; arrived < 40 || !node.events.isEmpty(); steps++) {
                if (arrived < 40 && (node.events.isEmpty() || random.nextInt(2 + seed % 7) == 0)) {
                    Simulation.Worker worker = node.workers.get(random.nextInt(node.workers.size()));
                    worker.arrive(node.new Request(worker, /* isBound= */ random.nextInt(4) < seed % 3));
                    arrived++;
                } else {
                    node.events.remove(random.nextInt(node.events.size())).run();
                }
                assertThat(node.open).as("connections, seed %d", seed).isLessThanOrEqualTo(limits.connections());
                assertThat(node.events.isEmpty() && node.limiter.hasWaiters())
                        .as("lost wake-up, seed %d", seed)
                        .isFalse();
                assertThat(steps).as("endless wake-ups, seed %d", seed).isLessThan(2000);
            }
            assertThat(node.completed + node.dropped).as("seed %d", seed).isEqualTo(arrived);
            assertThat(node.limiter.connections()).as("seed %d", seed).isEqualTo(node.open);
        }
    }

    @Test
    void relaysReplaceIdleConnections() {
        var node = new Simulation(
                new EndpointLimits(/* connections= */ 3, /* pending= */ 1, 100), new SplittableRandom(0));
        Simulation.Worker holder = node.new Worker();
        node.limiter.add(holder.offer);
        while (node.limiter.tryAcquire()) {
            holder.idle++;
        }
        holder.update();
        assertThat(Stream.generate(node.limiter::tryAcquireForRelay).limit(4)).containsExactly(true, true, true, false);
        while (!node.events.isEmpty()) {
            node.events.removeFirst().run();
        }
        assertThat(holder.idle).isZero();
        assertThat(node.limiter.connections()).isEqualTo(3);
    }

    @Test
    void closingConnectionMakesRoomForOnlyOneRelay() {
        var limiter = new ConnectionLimiter<>(new EndpointLimits(/* connections= */ 1, /* pending= */ 1, 100));
        var offer = new ConnectionLimiter.Offer(() -> {});
        limiter.add(offer);
        limiter.acquireAnyway();
        offer.set(/* spare= */ 1, /* idle= */ 1, /* upcoming= */ 0, ConnectionLimiter.NO_BINDING);
        assertThat(limiter.tryAcquireForRelay()).isTrue();
        assertThat(limiter.next(offer)).isInstanceOf(ConnectionLimiter.Task.Reclaim.class);
        assertThat(limiter.tryAcquireForRelay()).isFalse();
    }

    @Test
    void requestsOnTheirWayToIdleConnectionsDoNotFillTheQueue() {
        var node = new Simulation(
                new EndpointLimits(/* connections= */ 3, /* pending= */ 1, 100), new SplittableRandom(0));
        Simulation.Worker holder = node.new Worker();
        node.limiter.add(holder.offer);
        while (node.limiter.tryAcquire()) {
            holder.idle++;
        }
        holder.update();
        int admitted = 0;
        while (node.limiter.enqueue(node.new Request(node.new Worker(), /* isBound= */ false))) {
            admitted++;
        }
        assertThat(admitted).isEqualTo(3 + 1);
    }
}
