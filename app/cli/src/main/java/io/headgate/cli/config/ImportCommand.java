package io.headgate.cli.config;

import io.headgate.cli.CommandError;
import io.headgate.importer.ImportReport;
import io.headgate.importer.ImportResult;
import io.headgate.importer.SourceFormat;
import io.headgate.importer.caddy.CaddyImporter;
import io.headgate.importer.haproxy.HaproxyImporter;
import io.headgate.importer.nginx.NginxImporter;
import io.headgate.importer.ratelimit.RateLimitImporter;
import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.SourceFiles;
import io.headgate.telemetry.DisplayText;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate import FORMAT FILE...}: translates the configuration of another proxy. */
@Command(
        name = "import",
        description = {
            "Translate an nginx, HAProxy, Caddy or Envoy ratelimit configuration, or check Ingresses.",
            "Prints the Headgate configuration to standard output, and a verdict with the directives that it did not"
                    + " translate to standard error. If it cannot translate an access restriction, the affected"
                    + " routes deny every request and the exit code is 1.",
            "Ingresses need no translation. For the format ingress, it prints what would work with run --kubernetes"
                    + " and what would not, and changes nothing."
        },
        mixinStandardHelpOptions = true)
public final class ImportCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "FORMAT",
            description = "Format of the file: nginx, haproxy, caddy, ratelimit or ingress.")
    private SourceFormat format = SourceFormat.NGINX;

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "FILE",
            description = "File to translate, with the files that it includes. Only ratelimit and ingress take several,"
                    + " and ingress also takes directories, and - for standard input.")
    private List<Path> sources = List.of();

    @Option(names = "--strict", description = "Exit with 1 on any difference, also if a directive is unsupported.")
    private boolean isStrict;

    @Mixin
    private IngressImport ingresses = new IngressImport();

    @Override
    public Integer call() throws InterruptedException {
        if (format == SourceFormat.INGRESS) {
            return ingresses.run(spec, sources, isStrict);
        }
        if (ingresses.hasOptions()) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "Only the format ingress takes options other than --strict.");
        }
        if (sources.isEmpty()) {
            throw new CommandLine.ParameterException(spec.commandLine(), "Missing required parameter: 'FILE'");
        }
        if (sources.size() > 1 && format != SourceFormat.RATELIMIT) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "Only the formats ratelimit and ingress take several files.");
        }
        ImportResult result;
        try {
            sources.forEach(this::rejectOtherFormat);
            result = switch (format) {
                case NGINX -> ImportResult.of(new NginxImporter(), sources.getFirst());
                case HAPROXY -> ImportResult.of(new HaproxyImporter(), sources.getFirst());
                case CADDY -> ImportResult.of(new CaddyImporter(), sources.getFirst());
                case RATELIMIT ->
                    ImportResult.of(sources, (files, ledger) -> RateLimitImporter.translate(sources, files, ledger));
                case INGRESS -> throw new IllegalStateException("Ingresses are not translated");
            };
        } catch (SourceException e) {
            return CommandError.say(spec, String.valueOf(e.getMessage()));
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(result.yaml());
        out.flush();
        PrintWriter err = spec.commandLine().getErr();
        ImportReport.lines(result).forEach(line -> err.println(DisplayText.text(line)));
        err.flush();
        return (isStrict ? result.isExact() : result.isSuccess())
                ? CommandLine.ExitCode.OK
                : CommandLine.ExitCode.SOFTWARE;
    }

    private void rejectOtherFormat(Path file) {
        if (!Files.isRegularFile(file)) {
            return; // A pipe can be read only once.
        }
        Set<SourceFormat> suggested = SourceFormat.suggestedBy(new SourceFiles().read(file));
        if (!suggested.isEmpty() && !suggested.contains(format)) {
            SourceFormat likely = suggested.iterator().next();
            throw new SourceException("%s looks like %s, not %s. Use: headgate import %s %s"
                    .formatted(
                            file,
                            likely.description(),
                            format.description(),
                            likely.name().toLowerCase(Locale.ROOT),
                            file));
        }
    }
}
