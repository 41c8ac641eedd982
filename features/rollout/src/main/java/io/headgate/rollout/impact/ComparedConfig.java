package io.headgate.rollout.impact;

import io.headgate.configuration.model.Configuration;
import io.headgate.dns.zone.ZoneFile;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One side of a change, as read on a machine that may not be a node.
 *
 * @param zoneFiles returns a zone file that was not on this machine, if it can be read in another way
 * @param isSocketOfNodes whether nodes resolve a Unix socket to this path too
 */
record ComparedConfig(
        Configuration configuration,
        Function<Path, Optional<ZoneFile.Text>> zoneFiles,
        Predicate<Path> isSocketOfNodes) {
    /** Returns a configuration that a node has read for itself. */
    static ComparedConfig local(Configuration configuration) {
        return new ComparedConfig(configuration, _ -> Optional.empty(), _ -> true);
    }
}
