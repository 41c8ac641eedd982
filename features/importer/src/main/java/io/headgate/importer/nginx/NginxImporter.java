package io.headgate.importer.nginx;

import io.headgate.importer.Importer;
import io.headgate.importer.nginx.catalog.DirectiveCatalog;
import io.headgate.importer.nginx.catalog.InertDirectives;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxParser;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.source.Finding;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.SourceFiles;
import io.headgate.importer.source.SourceLine;
import io.headgate.importer.source.Verdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates a configuration of nginx: a whole nginx.conf, or a file with servers or locations. Stateless. */
public final class NginxImporter implements Importer {
    private static final int MAX_NAMED_INCLUDES = 10;

    @Override
    public OutputConfig translate(Path file, SourceFiles files, Ledger ledger) {
        var parser = new NginxParser(file, files, ledger);
        // Blocks that the file only implies are not directives of the source, so they stay out of its ledger.
        Ledger.Entry implied = new Ledger().enter(new SourceLine(file.toString(), 1), "server");
        var main = new NginxDirective("main", List.of(), parser.parse(), implied);
        DirectiveCatalog.checkArguments(main);
        InertDirectives.mark(main, /* isWhole= */ !main.children("http").isEmpty());
        var output = new OutputConfig();
        Path prefix = parser.prefix().toAbsolutePath().normalize();
        for (NginxDirective section : sections(main)) {
            var scope = new NginxScope(section.use(), null);
            var translation = new NginxTranslation(output, main, scope, prefix);
            if (section.name().equals("http")) {
                new NginxHosts(translation).translate();
                translation.logs.hoist();
                translation.cacheZones.writeTo(output.document());
                output.tracing().finish();
            } else {
                new StreamServers(translation).translate();
            }
        }
        if (main.descendants()
                .noneMatch(directive -> List.of("server", "location").contains(directive.name()))) {
            throw new SourceException(withoutServers(file, parser.missingIncludes()));
        }
        if (output.document().map("listeners").entries().isEmpty()) {
            requireListen(main, ledger);
        }
        ConnectionCapacity.raise(main, output);
        DirectiveCatalog.settle(main);
        return output;
    }

    /** Rejects a configuration in which every {@code listen} is unsupported. */
    private static void requireListen(NginxDirective main, Ledger ledger) {
        List<Finding> listens = ledger.findings().stream()
                .filter(finding -> finding.directive().startsWith("listen "))
                .filter(finding -> finding.verdict() == Verdict.UNSUPPORTED
                        && !finding.message().equals(Ledger.OVERLOOKED))
                .toList();
        if (!listens.isEmpty()
                && main.descendants()
                        .filter(directive -> directive.name().equals("listen"))
                        .allMatch(listen -> listen.entry().isUntranslated())) {
            Finding first = listens.getFirst();
            throw new SourceException(
                    first.at(),
                    first.directive() + ": " + first.message() + " No other listen can be translated either."
                            + " Add one for a TCP port and import again.");
        }
    }

    private static String withoutServers(Path file, List<NginxDirective> missing) {
        if (missing.isEmpty()) {
            return file + " has no server or location block, nor do the files that it includes";
        }
        String includes = missing.stream()
                .limit(MAX_NAMED_INCLUDES)
                .map(include -> include.arg(0) + " (" + include.entry().at() + ")")
                .collect(Collectors.joining(", "));
        return file + ": no server was found, and these includes match no file on this machine: " + includes
                + ". Copy their files beside it and import again.";
    }

    /** Returns the http and stream blocks, or the one in which nginx would include the file. */
    private static List<NginxDirective> sections(NginxDirective main) {
        List<NginxDirective> sections = new ArrayList<>(main.children("http"));
        sections.addAll(main.children("stream"));
        if (!sections.isEmpty()) {
            Stream.concat(main.children("server").stream(), main.children("location").stream())
                    .forEach(stray -> stray.entry().unsupported("Move it into the http or stream block."));
            return Collections.unmodifiableList(sections);
        }
        List<NginxDirective> children = main.children();
        List<NginxDirective> servers = main.children("server");
        if (servers.isEmpty()) {
            children = new ArrayList<>(children);
            children.add(new NginxDirective("server", List.of(), main.children(), main.entry()));
            children.removeIf(child -> !child.name().matches("server|upstream|map|geo|limit_(req|conn)_zone"));
        }
        boolean isStream = servers.stream()
                .anyMatch(server -> !server.children("proxy_pass").isEmpty());
        var section = new NginxDirective(
                isStream ? "stream" : "http", List.of(NginxTranslation.IMPLIED), children, main.entry());
        return List.of(section);
    }
}
