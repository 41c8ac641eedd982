package io.headgate.node.transfer;

import io.headgate.base.Attempt;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import io.headgate.dns.transfer.SerialAssignment;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The latest serial that a node has seen for each zone, in its data directory. A zone stays after its transfers are
 * removed, because a rollback may bring them back. Confined to one thread at a time; blocks.
 */
final class SerialFile {
    private static final int FORMAT = 1;

    private record Saved(int format, SortedMap<String, SerialAssignment> zones) {}

    private final Path directory;
    private final Path file;
    private final EventLog events;
    private Map<String, SerialAssignment> saved = Map.of();
    private boolean isFailing;

    SerialFile(Path data, String stateName, EventLog events) {
        directory = data.resolve("transfers");
        file = directory.resolve(stateName + ".json");
        this.events = events;
    }

    /** Returns nothing if the file is missing or unreadable. */
    Map<String, SerialAssignment> read() {
        if (Files.exists(file)) {
            switch (Attempt.at(() -> Map.copyOf(Json.read(Files.readAllBytes(file), Saved.class).zones))) {
                case Attempt.Made<Map<String, SerialAssignment>>(var zones) -> saved = zones;
                case Attempt.Failed<Map<String, SerialAssignment>>(var why) ->
                    events.publish(
                            NodeEvent.Kind.PROBLEM,
                            "cannot read " + file + ": " + why
                                    + ". Check in headgate status that no secondary is ahead.");
            }
        }
        return saved;
    }

    /** A failure is logged, but stops no transfer: a full disk must not keep a drain from the secondaries. */
    void save(Map<String, SerialAssignment> zones) {
        if (zones.equals(saved)) {
            return;
        }
        try {
            PrivateFiles.createDirectories(directory);
            PrivateFiles.replace(
                    file, Json.line(new Saved(FORMAT, new TreeMap<>(zones))).getBytes(StandardCharsets.UTF_8));
            saved = Map.copyOf(zones);
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                events.publish(
                        NodeEvent.Kind.PROBLEM,
                        "could not save " + file + ": " + ErrorText.of(file, e)
                                + ". After a restart, the node may serve an older serial than its secondaries have.");
            }
            isFailing = true;
        }
    }
}
