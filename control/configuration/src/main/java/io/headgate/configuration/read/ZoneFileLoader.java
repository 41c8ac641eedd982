package io.headgate.configuration.read;

import io.headgate.base.ErrorText;
import io.headgate.configuration.file.StableFiles;
import io.headgate.configuration.read.ConfigCache.Compiled;
import io.headgate.configuration.read.ConfigCache.Sources;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.HeapBudget;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.zone.InvalidZoneException;
import io.headgate.dns.zone.ZoneFile;
import io.headgate.dns.zone.ZoneFile.Outcome;
import io.headgate.dns.zone.ZoneFile.Remark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compiles a DNS zone from the zone file that the configuration names. Used for one read of a configuration. */
final class ZoneFileLoader {
    /**
     * Of an octet in the file, until the zone is served: short lines take as much again for names and for records, and
     * the same for the zone.
     */
    private static final int BYTES_PER_OCTET = 5;

    /** For a file that is written to while it is read. */
    private static final int MOST_TRIES = 3;

    private final YamlValue file;
    private final ReferencedFiles files;

    /** Told what is wrong with what does not stand in the file. */
    private final Consumer<List<InvalidZoneException.Problem>> besides;

    ZoneFileLoader(YamlValue file, ReferencedFiles files, Consumer<List<InvalidZoneException.Problem>> besides) {
        this.file = file;
        this.files = files;
        this.besides = besides;
    }

    /** @param isNewVersion whether an older version of the file is served */
    @Nullable
    Compiled compile(Path path, Sources sources, List<SteeredHost> hosts, boolean isNewVersion) {
        for (int i = 0; i < MOST_TRIES; i++) {
            var seen = new StableFiles();
            var text = new DiskZoneFile(path, files, seen, isNewVersion);
            if (!HeapBudget.hasBytes(text.octets() * BYTES_PER_OCTET)) {
                return file.error(Kind.FILE, "not enough memory to load " + path + ". Raise the heap size.");
            }
            Outcome outcome;
            try {
                outcome = ZoneFile.read(sources.apex(), text, sources.records(), hosts, sources.defaults());
            } catch (IOException e) {
                return file.error(Kind.FILE, path + " cannot be read: " + ErrorText.of(path, e));
            }
            if (seen.areSame(files.opening())) {
                return compiled(outcome, seen);
            }
        }
        return file.error(
                Kind.FILE, path + " kept changing while it was read. Write a new file and rename it into place.");
    }

    private @Nullable Compiled compiled(Outcome outcome, StableFiles seen) {
        return switch (outcome) {
            case Outcome.Read(var zone, var soa, var nameServers, var warnings) ->
                new Compiled(soa, zone, nameServers, seen, warnings);
            case Outcome.Refused(var problems) -> {
                refuse(problems);
                yield null;
            }
        };
    }

    private void refuse(List<Remark> problems) {
        List<InvalidZoneException.Problem> others = new ArrayList<>();
        for (Remark problem : problems) {
            if (problem.file().isEmpty()) {
                others.add(new InvalidZoneException.Problem(problem.name(), problem.message()));
            } else {
                file.problems().error(Kind.FILE, at(problem), file.path(), problem.message());
            }
        }
        besides.accept(others);
    }

    /** Tells what is worth knowing about a zone that is accepted. */
    static void warn(YamlValue file, List<Remark> warnings) {
        warnings.forEach(warning -> file.problems().warning(Kind.FILE, at(warning), file.path(), warning.message()));
    }

    private static SourcePosition at(Remark remark) {
        return new SourcePosition(remark.file(), remark.line(), remark.column());
    }
}
