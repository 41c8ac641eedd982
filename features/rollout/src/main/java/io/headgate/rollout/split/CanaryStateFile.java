package io.headgate.rollout.split;

import io.headgate.base.Attempt;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file in which a node keeps the last known states of its canaries. Confined to one thread at a time. */
final class CanaryStateFile {
    private static final Logger LOG = LoggerFactory.getLogger(CanaryStateFile.class);

    /** A node saves a revision some seconds after it serves it, and may restart with the one that had the canary. */
    private static final long REMOVAL_DELAY_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Path file;
    private final boolean isInFleet;
    private List<BackendCanary> saved = List.of();
    private long currentNanos;
    private boolean isFailing;

    private record Content(List<BackendCanary> canaries) {
        Content {
            canaries = List.copyOf(canaries);
        }
    }

    CanaryStateFile(Path file, boolean isInFleet) {
        this.file = file;
        this.isInFleet = isInFleet;
    }

    /** Returns the saved states; none if the file is missing or damaged. */
    List<BackendCanary> load(long nowNanos) {
        currentNanos = nowNanos;
        if (Files.exists(file)) {
            switch (Attempt.at(
                    () -> Json.read(Files.readAllBytes(file), Content.class).canaries())) {
                case Attempt.Made<List<BackendCanary>>(var canaries) -> saved = canaries;
                case Attempt.Failed<List<BackendCanary>>(var why) ->
                    LOG.warn("cannot parse the state file {}: {}; the states of its canaries are unknown", file, why);
            }
        }
        return saved;
    }

    /** Saves the states if they have changed. After a failure, the next call tries again. */
    void save(List<BackendCanary> states, long nowNanos) {
        if (states.equals(saved)) {
            currentNanos = nowNanos;
            return;
        }
        if (isInFleet && saved.containsAll(states) && nowNanos - currentNanos < REMOVAL_DELAY_NANOS) {
            return;
        }
        try {
            PrivateFiles.replace(file, Json.line(new Content(states)).getBytes(StandardCharsets.UTF_8));
            saved = states;
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn(
                        "cannot write the state file {}: {}; a restart would lose the states of the canaries",
                        file,
                        ErrorText.of(e));
            }
            isFailing = true;
        }
    }
}
