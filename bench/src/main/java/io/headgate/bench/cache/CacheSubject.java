package io.headgate.bench.cache;

import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Path;

/** A caching proxy under test. It keeps its origin connections alive, writes no log, and compresses {@code /text/}. */
interface CacheSubject extends BenchSubject {
    int GZIP_LEVEL = 5;

    /**
     * The values from which a subject's configuration is generated.
     *
     * @param cacheMib the size of the cache; 0 disables it
     */
    record Settings(Path directory, int port, int originPort, int cacheMib) {
        /** Returns the directory for a subject that stores responses in files. */
        Path entries() {
            return directory.resolve("entries");
        }
    }

    /** Writes the configuration, and returns the command that runs it in the foreground. */
    ServerLaunch configure(Settings settings) throws IOException;
}
