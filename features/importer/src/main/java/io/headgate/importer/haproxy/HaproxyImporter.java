package io.headgate.importer.haproxy;

import io.headgate.importer.Importer;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceFiles;
import java.nio.file.Path;
import java.util.Map;

/** Translates a configuration of HAProxy. Immutable. */
public final class HaproxyImporter implements Importer {
    private final Map<String, String> environment;

    /** Creates an importer that expands the environment variables of this process. */
    public HaproxyImporter() {
        this(System.getenv());
    }

    HaproxyImporter(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    @Override
    public OutputConfig translate(Path file, SourceFiles files, Ledger ledger) {
        var output = new OutputConfig();
        HaproxyFile source = HaproxyParser.parse(file, files, ledger, environment, output);
        new FrontendTranslator(source, output).translate();
        output.tracing().finish();
        source.maps().removeUnused();
        source.sections().forEach(section -> HaproxyVerdicts.complete(section, source));
        return output;
    }
}
