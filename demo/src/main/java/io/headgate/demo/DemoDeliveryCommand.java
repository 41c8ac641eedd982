package io.headgate.demo;

import io.headgate.cli.CommandError;
import io.headgate.cli.DurationConverter;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.process.Signals;
import io.headgate.process.TemporaryDirectory;
import io.headgate.telemetry.RowCells;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code headgate demo delivery}: one node, in a process of its own, delivers a steady stream of events to a subscriber
 * that slows down, dies and recovers. Each step lasts for its part of the duration, and until the node's status shows
 * the expected reaction.
 */
@Command(
        name = "delivery",
        description = "Deliver events to a subscriber that slows down, dies and recovers, and check that none is lost.",
        mixinStandardHelpOptions = true)
final class DemoDeliveryCommand implements Callable<Integer> {
    private static final DurationBounds DURATIONS = new DurationBounds(Duration.ofSeconds(5), Duration.ofMinutes(10));
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final String LOOPBACK = "127.0.0.1";

    private static final int PUBLISHED_PER_SECOND = 50;
    private static final int MAX_PER_SECOND = 100;
    private static final int HEALTHY_CAPACITY = 1_000;

    /**
     * The slow subscriber's capacity, as a part of the rate that the publisher reaches on this machine. Above half,
     * because a subscriber that fails most requests counts as down, not as slow.
     */
    private static final double SLOW_PART = 0.7;

    private static final String PACE = "pace: { period: 1s, probe-interval: 2s }";
    private static final String RETRY_DELAY = "5s";

    /** Enough that no event becomes a dead letter in the longest demo. */
    private static final int RETRIES = 100;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long to run, 5s..10m (default: 90s). A step is extended until its effect shows.")
    private Duration duration = Duration.ofSeconds(90);

    private volatile boolean isInterrupted;

    @Override
    public Integer call() throws InterruptedException {
        if (!DURATIONS.contains(duration)) {
            spec.commandLine()
                    .getErr()
                    .println("--duration: " + DurationBounds.format(duration) + " (expected: " + DURATIONS + ")");
            return CommandLine.ExitCode.USAGE;
        }
        try (var folder = TemporaryDirectory.create("headgate-delivery-");
                var subscriber = DemoSubscriber.start(HEALTHY_CAPACITY)) {
            Signals.on("INT", () -> isInterrupted = true);
            Signals.on("TERM", () -> isInterrupted = true);
            try {
                run(folder.path(), subscriber);
                return CommandLine.ExitCode.OK;
            } catch (CancellationException _) {
                return CommandError.say(spec, "demo delivery: interrupted");
            } catch (IOException e) {
                folder.keep();
                return CommandError.say(
                        spec, "demo delivery: " + e.getMessage(), "The node's log is in " + folder.path());
            }
        } catch (IOException e) {
            return CommandError.say(spec, "demo delivery: " + e.getMessage());
        }
    }

    private void run(Path folder, DemoSubscriber subscriber) throws IOException, InterruptedException {
        int web;
        int admin;
        try (var first = new ServerSocket(0, 0, InetAddress.ofLiteral(LOOPBACK));
                var second = new ServerSocket(0, 0, InetAddress.ofLiteral(LOOPBACK))) {
            web = first.getLocalPort();
            admin = second.getLocalPort();
        }
        Path file = Files.writeString(folder.resolve("front.yaml"), configuration(web, admin, subscriber.port()));
        URI url = URI.create("http://" + LOOPBACK + ":" + web + "/orders");
        var node = new DemoNode(
                "node", file, new InetSocketAddress(InetAddress.ofLiteral(LOOPBACK), admin), /* token= */ null);
        say("Starting a node with the topic orders and the subscription billing: " + file);
        try {
            node.start();
            await(node, "the node did not start", () -> subscription(node) != null);
            greet(url, admin);
            try (var publisher = new DemoPublisher(url, PUBLISHED_PER_SECOND)) {
                new Script(node, publisher, subscriber).play();
            }
        } finally {
            node.stop();
        }
    }

    private static String configuration(int web, int admin, int subscriber) {
        return """
                admin: { bind: "%1$s:%2$d" }
                listeners: { web: { bind: "%1$s:%3$d" } }
                hosts: { "*": { routes: [{ match: { path: /orders }, publish: orders }] } }
                delivery: { allow-networks: [%1$s/32] }
                topics: { orders: {} }
                subscriptions:
                  billing:
                    topic: orders
                    url: http://%1$s:%4$d/
                    secret-files: []
                    rate: %5$d/s
                    # Shorter than the defaults, to fit into the demo.
                    %6$s
                    retry-schedule: %7$s
                """.formatted(
                LOOPBACK, admin, web, subscriber, MAX_PER_SECOND, PACE, Collections.nCopies(RETRIES, RETRY_DELAY));
    }

