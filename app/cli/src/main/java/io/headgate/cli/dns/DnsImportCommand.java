package io.headgate.cli.dns;

import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.cli.CommandError;
import io.headgate.cli.OutputOption;
import io.headgate.cli.ProgressReporter;
import io.headgate.cli.dns.OldServerOptions.Source;
import io.headgate.dns.migration.ComparisonResult;
import io.headgate.dns.migration.TransferredZone;
import io.headgate.dns.wire.RecordTypeNames;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneFile;
import io.headgate.dns.zone.ZoneSet;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code headgate dns import ZONE}: transfers a zone into a file, and compares the answers with the old server's. */
@Command(
        name = "import",
        description = {
            "Fetch a zone from another name server by AXFR, and compare Headgate's answers with that server's.",
            "Writes a zone file, and prints the configuration that serves it to standard output and a verdict to"
                    + " standard error. The exit code is 1 if the transfer fails or an answer differs."
        },
        mixinStandardHelpOptions = true)
final class DnsImportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private OldServerOptions old = new OldServerOptions();

    @Option(
            names = "--zone-file",
            paramLabel = "FILE",
            description = "Zone file to write (default: ZONE.zone in the current directory).")
    private @Nullable Path zoneFile;

    @Option(names = "--overwrite", description = "Replace the zone file if it exists.")
    private boolean overwrites;

    @Option(names = "--no-compare", description = "Only write the zone file.")
    private boolean skipsComparison;

    @Mixin
    private OutputOption output = new OutputOption();

    /**
     * The output with {@code -o json}.
     *
     * @param records the number of records in the file
     * @param omitted the number of omitted DNSSEC records, by type
     * @param errors the reasons why the file cannot be served or compared
     * @param comparison null if none was made
     */
    record ImportedZone(
            String zone,
            String server,
            long serial,
            String file,
            int records,
            boolean signed,
            Map<String, Integer> omitted,
            String configuration,
            List<String> errors,
            List<String> warnings,
            @Nullable ComparisonResult comparison) {}

    @Override
    public Integer call() {
        Source source = old.read(spec);
        var file = new ImportedZoneFile(target(source));
        ImportedZone imported;
        try (ProgressReporter progress = ProgressReporter.on(spec)) {
            TransferredZone transferred = source.transfer(progress);
            progress.isAt(() -> "writing " + file.name());
            write(file, transferred, source);
            imported = check(file, transferred, source, progress);
        } catch (IOException e) {
            return CommandError.say(spec, e);
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(
                switch (output.format()) {
                    case TABLE -> imported.configuration;
                    case JSON -> new String(Json.page(imported), StandardCharsets.UTF_8);
                });
        out.flush();
        if (output.format() == OutputOption.Format.TABLE) {
            PrintWriter err = spec.commandLine().getErr();
            verdict(imported).lines().map(DisplayText::text).forEach(err::println);
            err.flush();
        }
        boolean isSuccess = imported.errors.isEmpty() && (imported.comparison == null || imported.comparison.agrees());
        return isSuccess ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    /** Rejects a file that cannot be written before the transfer, which may take minutes. */
    private Path target(Source source) {
        // A classless reverse zone has a slash in its name (RFC 2317).
        String name = source.apex().toString().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9._-]", "-") + "zone";
        Path target = zoneFile == null ? Path.of(name) : zoneFile;
        Path directory = target.toAbsolutePath().getParent();
        if (Files.exists(target) && !Files.isRegularFile(target)) {
            throw new ParameterException(spec.commandLine(), "--zone-file: " + target + " (expected: a regular file)");
        }
        if (!overwrites && Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new ParameterException(
                    spec.commandLine(),
                    target + " already exists. Add --overwrite to replace it, or choose another --zone-file.");
        }
        if (directory == null || !Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new ParameterException(
                    spec.commandLine(), "--zone-file: " + target + " (expected: a file in a writable directory)");
        }
        return target;
    }

    private void write(ImportedZoneFile file, TransferredZone transferred, Source source) throws IOException {
        try {
            file.write(transferred, "Imported from " + DisplayText.text(source.server()), overwrites);
        } catch (IOException e) {
            throw new IOException("cannot write " + file.name() + ": " + ErrorText.of(file.path(), e), e);
        }
    }

    private ImportedZone check(
            ImportedZoneFile file, TransferredZone transferred, Source source, ProgressReporter progress)
            throws IOException {
        List<String> errors = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        List<String> unsupported = transferred.unsupported().stream()
                .map(record -> record.owner().withoutDot() + " " + RecordTypeNames.mnemonic(record.type()))
                .toList();
        if (!unsupported.isEmpty()) {
            warnings.add("Headgate cannot serve " + ZoneComparisonText.names(unsupported)
                    + ". The file has these records as comments.");
        }
        ComparisonResult comparison = null;
        switch (file.load(source.apex())) {
            case ZoneFile.Outcome.Refused(var problems) -> problems.forEach(problem -> errors.add(shown(problem)));
            case ZoneFile.Outcome.Read read -> {
                read.warnings().forEach(warning -> warnings.add(shown(warning)));
                comparison = skipsComparison ? null : compare(read.zone(), transferred, source, progress, errors);
            }
        }
        if (comparison != null) {
            warnings.addAll(ZoneComparisonText.warnings(comparison, transferred));
        }
        String zone = source.apex().withoutDot();
        // A server that signs on the fly may transfer no signatures.
        boolean isSigned = transferred.isSigned() || (comparison != null && comparison.signed());
        if (isSigned) {
            warnings.add(ZoneComparisonText.signedWarning(zone));
        }
        return new ImportedZone(
                zone,
                source.server(),
                transferred.serial(),
                file.name(),
                transferred.records().size() - unsupported.size(),
                isSigned,
                transferred.generated(),
                configuration(zone, file.name()),
                errors,
                warnings,
                comparison);
    }

    /** A failed comparison is reported with the file, which is complete. */
    private static @Nullable ComparisonResult compare(
            Zone zone, TransferredZone transferred, Source source, ProgressReporter progress, List<String> errors) {
        try {
            return source.compare(zone, ZoneSet.of(List.of(zone)), transferred, progress);
        } catch (IOException e) {
            errors.add(ErrorText.of(e) + ". Run headgate dns compare with a server that answers queries.");
            return null;
        }
    }

    private static String shown(ZoneFile.Remark remark) {
        return (remark.file().isEmpty() ? "" : remark.file() + ":" + remark.line() + " ") + remark.message();
    }

    private static String configuration(String zone, String file) {
        return "dns:\n  bind: [\":53\"]\n  zones:\n    %s: { file: %s }\n".formatted(scalar(zone), scalar(file));
    }

    /** Quotes all but plain names with a dot, which YAML cannot take for another type. */
    private static String scalar(String text) {
        return text.matches("[\\w/][\\w./-]*\\.[a-zA-Z][\\w-]*") ? text : Json.quoted(text);
    }

    private static String verdict(ImportedZone imported) {
        var text = new StringBuilder("Wrote %s records of %s, serial %s, to %s.\n"
                .formatted(imported.records, imported.zone, imported.serial, imported.file));
        if (!imported.omitted.isEmpty()) {
            text.append(imported.omitted.entrySet().stream()
                    .map(type -> type.getValue() + " " + type.getKey())
                    .collect(Collectors.joining(", ", "Omitted the records that the old server generates: ", ".\n")));
        }
        ComparisonResult comparison = imported.comparison;
        if (comparison != null) {
            text.append(ZoneComparisonText.render(comparison, imported.server));
            if (!comparison.agrees()) {
                text.append("""

                        A transfer does not carry ALIAS, weighted or location-based records. Add such names to the file,
                        or make them hosts with a DNS policy. Then run headgate dns compare.
                        """);
            }
        }
        imported.errors.forEach(error -> text.append("error: " + error + "\n"));
        imported.warnings.forEach(warning -> text.append("warning: " + warning + "\n"));
        return text.toString();
    }
}
