package io.headgate.ratelimit.simulation;

import io.headgate.limit.RateShare;
import io.headgate.ratelimit.share.DivisionRound;
import io.headgate.ratelimit.share.ShareFraction;
import io.headgate.ratelimit.share.ShareHolder;
import io.headgate.ratelimit.simulation.SimulatedShareFleet.Step;
import io.headgate.specs.Model;
import io.headgate.specs.Outcome;
import io.headgate.specs.Result;
import io.headgate.specs.Tlc;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Records a run of {@link SimulatedShareFleet} as a trace of the specification {@code LeasedRates}, and checks with TLC
 * that the trace is a behaviour of that specification.
 *
 * <p>The specification lets holders use a little more than nodes do, and never less: parts are rounded up, leases are
 * not shortened for clock drift, and savings need no bucket to be spent. So a run that it refuses is one in which a
 * node has done what it must not.
 */
final class RecordedRun implements SimulatedShareFleet.Witness {
    /** Parts of a request: what a share is rounded to. */
    private static final long REQUEST = 10_000_000;

    /** The parts by which an amount may differ from the exact one: a bucket counts in units of 1/1024 request. */
    private static final long ROUNDING = REQUEST / 1024;

    /** A tick of the specification. */
    static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long DURATION = SimulatedShareFleet.TTL_NANOS / TICK_NANOS;
    private static final Path SPECIFICATIONS = Path.of("../../proof/specs/spec").toAbsolutePath();
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** One step, as a record of TLA+. */
    record Line(String kind, String fields) {
        private static Line of(String kind, String node, String more) {
            return new Line(kind, "node |-> \"" + node + "\"" + more);
        }

        @Override
        public String toString() {
            return "[kind |-> \"" + kind + "\", " + fields + "]";
        }
    }

    /** What the specification knows of a node, as far as lines depend on it. */
    private static final class Holder {
        private long lease;
        /** Whether its process has begun since it joined. */
        private boolean isNew = true;

        private boolean hasSnapshot;
        private long left;
        private long askedAt;
        private boolean isAsking;
        private boolean hasNews;

        /** What numbers its versions have in the specification, which knows nothing of those under lost leases. */
        private final Map<Long, Integer> versions = new HashMap<>();
    }

    private final RateShare limit;
    private final int nodes;
    private final LongSupplier nowNanos;
    private final Map<String, Holder> holders = new HashMap<>();
    private final List<Line> lines = new ArrayList<>();
    private long now;

    /** @param nowNanos true time, in whole ticks */
    RecordedRun(RateShare limit, int nodes, LongSupplier nowNanos) {
        this.limit = limit;
        this.nodes = nodes;
        this.nowNanos = nowNanos;
    }

    List<Line> lines() {
        return List.copyOf(lines);
    }

    @Override
    public void onStep(Step step) {
        pass();
        String node = step.node();
        Holder its = holders.computeIfAbsent(node, _ -> new Holder());
        switch (step) {
            case Step.Admitted _ -> add("admit", node);
            case Step.Restarted _ -> {
                add(its.hasSnapshot ? "resume" : "restart", node);
                its.hasSnapshot = false;
                lose(its);
                its.isNew = true;
            }
            case Step.Leased(var _, var lease) -> {
                if (!its.isNew) {
                    add("lose", node);
                    lose(its);
                }
                its.isNew = false;
                its.lease = lease;
                its.left = DURATION;
                add("join", node);
            }
            case Step.Asked _ -> {
                if (its.isAsking) {
                    add("forget", node);
                }
                its.isAsking = true;
                its.askedAt = now;
                add("ask", node);
            }
            case Step.Saved _ -> {
                its.hasSnapshot = true;
                add("snapshot", node);
            }
            case Step.Renewed _ -> add("renew", node);
            case Step.Learned _ -> {
                its.isAsking = false;
                its.left = Math.max(0, DURATION - (now - its.askedAt));
                add("learn", node);
            }
            case Step.Given(var _, var version, var lease, var leased, var tokens) -> {
                if (lease == its.lease && !its.isNew) {
                    its.versions.put(version, its.versions.size() + 1);
                    // A floor comes with the first version. In the specification it is there, and full, from the start.
                    long delivered = Math.max(0, parts(tokens) - (version == 1 ? floorBurst() : 0));
                    String share = ", rate |-> " + rate(leased.rate()) + ", burst |-> " + burst(leased.burst());
                    lines.add(Line.of("give", node, share + ", tokens |-> " + delivered));
                }
            }
            case Step.Adopted(var _, var version, var released) -> {
                Integer known = its.versions.get(version);
                if (known != null) {
                    its.hasNews = true;
                    lines.add(Line.of("adopt", node, ", version |-> " + known + ", tokens |-> " + parts(released)));
                }
            }
            case Step.Confirmed _ -> {
                if (its.hasNews) {
                    its.hasNews = false;
                    add("confirm", node);
                }
            }
        }
    }

