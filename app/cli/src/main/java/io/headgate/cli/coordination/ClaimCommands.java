package io.headgate.cli.coordination;

import io.headgate.base.ErrorText;
import io.headgate.cli.CommandError;
import io.headgate.cli.config.CheckCommand;
import io.headgate.coordination.CoordinationVerdict;
import io.headgate.coordination.NamedGuarantee;
import io.headgate.coordination.WitnessDiagram;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** The subcommands of {@code headgate coordination} that analyse a file of claims. */
abstract class ClaimCommands implements Callable<Integer> {
    @Spec
    CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "YAML file of claims; see docs/reference/coordination.md.")
    private Path file = Path.of("");

    @Parameters(index = "1", arity = "0..1", paramLabel = "CLAIM", description = "Analyse only this claim.")
    private @Nullable String only;

    @Override
    public Integer call() {
        List<CoordinationClaim> claims;
        try {
            switch (CoordinationClaim.read(file)) {
                case CoordinationClaim.Result.Valid(var read) -> claims = read;
                case CoordinationClaim.Result.Invalid(var problems) -> {
                    return CommandError.say(
                            spec, problems.stream().map(Object::toString).toArray(String[]::new));
                }
            }
        } catch (IOException e) {
            return CommandError.say(spec, file + ": cannot be read: " + ErrorText.of(file, e));
        }
        if (claims.isEmpty()) {
            return CommandError.say(spec, file + ": no claims (expected: at least one)");
        }
        List<CoordinationClaim> wanted = claims.stream()
                .filter(claim -> only == null || claim.name().equals(only))
                .toList();
        if (wanted.isEmpty()) {
            return CommandError.say(
                    spec,
                    file + ": no claim " + only + " (expected: one of "
                            + String.join(
                                    ", ",
                                    claims.stream().map(CoordinationClaim::name).toList()) + ")");
        }
        PrintWriter out = spec.commandLine().getOut();
        try {
            return look(wanted, out);
        } catch (IOException e) {
            return CommandError.say(spec, e);
        } finally {
            out.flush();
        }
    }

    /** Returns the exit code. */
    abstract int look(List<CoordinationClaim> claims, PrintWriter out) throws IOException;

    /** {@code headgate coordination check}. */
    @Command(
            name = "check",
            description = "Check whether each claim needs coordination. Exits with 1 on an unexpected result.",
            mixinStandardHelpOptions = true)
    static final class Check extends ClaimCommands {
        @Option(
                names = {"-o", "--output"},
                paramLabel = "FORMAT",
                description = "Output format: text, or json with one object per claim.")
        private CheckCommand.Output output = CheckCommand.Output.TEXT;

        @Option(names = "--search", description = "Also search claims that are proved coordination-free.")
        private boolean searchesAlways;

        @Override
        int look(List<CoordinationClaim> claims, PrintWriter out) {
            var found = new ArrayList<ClaimFinding>();
            for (CoordinationClaim claim : claims) {
                ClaimFinding finding = searchesAlways ? ClaimFinding.searched(claim) : ClaimFinding.of(claim);
                found.add(finding);
                if (output == CheckCommand.Output.TEXT) {
                    out.println(DisplayText.text(claim.name() + ": " + finding.summary() + disappointment(finding)));
                    out.flush();
                }
            }
            if (output == CheckCommand.Output.JSON) {
                out.println(json(found));
            }
            return found.stream().allMatch(ClaimFinding::isAsExpected)
                    ? CommandLine.ExitCode.OK
                    : CommandLine.ExitCode.SOFTWARE;
        }

        private static String disappointment(ClaimFinding finding) {
            CoordinationClaim.Expectation expected = finding.claim().expect();
            return finding.isAsExpected() || expected == null ? "" : " (expected by the file: " + expected.word() + ")";
        }

        private static String json(List<ClaimFinding> found) {
            var text = new StringWriter();
            try (JsonGenerator json = new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
                json.writeStartArray();
                for (ClaimFinding finding : found) {
                    json.writeStartObject();
                    json.writeStringProperty("claim", finding.claim().name());
                    json.writeBooleanProperty(
                            "needsCoordination", finding.verdict() instanceof CoordinationVerdict.Needed);
                    json.writeBooleanProperty("asExpected", finding.isAsExpected());
                    json.writeStringProperty("found", finding.summary());
                    json.writeNumberProperty("histories", finding.verdict().histories());
                    if (finding.verdict() instanceof CoordinationVerdict.Needed<?, ?>(var witness, var _)) {
                        json.writeArrayPropertyStart("witness");
                        witness.history().events().forEach(event -> json.writeString(event.operation() + ""));
                        json.writeEndArray();
                    }
                    json.writeEndObject();
                }
                json.writeEndArray();
            }
            return text.toString();
        }
    }

    /** {@code headgate coordination explain}. */
    @Command(
            name = "explain",
            description = "Show the smallest history that proves that a claim needs coordination.",
            mixinStandardHelpOptions = true)
    static final class Explain extends ClaimCommands {
        @Option(names = "--svg", paramLabel = "DIR", description = "Also write each history to DIR/CLAIM.svg.")
        private @Nullable Path pictures;

        @Override
        int look(List<CoordinationClaim> claims, PrintWriter out) throws IOException {
            for (CoordinationClaim claim : claims) {
                ClaimFinding finding = ClaimFinding.of(claim);
                out.println(DisplayText.text(claim.name() + ": " + finding.summary()));
                if (finding.verdict() instanceof CoordinationVerdict.Needed<?, ?>(var witness, var _)) {
                    var diagram = new WitnessDiagram(witness);
                    out.println();
                    diagram.text().lines().forEach(line -> out.println(line.isEmpty() ? "" : "  " + line));
                    out.println("  " + diagram.sentence());
                    finding.placement().ifPresent(placement -> out.println("  " + placement));
                    if (pictures != null) {
                        Files.createDirectories(pictures);
                        Files.writeString(
                                pictures.resolve(claim.name().replaceAll("[^A-Za-z0-9_.-]", "_") + ".svg"),
                                diagram.svg());
                    }
                }
                out.println();
            }
            return CommandLine.ExitCode.OK;
        }
    }

    /** {@code headgate coordination frontier}. */
    @Command(
            name = "frontier",
            description = "Find the strongest coordination-free guarantee for each claim.",
            mixinStandardHelpOptions = true)
    static final class Frontier extends ClaimCommands {
        @Override
        int look(List<CoordinationClaim> claims, PrintWriter out) {
            for (CoordinationClaim claim : claims) {
                out.println(DisplayText.text(claim.name() + ":"));
                for (NamedGuarantee promise : claim.piece().promises()) {
                    ClaimFinding finding = ClaimFinding.of(claim.promising(promise, claim.help(), claim.ordered()));
                    out.println("  " + promise.word() + ": " + finding.summary());
                    out.flush();
                    if (!(finding.verdict() instanceof CoordinationVerdict.Needed)) {
                        break;
                    }
                }
            }
            return CommandLine.ExitCode.OK;
        }
    }
}
