package io.headgate.rollout.probation;

import io.headgate.base.ErrorText;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.ConfigSource;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.rollout.state.Rollout;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Activates the accepted version of a file or a candidate, and tells the analysis which one the traffic belongs to.
 * Confined to the thread that changes the configuration.
 */
final class ServedVersions {
    private final ProbationEnvironment node;

    /** Null until a version has been activated, or read from the stored copy. */
    private @Nullable ConfigFileVersion accepted;

    /** The version that is served in place of the accepted one; null for none. */
    private @Nullable ConfigFileVersion candidate;

    /** The id of the rollout of the last candidate. */
    private String candidateRollout = "";

    /** The last valid configuration in the file, whose drains and tokens apply whichever version is served. */
    private @Nullable Configuration latest;

    /** Null until a version is served, and while the accepted one has no policy. */
    private @Nullable ProbationAnalysis analysis;

    ServedVersions(ProbationEnvironment node) {
        this.node = node;
    }

    @Nullable
    ProbationAnalysis analysis() {
        return analysis;
    }

    boolean hasCandidate() {
        return candidate != null;
    }

    void keepUrgentPartsOf(ConfigFileVersion version) {
        latest = version.configuration();
    }

    /** Reads a text in place of the file's. */
    ConfigResult read(String text) {
        return node.reloader().read(ConfigSource.ofText(node.file(), text, node.data()));
    }

    /**
     * Returns the accepted version, which a starting node reads from its stored text.
     *
     * @throws IOException if that text is no longer valid
     */
    ConfigFileVersion accepted(String text) throws IOException {
        if (accepted == null) {
            accepted = readValid(text);
        }
        return accepted;
    }

    private ConfigFileVersion readValid(String text) throws IOException {
        return switch (read(text)) {
            case ConfigResult.Valid valid -> new ConfigFileVersion(text, valid);
            case ConfigResult.Invalid(var problems) ->
                throw new IOException(problems.stream()
                        .filter(problem -> problem.severity() == ConfigProblem.Severity.ERROR)
                        .findFirst()
                        .orElseThrow()
                        .toString());
        };
    }

    /**
     * Activates a version as the accepted one, and returns whether it is active.
     *
     * @param keepsBaseline whether it treats requests as the accepted version does
     */
    boolean adopt(ConfigFileVersion version, boolean keepsBaseline) {
        node.observer().loading(/* rollout= */ null);
        if (!node.reloader().activate(version.read())) {
            return false;
        }
        analysis = keepsBaseline ? analysis : null;
        serveAccepted(version);
        return true;
    }

    private void serveAccepted(ConfigFileVersion version) {
        accepted = version;
        candidate = null;
        if (version.configuration().rollout() == null) {
            analysis = null;
        } else if (analysis == null) {
            analysis = new ProbationAnalysis(
                    version.configuration(), node.counters().get(), node.nanos().getAsLong());
        } else {
            analysis.serveAccepted(
                    version.configuration(), node.counters().get(), node.nanos().getAsLong());
        }
    }

    /** Activates the file of a rollout, and returns whether it is active. */
    boolean serveCandidate(ConfigFileVersion version, Rollout rollout) {
        ProbationAnalysis running = Objects.requireNonNull(analysis);
        // An outage that has begun since the last interval is not the candidate's fault.
        running.sample(node.counters().get(), node.nanos().getAsLong());
        node.observer().loading(rollout.id());
        if (!node.reloader().activate(version.read())) {
            return false;
        }
        candidate = version;
        candidateRollout = rollout.id();
        running.serveCandidate(
                version.configuration(),
                rollout,
                node.counters().get(),
                node.nanos().getAsLong());
        return true;
    }

    /** Activates the candidate's text with its current referenced files, and returns whether it is active. */
    boolean refreshCandidate(ConfigFileVersion version) {
        node.observer().loading(candidateRollout);
        if (!node.reloader().activate(version.read())) {
            return false;
        }
        candidate = version;
        Objects.requireNonNull(analysis).refreshCandidate(version.configuration());
        return true;
    }

    /** Makes the candidate the accepted version, and returns it. */
    ConfigFileVersion acceptCandidate() {
        ConfigFileVersion version = Objects.requireNonNull(candidate);
        Objects.requireNonNull(analysis).acceptCandidate();
        node.observer().accepted();
        serveAccepted(version);
        return version;
    }

    /**
     * Activates the accepted text with its current referenced files. If that fails while a candidate is served, it
     * activates the accepted configuration with the files that it had.
     *
     * @throws IOException if it has activated nothing
     */
    void restore(String text) throws IOException {
        try {
            activate(readValid(text));
        } catch (IOException failed) {
            if (candidate == null) {
                throw failed;
            }
            activate(Objects.requireNonNull(accepted));
            node.events()
                    .publish(
                            NodeEvent.Kind.PROBLEM,
                            "the accepted configuration is served from memory, and would not load after a restart: "
                                    + ErrorText.of(failed));
        }
    }

    private void activate(ConfigFileVersion version) throws IOException {
        node.observer().loading(/* rollout= */ null);
        Optional<String> problem = node.reloader()
                .tryActivate(latest == null ? version.configuration() : version.withUrgentPartsOf(latest));
        if (problem.isPresent()) {
            throw new IOException(problem.get());
        }
        serveAccepted(version);
    }
}
