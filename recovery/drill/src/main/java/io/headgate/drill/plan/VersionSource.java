package io.headgate.drill.plan;

import io.headgate.probe.ValueExtractor;
import java.util.List;

/** Specifies how to query an application's version at each site: from a pool's endpoints, or with a command. */
public sealed interface VersionSource {
    /**
     * Every endpoint that a pool has there says it.
     *
     * @param path what it is asked for
     * @param taking where the version stands in the answer
     */
    record Endpoints(String pool, String path, ValueExtractor taking) implements VersionSource {}

    /** A program says it in its last line, of the site that it finds in {@code HEADGATE_SITE}. */
    record Command(List<String> words) implements VersionSource {
        public Command {
            words = List.copyOf(words);
        }
    }
}
