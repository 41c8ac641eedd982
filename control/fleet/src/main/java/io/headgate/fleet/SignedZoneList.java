package io.headgate.fleet;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * The keys of the DNSSEC entries in the store, which a node reads with its configuration and saves beside it. A zone
 * stays signed when its setting is removed, so the configuration alone does not show that a node needs these entries.
 * One thread at a time updates it; any thread reads it.
 */
final class SignedZoneList {
    private final Path file;
    private final EventLog events;
    private volatile Set<String> keys = Set.of();

    SignedZoneList(Path data, EventLog events) {
        this.events = events;
        file = data.resolve("dnssec-entries");
        try {
            if (Files.exists(file)) {
                keys = Set.copyOf(Files.readAllLines(file));
            }
        } catch (IOException e) {
            report("read", e);
        }
    }

    Set<String> keys() {
        return keys;
    }

    void update(Collection<String> stored) {
        Set<String> next = Set.copyOf(stored);
        if (!next.equals(keys)) {
            keys = next;
            try {
                PrivateFiles.replace(
                        file, String.join("\n", new TreeSet<>(next)).getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                report("save", e);
            }
        }
    }

    private void report(String verb, IOException failure) {
        events.publish(
                NodeEvent.Kind.PROBLEM,
                "cannot " + verb + " " + file + ": " + ErrorText.of(file, failure)
                        + ". Check the permissions and free space of the data directory.");
    }
}