    private void add(String kind, String node) {
        lines.add(Line.of(kind, node, ""));
    }

    private static void lose(Holder holder) {
        holder.left = 0;
        holder.isAsking = false;
        holder.hasNews = false;
    }

    /** Time passes in steps that end where somebody's lease does. */
    private void pass() {
        long until = nowNanos.getAsLong() / TICK_NANOS;
        while (now < until) {
            // TLC's integers have 32 bits.
            long ticks = Math.min(until - now, DURATION);
            for (Holder holder : holders.values()) {
                ticks = holder.left > 0 ? Math.min(ticks, holder.left) : ticks;
            }
            for (Holder holder : holders.values()) {
                holder.left = Math.max(0, holder.left - ticks);
            }
            lines.add(new Line("pass", "ticks |-> " + ticks));
            now += ticks;
        }
    }

    private double wholeRate() {
        return limit.perSecond() * REQUEST * TICK_NANOS / TimeUnit.SECONDS.toNanos(1);
    }

    /** Returns the parts of a request that a node refills in a tick. Its margin for drift leaves room to round up. */
    private long rate(long part) {
        return (long) Math.ceil(wholeRate() * part / ShareFraction.WHOLE * (1 - ShareHolder.DRIFT_PPM / 1e6));
    }

    private long burst(long part) {
        return parts((double) part / ShareFraction.WHOLE);
    }

    /** Converts a fraction of the burst to parts of a request, rounded up. */
    private long parts(double fraction) {
        return (long) Math.ceil(limit.burst() * REQUEST * fraction);
    }

    /** With fewer nodes than places for floors, there are floors if the burst has room for all of them. */
    private long floorBurst() {
        return limit.burst() >= 16 ? burst((long) Math.ceil(ShareFraction.WHOLE / limit.burst())) : 0;
    }

    /** Whether the specification allows all of these lines; if not, its result tells how far it came. */
    boolean isAllowed(List<Line> its) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("run-");
        // What rounding up gives all of them together.
        long slack = 2L * nodes;
        try {
            Files.writeString(folder.resolve("Run.tla"), module(its));
            Files.writeString(folder.resolve("LeasedRatesRun.tla"), common());
            Files.writeString(folder.resolve("run.cfg"), """
                    INIT RunInit
                    NEXT RunNext
                    INVARIANT Unfinished
                    CONSTANTS
                        Holders <- RunHolders
                        Rate = %d
                        Burst = %d
                        Duration = %d
                        Fast = 1
                        Floors <- RunFloors
                        MaxVersions <- RunVersions
                        MaxTerms = 1000000
                        Renewing <- RunHolders
                        Features = {"full-start", "idle-credit", "release", "snapshot"}
                        Removed = {}
                        Request = %d
                        Rounding = %d
                        Happened <- RunHappened
                    """.formatted(
                            (long) wholeRate(), burst(ShareFraction.WHOLE) + slack, DURATION, REQUEST, ROUNDING));
            Result result =
                    new Tlc(SPECIFICATIONS, /* workers= */ 1, PATIENCE).run(new Model("Run", "run", folder), _ -> {});
            return switch (result.outcome()) {
                case Outcome.Refuted _ -> true;
                case Outcome.Holds() -> {
                    // The depth also counts collections, which are not lines.
                    int stuck = Math.min(result.depth() - 1, its.size() - 1);
                    System.err.println("refused at or shortly before step " + stuck + " of " + its.size() + ": "
                            + its.subList(Math.max(0, stuck - 10), stuck + 1));
                    yield false;
                }
                case Outcome.Undecided(var reason) -> throw new AssertionError(reason);
            };
        } finally {
            for (String file : List.of("Run.tla", "LeasedRatesRun.tla", "run.cfg")) {
                Files.deleteIfExists(folder.resolve(file));
            }
            Files.deleteIfExists(folder);
        }
    }

    private static String common() throws IOException {
        try (var in = Objects.requireNonNull(
                RecordedRun.class.getResourceAsStream("/io/headgate/ratelimit/LeasedRatesRun.tla"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String module(List<Line> its) {
        return """
                ---- MODULE Run ----
                EXTENDS LeasedRatesRun
                RunHolders == {%s}
                RunFloors == [h \\in RunHolders |-> [rate |-> %d, burst |-> %d]]
                RunVersions == [h \\in RunHolders |-> 1000000]
                \\* TLC works out a constant once, but what the configuration puts in the place of one at every use.
                Steps == <<
                %s >>
                RunHappened == Steps
                ====
                """.formatted(
                IntStream.range(0, nodes).mapToObj(node -> "\"n" + node + "\"").collect(Collectors.joining(", ")),
                floorBurst() > 0 ? rate(DivisionRound.FLOOR_RATE / 4) : 0,
                floorBurst(),
                its.stream().map(Line::toString).collect(Collectors.joining(",\n")));
    }
}
