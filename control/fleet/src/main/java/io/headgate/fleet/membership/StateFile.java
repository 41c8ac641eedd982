package io.headgate.fleet.membership;

import io.headgate.base.Attempt;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** A record that a node saves as JSON in its data directory. Confined to its owner; blocks. */
final class StateFile<T> {
    private final Path file;
    private final EventLog events;
    private T saved;
    private boolean isUnreadable;
    private boolean isFailing;

    /** Reads the file. If it is missing or unreadable, the value is {@code empty}. */
    StateFile(Path file, Class<T> type, T empty, EventLog events) {
        this.file = file;
        this.events = events;
        saved = empty;
        if (Files.exists(file)) {
            switch (Attempt.at(() -> Objects.requireNonNull(Json.read(Files.readAllBytes(file), type), "no value"))) {
                case Attempt.Made<T>(var value) -> saved = value;
                case Attempt.Failed<T>(var why) -> {
                    isUnreadable = true;
                    events.publish(
                            NodeEvent.Kind.PROBLEM,
                            "cannot read " + file + ": " + why + ". The node rebuilds it from the store.");
                }
            }
        }
    }

    T saved() {
        return saved;
    }

    boolean isUnreadable() {
        return isUnreadable;
    }

    /** Saves a value durably, unless the file has it. Logs the first of consecutive failures. */
    void save(T value) {
        if (value.equals(saved) && !isUnreadable) {
            return;
        }
        try {
            PrivateFiles.replace(file, Json.line(value).getBytes(StandardCharsets.UTF_8));
            saved = value;
            isUnreadable = false;
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                events.publish(
                        NodeEvent.Kind.PROBLEM,
                        "could not save " + file + ": " + ErrorText.of(file, e)
                                + ". After a restart without the store, the node may send clients to the wrong site.");
            }
            isFailing = true;
        }
    }
}
