package io.headgate.importer.caddy;

import io.headgate.importer.Importer;
import io.headgate.importer.caddy.handler.SiteContext;
import io.headgate.importer.caddy.request.CaddyMatchers;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyParser;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.SourceFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Translates a Caddyfile. Immutable. */
public final class CaddyImporter implements Importer {
    private final Map<String, String> environment;

    /** Takes the values of a Caddyfile's environment variables from this process. */
    public CaddyImporter() {
        this(System.getenv());
    }

    CaddyImporter(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    @Override
    public OutputConfig translate(Path file, SourceFiles files, Ledger ledger) {
        var parser = new CaddyParser(files, ledger, environment);
        List<CaddyDirective> blocks = parser.parse(file);
        var output = new OutputConfig();
        var options = new GlobalOptions();
        var context = new SiteContext(
                file, options.order(), options.logs(), files.unsetVariables(), parser.weakened(), output);
        List<CaddyDirective> siteBlocks = new ArrayList<>();
        for (CaddyDirective block : blocks) {
            if (block.name().startsWith("&(")) {
                context.addNamedRoute(block);
            } else if (!block.name().isEmpty()) {
                siteBlocks.add(block);
            } else if (block.equals(blocks.getFirst())) {
                options.read(block);
            } else {
                throw new SourceException(
                        block.entry().at(),
                        "this site has no address, and global options must come first. Is an environment variable"
                                + " missing?");
            }
        }
        List<CaddySite> sites = SitePaths.join(siteBlocks).stream()
                .map(block -> new CaddySite(block, options, context))
                .toList();
        if (sites.isEmpty()) {
            throw new SourceException(file + " has no site. Is an environment variable for its address missing?");
        }
        List<String> matchedHosts =
                blocks.stream().flatMap(CaddyMatchers::hostNames).toList();
        var automatic = new AutomaticHttps(options, output);
        var listeners = new CaddyListeners(sites, options, automatic, context, output);
        new CaddyHosts(listeners.list(), matchedHosts, automatic, output).write();
        output.tracing().finish();

        blocks.forEach(CaddyImporter::reportUnreached);
        return output;
    }

    /** Gives a verdict to the directives that no branch has run. */
    private static void reportUnreached(CaddyDirective block) {
        boolean hasGaps = block.tree().anyMatch(each -> each.entry().isUntranslated());
        for (CaddyDirective each : block.tree().toList()) {
            if (each.entry().hasVerdict()) {
                continue;
            }
            if (hasGaps) {
                each.unsupported("No request reaches it in the output. Resolve the site's other findings first.");
            } else {
                each.unnecessary("No request reaches it.");
            }
        }
    }
}
