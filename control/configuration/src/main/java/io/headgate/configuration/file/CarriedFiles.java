package io.headgate.configuration.file;

import io.headgate.configuration.yaml.YamlValue;
import java.nio.file.Path;

/** Finds the files that travel with a revision of the shared configuration, by the names that it uses for them. */
public interface CarriedFiles {
    /** For a configuration that carries no files. */
    CarriedFiles NONE = new CarriedFiles() {
        @Override
        public Lookup find(String name, FileUse use, YamlValue namedBy) {
            return Lookup.LOCAL;
        }

        @Override
        public Lookup findIncluded(Path zoneFile, String name) {
            return Lookup.LOCAL;
        }

        @Override
        public boolean holds(Path path) {
            return false;
        }

        @Override
        public boolean isCurrent(Path path) {
            return true;
        }
    };

    /** The meaning of a file name. */
    sealed interface Lookup {
        Lookup LOCAL = new NotCarried();

        /** The name means a file of the machine that reads the configuration. */
        record NotCarried() implements Lookup {}

        /** The name means a carried file, which may be used in this way. */
        record CarriedAt(Path path) implements Lookup {}

        /** The name must not be used in this way. */
        record Forbidden(String reason) implements Lookup {}
    }

    /** Looks up a name as the configuration has it. */
    Lookup find(String name, FileUse use, YamlValue namedBy);

    /** Looks up the name in an {@code $INCLUDE}. A carried zone file can include only carried files. */
    Lookup findIncluded(Path zoneFile, String name);

    /** Returns whether a path leads into the namespace of carried files, which only {@link #find} may give out. */
    boolean holds(Path path);

    /** Returns whether what an earlier read compiled from this path may be reused if the file is unchanged. */
    boolean isCurrent(Path path);
}
