package io.headgate.fleet.clock;

import io.headgate.fleet.clock.ClockReading.Peer;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The fleet's time on one node: the system's time, unless the other nodes disagree with that. One thread at a time
 * passes it their readings. Any thread may read the time, without a lock.
 */
public final class FleetClock implements InstantSource {
    private final ClockElection election;
    private final EventLog events;
    private final InstantSource system;
    private final LongSupplier nanoTime;

    private volatile ClockElection.Result result;
    private volatile ClockReading reading;

    public FleetClock(
            String node, @Nullable String site, EventLog events, InstantSource system, LongSupplier nanoTime) {
        election = new ClockElection(node, site);
        this.events = events;
        this.system = system;
        this.nanoTime = nanoTime;
        result = election.result();
        reading = election.reading();
    }

    @Override
    public long millis() {
        return result.millis(system.millis(), monotonicMillis());
    }

    @Override
    public Instant instant() {
        Instant own = system.instant();
        return own.plusMillis(result.millis(own.toEpochMilli(), monotonicMillis()) - own.toEpochMilli());
    }

    /** Returns false until a starting node has compared its clock. It must not act for the fleet before that. */
    public boolean isSettled() {
        return result.isSettled();
    }

    /** Returns the reading for this node's report. */
    public ClockReading reading() {
        return reading;
    }

    /** See {@link ClockElection#connect}. */
    public void connect(List<Peer> all) {
        election.connect(all, system.millis(), monotonicMillis());
        update();
    }

    /**
     * Takes the readings that the store has now, and returns whether {@link #reading} has changed.
     *
     * @param members returns the offsets of the store's members from this machine's clock; called only in a tie
     */
    public boolean poll(List<Peer> all, Supplier<List<Duration>> members) {
        ClockReading before = reading;
        election.poll(all, system.millis(), monotonicMillis());
        if (election.needsMembers()) {
            election.members(members.get(), system.millis(), monotonicMillis());
            election.poll(all, system.millis(), monotonicMillis());
        }
        update();
        return !reading.equals(before);
    }

    private void update() {
        boolean wasWrong = reading.offsetSeconds() != 0;
        result = election.result();
        reading = election.reading();
        String problem = reading.problem();
        if (problem != null && !wasWrong) {
            events.publish(NodeEvent.Kind.PROBLEM, problem + ". " + ClockStatus.ADVICE);
        } else if (problem == null && wasWrong) {
            events.publish(NodeEvent.Kind.STORE, "this node uses its own clock again");
        }
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }
}
