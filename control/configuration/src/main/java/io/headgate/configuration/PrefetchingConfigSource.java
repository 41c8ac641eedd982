package io.headgate.configuration;

import io.headgate.base.Attempt;
import io.headgate.configuration.file.FileChangeDetector;
import io.headgate.configuration.read.ConfigCache;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A configuration source that starts its first read on a thread of its own while the rest of the node starts. If a file
 * has changed since then, everything is read again. Confined to one thread, apart from that first read.
 */
final class PrefetchingConfigSource implements ConfigSource {
    /** @param seen the files as they were before they were read */
    private record Reading(ConfigResult result, Set<Path> files, FileChangeDetector seen, ConfigCache accepted) {}

    private final ConfigSource source;

    /** Null when it has been asked for. */
    private @Nullable CompletableFuture<Attempt<Reading>> first;

    /** Starts reading {@code source} in the background. The caller must not use or share it afterwards. */
    PrefetchingConfigSource(ConfigSource source) {
        this.source = source;
        var reading = new CompletableFuture<Attempt<Reading>>();
        first = reading;
        Thread.ofPlatform()
                .daemon()
                .name("headgate-configuration")
                .start(() -> reading.complete(Attempt.at(() -> read(source))));
    }

    private static Reading read(ConfigSource source) {
        Set<Path> files = new LinkedHashSet<>();
        var seen = new FileChangeDetector();
        var accepted = new ConfigCache();
        ConfigResult result = source.read(
                file -> {
                    files.add(file);
                    seen.opening(file);
                },
                accepted);
        return new Reading(result, files, seen, accepted);
    }

    @Override
    public ConfigResult read(Consumer<Path> opening, ConfigCache accepted) {
        CompletableFuture<Attempt<Reading>> begun = first;
        first = null;
        if (begun != null && begun.join() instanceof Attempt.Made<Reading>(var reading)) {
            accepted.takeOver(reading.accepted());
            // Report the files before checking them, so that the caller detects any change after the check.
            reading.files().forEach(opening);
            if (!reading.seen().haveChanged()) {
                return reading.result();
            }
        }
        return source.read(opening, accepted);
    }
}
