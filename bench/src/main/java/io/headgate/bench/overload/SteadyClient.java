package io.headgate.bench.overload;

import io.headgate.bench.load.LatencySamples;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends small requests at a fixed rate, whether or not earlier ones have ended. Of five, two use kept-alive HTTP/1.1
 * connections, two kept-alive HTTP/2 connections, and one a new connection. It retries only a request that a GOAWAY
 * declares unprocessed, and that once. One thread calls the methods; the state belongs to the client's own event loop.
 */
final class SteadyClient implements AutoCloseable {
    static final int TIMEOUT_SECONDS = 10;

    private static final int REQUESTS_PER_SECOND = 20;

    /** The latencies are those of the successful requests. */
    record Result(RequestTally requests, List<String> wrongBodies, double p50Millis, double p99Millis) {}

    private final ClientConnector connector;
    private final long startNanos = System.nanoTime();
    private final ScheduledFuture<?> timer;
    private final List<Connection> idle = new ArrayList<>();
    private final LatencySamples latencies = new LatencySamples();
    private final List<String> wrongBodies = new ArrayList<>();
    private RequestTally tally = RequestTally.NONE;
    private int started;

    SteadyClient(OverloadSite site) throws SSLException {
        connector = new ClientConnector("steady", site);
        timer = connector.loop().scheduleAtFixedRate(this::start, 0, 1000 / REQUESTS_PER_SECOND, TimeUnit.MILLISECONDS);
    }

    private void start() {
        int number = started++;
        var request = new Request(number);
        Optional<Connection> reused = idle.reversed().stream()
                .filter(each -> !request.isAlone && each.protocol == request.protocol && each.paced.isReusable())
                .findFirst();
        reused.ifPresentOrElse(connection -> connection.reuse(request), () -> new Connection(request));
    }

    RequestTally tally() {
        return connector.call(() -> tally);
    }

    /** Waits for the requests in flight, and closes the connections. */
    Result stop() throws InterruptedException {
        timer.cancel(/* mayInterruptIfRunning= */ false);
        while (connector.call(() -> tally.succeeded() + tally.failed() < started)) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
        return connector.call(() -> {
            List.copyOf(idle).forEach(Connection::close);
            return new Result(
                    tally,
                    List.copyOf(wrongBodies),
                    latencies.quantileMicros(0.5) / 1000,
                    latencies.quantileMicros(0.99) / 1000);
        });
    }

    @Override
    public void close() {
        connector.close();
    }

    private final class Request {
        final RequestPlan plan;
        final ClientProtocol protocol;

        /** Whether the request has a connection of its own. */
        final boolean isAlone;

        final long beginNanos = System.nanoTime();
        final ScheduledFuture<?> timeout;
        boolean isRetry;

        @Nullable
        Connection connection;

        Request(int number) {
            plan = RequestPlan.small(number);
            protocol = number % 2 == 0 ? ClientProtocol.HTTP1 : ClientProtocol.HTTP2;
            isAlone = number % 5 == 4;
            timeout = connector
                    .loop()
                    .schedule(
                            () -> Objects.requireNonNull(connection).onFailure("timeout"),
                            TIMEOUT_SECONDS,
                            TimeUnit.SECONDS);
        }

        void succeed() {
            timeout.cancel(/* mayInterruptIfRunning= */ false);
            latencies.add(System.nanoTime() - beginNanos);
            tally = tally.withSuccess();
        }

        void fail(String cause) {
            timeout.cancel(/* mayInterruptIfRunning= */ false);
            tally = tally.withFailure(cause, (int) TimeUnit.NANOSECONDS.toSeconds(beginNanos - startNanos));
        }
    }

    private final class Connection implements PacedConnection.Listener {
        private final ClientProtocol protocol;
        private final PacedConnection paced;
        private @Nullable Request request;
        private @Nullable BodyVerifier response;
        private boolean isReused;

        Connection(Request first) {
            protocol = first.protocol;
            request = first;
            first.connection = this;
            paced = connector.connect(protocol, OverloadSite.LOOPBACK, this);
        }

        void reuse(Request next) {
            idle.remove(this);
            isReused = true;
            request = next;
            next.connection = this;
            onConnected();
        }

        @Override
        public void onConnected() {
            response = null;
            if (request != null) {
                paced.sendHead(request.plan);
                paced.allowReading(RequestPlan.UNLIMITED);
            }
        }

        @Override
        public void onHead(int status, String encoding) {
            if (status != 200) {
                onFailure("status " + status);
            } else if (request != null) {
                response = new BodyVerifier(request.plan.response(), encoding);
            }
        }

        @Override
        public void onBody(ByteBuf part) {
            if (response != null) {
                response.accept(part);
            }
        }

        @Override
        public void onEnd() {
            Request ended = request;
            if (ended == null || response == null) {
                onFailure("no response");
                return;
            }
            Optional<String> error = response.errorAtEnd();
            if (error.isPresent()) {
                wrongBodies.add("steady " + protocol + " " + ended.plan.target() + " " + error.get());
                onFailure("wrong body");
                return;
            }
            ended.succeed();
            request = null;
            if (!ended.isAlone && paced.isReusable()) {
                idle.add(this);
            } else {
                close();
            }
        }

        @Override
        public void onUnprocessed() {
            Request unprocessed = request;
            if (unprocessed == null || unprocessed.isRetry) {
                onFailure("GOAWAY");
                return;
            }
            close();
            unprocessed.isRetry = true;
            unprocessed.connection = new Connection(unprocessed);
        }

        @Override
        public void onFailure(String cause) {
            if (request != null) {
                request.fail((isReused ? "reused " : "new ") + protocol + " connection, " + cause);
            }
            close();
        }

        void close() {
            request = null;
            idle.remove(this);
            paced.leave(PacedConnection.Departure.CLOSE);
        }
    }
}
