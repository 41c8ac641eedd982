package io.headgate.rollout.probation;

import io.headgate.component.CandidateObserver;
import io.headgate.configuration.ConfigReloader;
import io.headgate.configuration.model.Configuration;
import io.headgate.rollout.analysis.NodeCounters;
import io.headgate.telemetry.EventLog;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The parts of a standalone node that its probation uses.
 *
 * @param file the configuration file
 * @param data the data directory
 * @param stateFile keeps the accepted text
 * @param isSuccessor whether this process is taking over from another one
 * @param counters reads the node's current counters
 * @param nanos a monotonic clock
 */
public record ProbationEnvironment(
        Path file,
        Path data,
        Path stateFile,
        boolean isSuccessor,
        ConfigReloader reloader,
        Supplier<NodeCounters> counters,
        Review review,
        CandidateObserver observer,
        EventLog events,
        InstantSource clock,
        LongSupplier nanos) {

    /** Finds the harm that a change is known to do before it is served. */
    @FunctionalInterface
    public interface Review {
        /** Returns the reasons not to serve {@code next}. May block while it probes endpoints. */
        List<String> objections(Configuration accepted, Configuration next);
    }
}