    private void greet(URI url, int admin) {
        say("");
        say("A client publishes " + PUBLISHED_PER_SECOND + " events/s, and billing allows " + MAX_PER_SECOND
                + " attempts/s. The pace is the current limit.");
        say("To save time, the demo sets " + PACE + " and retries every " + RETRY_DELAY + ".");
        say("With the defaults, a subscriber that returns needs up to two minutes to reach its full rate.");
        say("  publish  curl -d hello " + url);
        say("  console  http://" + LOOPBACK + ":" + admin + "/console/deliveries");
        say("  inspect  headgate delivery show billing --admin " + LOOPBACK + ":" + admin);
    }

    /** Returns the subscription's row of the node's latest status; null if there is none. */
    private static @Nullable RowCells subscription(DemoNode node) {
        RowCells status = node.status();
        RowCells delivery = status == null ? null : status.part("delivery");
        List<RowCells> rows = delivery == null ? List.of() : delivery.rows("subscriptions");
        return rows.isEmpty() ? null : rows.getFirst();
    }

    /** Polls the node's status until a condition holds. */
    private void await(DemoNode node, String failure, BooleanSupplier condition)
            throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + duration.plus(STEP_TIMEOUT).toNanos();
        do {
            Thread.sleep(POLL_INTERVAL);
            if (isInterrupted) {
                throw new CancellationException();
            }
            if (deadlineNanos - System.nanoTime() <= 0) {
                throw new IOException(failure);
            }
            node.look();
        } while (!condition.getAsBoolean());
    }

    private void say(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }

    /** The steps of one run. */
    private final class Script {
        private final DemoNode node;
        private final DemoPublisher publisher;
        private final DemoSubscriber subscriber;
        private final DemoDeliveryTable table = new DemoDeliveryTable(System.nanoTime());

        Script(DemoNode node, DemoPublisher publisher, DemoSubscriber subscriber) {
            this.node = node;
            this.publisher = publisher;
            this.subscriber = subscriber;
        }

        void play() throws IOException, InterruptedException {
            announce("1. The subscriber is healthy.");
            step(10, "no event was delivered", () -> subscriber.accepted() > 0);

            int capacity = Math.clamp(Math.round(SLOW_PART * table.publishedPerSecond()), 1, PUBLISHED_PER_SECOND);
            announce("2. It slows down, and responds with 503 above " + capacity + " events/s. The pace follows.");
            subscriber.serve(capacity);
            step(25, "the pace did not fall", () -> hasState("slowed") || hasState("down"));

            announce("3. It dies. Headgate only probes it, and keeps accepting events.");
            subscriber.close();
            step(15, "the subscriber was not reported as down", () -> hasState("down"));

            announce("4. It returns. The pace rises gradually, so the backlog does not flood it.");
            subscriber.serve(HEALTHY_CAPACITY);
            step(45, "the pace did not recover", () -> hasState("slowed") || hasState("active"));

            publisher.stop();
            announce("5. The client stops publishing.");
            step(0, "acknowledged events did not arrive", () -> missing() == 0);
            say("\n" + publisher.acknowledged().size() + " events were acknowledged, and the subscriber has them all: "
                    + missing() + " lost, " + subscriber.duplicates() + " received twice.");
        }

        private void announce(String title) {
            say("\n" + title + "\n" + DemoDeliveryTable.HEADING);
        }

        /** Prints rows for a percentage of the duration, and until the effect shows. */
        private void step(int percent, String failure, BooleanSupplier effect)
                throws IOException, InterruptedException {
            long endNanos = System.nanoTime() + duration.toNanos() / 100 * percent;
            await(node, failure, () -> {
                RowCells row = subscription(node);
                long nowNanos = System.nanoTime();
                // A step ends only with a row, so that no row mixes two steps.
                if (row == null || !table.isDue(nowNanos)) {
                    return false;
                }
                var totals = new DemoDeliveryTable.Totals(
                        nowNanos, publisher.acknowledged().size(), subscriber.accepted(), subscriber.rejected());
                say(table.row(totals, row.text("state"), row.decimal("rate"), row.count("backlog")));
                return endNanos - nowNanos <= 0 && effect.getAsBoolean();
            });
        }

        private boolean hasState(String state) {
            RowCells row = subscription(node);
            return row != null && row.text("state").equals(state);
        }

        private long missing() {
            return subscriber.missing(publisher.acknowledged());
        }
    }
}
