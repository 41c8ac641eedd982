package io.headgate.fleet.membership;

import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.config.Candidate;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.config.RevisionDrains;
import io.headgate.fleet.secrets.FleetSecrets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's complete copy of the shared configuration and the fleet secrets, in memory and in its data directory.
 * Immutable.
 *
 * @param objects the text of every object of {@code revision}, by {@link ConfigObjectId}
 * @param secret the active secret in hexadecimal; earlier releases save only this one
 * @param secrets all accepted secrets; derived from {@code secret} if they were not saved
 * @param drains those of the newest revision, which is later than {@code revision} if the node has rejected it
 */
public record LocalConfigCopy(
        ConfigRevision revision,
        SortedMap<String, String> objects,
        String secret,
        @Nullable FleetSecrets secrets,
        @Nullable RevisionDrains drains) {
    private static final Logger LOG = LoggerFactory.getLogger(LocalConfigCopy.class);
    private static final String NAME = "shared-configuration.json";

    public LocalConfigCopy {
        Objects.requireNonNull(revision, "revision");
        objects = new TreeMap<>(objects);
        secrets = FleetSecrets.of(secret, secrets);
        drains = drains == null ? RevisionDrains.NONE : drains;
    }

    public static LocalConfigCopy of(ConfigRevision revision, SortedMap<String, String> objects, FleetSecrets secrets) {
        return new LocalConfigCopy(revision, objects, secrets.used().hex(), secrets, RevisionDrains.NONE);
    }

    /** Returns this copy with the given secrets. */
    public LocalConfigCopy with(FleetSecrets now) {
        return now.equals(secrets) ? this : of(revision, objects, now).with(drains());
    }

    public LocalConfigCopy with(RevisionDrains newest) {
        return new LocalConfigCopy(revision, objects, secret, secrets, newest);
    }

    /**
     * Returns this copy with a candidate's objects. The result has the same revision number, and must not be saved.
     *
     * @param id distinguishes the candidate from all others
     */
    public LocalConfigCopy with(String id, Candidate candidate) {
        var difference = candidate.on(objects);
        SortedMap<String, String> texts = new TreeMap<>(objects);
        SortedMap<String, ConfigRevision.ObjectRef> versions = new TreeMap<>(revision.objects());
        difference.removed().forEach(object -> {
            texts.remove(object.toString());
            versions.remove(object.toString());
        });
        difference.written().forEach((object, text) -> {
            texts.put(object.toString(), text);
            versions.put(object.toString(), new ConfigRevision.ObjectRef(revision.number() + 1, "candidate-" + id));
        });
        var changed = new ConfigRevision(
                revision.number(),
                revision.id(),
                revision.time(),
                revision.author(),
                revision.message(),
                versions,
                revision.lastRollback());
        return new LocalConfigCopy(changed, texts, secret, secrets, drains);
    }

    /** Returns the names of the objects of one kind. */
    public List<String> names(ObjectKind<?> kind) {
        return ConfigObjectId.ofKind(kind.key(), objects).keySet().stream()
                .map(id -> ConfigObjectId.parse(id).name())
                .toList();
    }

    @Override
    public RevisionDrains drains() {
        return Objects.requireNonNull(drains);
    }

    @Override
    public FleetSecrets secrets() {
        return Objects.requireNonNull(secrets);
    }

    /** Loads the saved copy; empty if it is missing or unreadable. */
    public static Optional<LocalConfigCopy> load(Path directory) {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        return switch (Attempt.at(() -> Json.read(Files.readAllBytes(file), LocalConfigCopy.class))) {
            // A file that contains JSON null counts as missing.
            case Attempt.Made<LocalConfigCopy>(var copy) -> Optional.ofNullable(copy);
            case Attempt.Failed<LocalConfigCopy>(var why) -> {
                LOG.warn("cannot parse the local configuration copy {}: {}; waiting for the store instead", file, why);
                yield Optional.empty();
            }
        };
    }

    /** Saves this copy, and atomically replaces the previous one. */
    public void saveTo(Path directory) throws IOException {
        PrivateFiles.replace(directory.resolve(NAME), Json.line(this).getBytes(StandardCharsets.UTF_8));
    }
}
