package io.headgate.configuration;

import io.headgate.configuration.file.ExposurePolicy;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.TopLevelReader.Scope;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** The source of a node's configuration, such as a file or the store. Confined to one thread. */
public interface ConfigSource {

    /**
     * Reads it as it is now.
     *
     * @param opening told of each file that matters to what comes of it, before it is looked at
     * @param accepted of the reading before
     */
    ConfigResult read(Consumer<Path> opening, ConfigCache accepted);

    /**
     * What people call the configuration that was read last.
     *
     * @param before what the one in force is called; 0 if there is none
     */
    default long revision(long before) {
        return before + 1;
    }

    /** What was read last has come into force, or has not and {@code problems} say why. */
    default void ended(List<String> problems) {}

    /** Returns a configuration with the drains of the one that was read last, even if that one was rejected. */
    default Configuration withDrains(Configuration configuration) {
        return configuration;
    }

    /** A file. */
    static ConfigSource of(Path file) {
        return (opening, accepted) -> ConfigReader.read(file, opening, accepted);
    }

    /**
     * A file that is read for the first time at once, on a thread of its own, while the caller goes on.
     *
     * @param data the node's data directory, which the file may not expose
     */
    static ConfigSource ahead(Path file, Path data) {
        ExposurePolicy policy = ExposurePolicy.of(file).withDataDirectory(data);
        return new PrefetchingConfigSource((opening, accepted) -> ConfigReader.read(file, policy, opening, accepted));
    }

    /**
     * A text that is read as if a file contained it: with this process's environment, and the current files that it
     * names.
     *
     * @param data the node's data directory, which the text may not expose
     */
    static ConfigSource ofText(Path file, String text, Path data) {
        ExposurePolicy policy = ExposurePolicy.of(file).withDataDirectory(data);
        return (opening, accepted) -> ConfigReader.readAs(file, text, policy, opening, accepted);
    }

    /**
     * A file to which a {@link ConfigOverlay} adds, and which therefore needs no listeners.
     *
     * @param data the node's data directory, which the file may not expose
     */
    static ConfigSource forOverlay(Path file, Path data) {
        ExposurePolicy policy = ExposurePolicy.of(file).withDataDirectory(data);
        return (opening, accepted) -> ConfigReader.read(file, policy, Scope.BASE, opening, accepted);
    }

    /** The default settings and nothing else, for a node that gets all its listeners from a {@link ConfigOverlay}. */
    static ConfigSource defaults() {
        return (_, _) -> ConfigReader.readDefaults();
    }
}
