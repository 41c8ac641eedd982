package io.headgate.cli.dns;

import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.cli.AdminOptions;
import io.headgate.cli.CommandError;
import io.headgate.cli.OutputOption;
import io.headgate.cli.ProgressReporter;
import io.headgate.cli.dns.OldServerOptions.Source;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.dns.migration.ComparisonResult;
import io.headgate.dns.migration.TransferredZone;
import io.headgate.dns.zone.ZoneSet;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code headgate dns compare ZONE}: compares a configuration's answers with those of another name server. */
@Command(
        name = "compare",
        description = {
            "Compare the answers of a configuration with those of the name server that has the zone now.",
            "Run it before you switch the delegation. It needs no running node, and changes nothing. The exit code is"
                    + " 1 if an answer differs, other than the addresses of a host with a DNS policy."
        },
        mixinStandardHelpOptions = true)
final class DnsCompareCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private OldServerOptions old = new OldServerOptions();

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "Configuration file that has the zone.")
    private Path file = Path.of("");

    @Option(
            names = "--no-transfer",
            description = "Compare only the configuration's names, for a server that does not allow AXFR.")
    private boolean skipsTransfer;

    @Mixin
    private OutputOption output = new OutputOption();

    /** The output with {@code -o json}. */
    record ComparedZone(String zone, String server, List<String> warnings, ComparisonResult comparison) {}

    @Override
    public Integer call() {
        Source source = old.read(spec);
        ComparedZone compared;
        try (ProgressReporter progress = ProgressReporter.on(spec)) {
            progress.isAt(() -> "reading " + file);
            DnsConfig dns = AdminOptions.read(spec, file).dns();
            compared = compare(source, dns == null ? List.of() : dns.zones(), progress);
        } catch (IOException e) {
            return CommandError.say(spec, e);
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(
                switch (output.format()) {
                    case TABLE -> ZoneComparisonText.render(compared.comparison, compared.server);
                    case JSON -> new String(Json.page(compared), StandardCharsets.UTF_8);
                });
        out.flush();
        if (output.format() == OutputOption.Format.TABLE) {
            compared.warnings.forEach(warning -> CommandError.say(spec, "warning: " + warning));
        }
        return compared.comparison.agrees() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private ComparedZone compare(Source source, List<ZoneConfig> zones, ProgressReporter progress) throws IOException {
        String name = source.apex().withoutDot();
        ZoneConfig zone = zones.stream()
                .filter(candidate -> candidate.zone().apex().equals(source.apex()))
                .findFirst()
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(), file + " has no zone " + name + ". Add it to dns.zones."));
        TransferredZone transferred = transfer(source, progress);
        ZoneSet served = ZoneSet.of(zones.stream().map(ZoneConfig::zone).toList());
        ComparisonResult result = source.compare(zone.zone(), served, transferred, progress);
        List<String> warnings = new ArrayList<>(ZoneComparisonText.warnings(result, transferred));
        if (transferred == null) {
            warnings.add("without a transfer, names that only the old server has were not compared.");
        }
        if (result.signed()) {
            warnings.add(
                    zone.dnssec() == null
                            ? ZoneComparisonText.signedWarning(name)
                            : "keys and signatures were not compared. Switch the delegation only when"
                                    + " headgate dnssec status " + name + " shows that step.");
        }
        return new ComparedZone(name, source.server(), warnings, result);
    }

    /** A new transfer finds the names that the old server has gained since the import. */
    private @Nullable TransferredZone transfer(Source source, ProgressReporter progress) throws IOException {
        try {
            return skipsTransfer ? null : source.transfer(progress);
        } catch (IOException e) {
            String reason = ErrorText.of(e);
            throw new IOException(
                    reason + (reason.endsWith(".") ? "" : ".") + " To compare without it, add --no-transfer.", e);
        }
    }
}
