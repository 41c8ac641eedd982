package io.headgate.cli.coordination;

import io.headgate.base.ErrorText;
import io.headgate.cli.CommandError;
import io.headgate.cli.ProgressReporter;
import io.headgate.cli.config.CheckCommand;
import io.headgate.coordination.NamedGuarantee;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: text, or json with one object per result.")
    private CheckCommand.Output output = CheckCommand.Output.TEXT;

    /** The JSON object of each result. */
    private final List<String> results = new ArrayList<>();

    @Override
    public Integer call() {
        List<CoordinationClaim> claims;
        try {
            switch (ClaimsFile.read(file)) {
                case ClaimsFile.Result.Valid(var read) -> claims = read;
                case ClaimsFile.Result.Invalid(var problems) -> {
                    return CommandError.say(spec, problems.toArray(String[]::new));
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
        try (var reporter = ProgressReporter.on(spec)) {
            boolean isAsExpected = true;
            for (CoordinationClaim claim : wanted) {
                var progress = new ClaimProgress(claim);
                reporter.isAt(progress);
                isAsExpected &= analyse(claim, progress);
            }
            if (!isText()) {
                spec.commandLine().getOut().println("[" + String.join(",", results) + "]");
                spec.commandLine().getOut().flush();
            }
            return isAsExpected ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
        } catch (ClaimException e) {
            return CommandError.say(spec, e.lines().toArray(String[]::new));
        } catch (IOException e) {
            return CommandError.say(spec, e);
        }
    }

    /** Returns false if the claim fails the command. */
    abstract boolean analyse(CoordinationClaim claim, ClaimProgress progress) throws IOException;

    final boolean isText() {
        return output == CheckCommand.Output.TEXT;
    }

    /** Prints a line, unless the output is JSON. */
    final void print(String line) {
        if (isText()) {
            PrintWriter out = spec.commandLine().getOut();
            out.println(DisplayText.text(line));
            out.flush();
        }
    }

    /**
     * Prints a verdict, or keeps it for the JSON output.
     *
     * @param before precedes the summary; its indentation also applies to the notes
     * @param more writes further JSON properties
     */
    final void report(ClaimFinding finding, String before, String after, Consumer<JsonGenerator> more) {
        String summary = finding.summary();
        print(before + summary + after);
        String indent = before.startsWith("  ") ? "    " : "  ";
        finding.notes().forEach(note -> print(indent + note));
        if (!isText()) {
            var text = new StringWriter();
            try (JsonGenerator json = new JsonFactory().createGenerator(ObjectWriteContext.empty(), text)) {
                json.writeStartObject();
                json.writeStringProperty("claim", finding.claim().name());
                json.writeBooleanProperty("needsCoordination", finding.needsCoordination());
                json.writeBooleanProperty("asExpected", finding.isAsExpected());
                json.writeStringProperty("found", summary);
                json.writeNumberProperty("histories", finding.histories());
                if (finding.needsCoordination()) {
                    ScenarioJson.property(json, "witness", finding.witness());
                }
                finding.writeDetails(json);
                more.accept(json);
                json.writeEndObject();
            }
            results.add(text.toString());
        }
    }

    /** {@code headgate coordination check}. */
    @Command(
            name = "check",
            description = "Check whether each claim needs coordination. Exits with 1 on an unexpected result.",
            mixinStandardHelpOptions = true)
    static final class Check extends ClaimCommands {
        @Option(names = "--search", description = "Also search claims that are proved coordination-free.")
        private boolean searchesAlways;

        @Override
        boolean analyse(CoordinationClaim claim, ClaimProgress progress) {
            ClaimFinding finding = ClaimFinding.of(claim, searchesAlways, progress);
            CoordinationClaim.Expectation expected = claim.expect();
            String surprise = finding.isAsExpected() || expected == null
                    ? ""
                    : " (expected by the file: " + expected.word() + ")";
            report(finding, claim.name() + ": ", surprise, _ -> {});
            return finding.isAsExpected();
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
        boolean analyse(CoordinationClaim claim, ClaimProgress progress) throws IOException {
            ClaimFinding finding = ClaimFinding.of(claim, /* searchesAlways= */ false, progress);
            // The search for placements can be long, so the text before it is printed first.
            Supplier<List<Set<String>>> placements =
                    () -> finding.needsCoordination() ? finding.placements() : List.of();
            report(
                    finding,
                    claim.name() + ": ",
                    "",
                    json -> ScenarioJson.property(
                            json,
                            "enoughToOrder",
                            placements.get().stream()
                                    .map(set -> List.copyOf(new TreeSet<>(set)))
                                    .toList()));
            if (finding.needsCoordination() && isText()) {
                print("");
                finding.explanation().forEach(line -> print(line.isEmpty() ? "" : "  " + line));
                List<Set<String>> enough = placements.get();
                placement(finding.actions(), enough).ifPresent(line -> print("  " + line));
                finding.placementNotes(enough).forEach(line -> print("  " + line));
            }
            Optional<String> svg = finding.svg();
            if (pictures != null && svg.isPresent()) {
                Files.createDirectories(pictures);
                Files.writeString(
                        pictures.resolve(claim.name().replaceAll("[^A-Za-z0-9_.-]", "_") + ".svg"), svg.get());
            }
            print("");
            return true;
        }

        private static Optional<String> placement(List<String> actions, List<Set<String>> enough) {
            if (enough.isEmpty()) {
                return Optional.empty();
            }
            var free = new TreeSet<>(actions);
            free.removeAll(enough.getFirst());
            if (free.isEmpty()) {
                return Optional.of("Every operation must be ordered: " + listed(enough.getFirst()) + ".");
            }
            String others =
                    enough.stream().skip(1).map(set -> ", or " + listed(set)).collect(Collectors.joining());
            return Optional.of("Within the search bounds, it is enough to order: " + listed(enough.getFirst())
                    + " (free: " + String.join(", ", free) + ")" + others + ".");
        }

        private static String listed(Set<String> actions) {
            return String.join(" and ", new TreeSet<>(actions));
        }
    }

    /** {@code headgate coordination frontier}. */
    @Command(
            name = "frontier",
            description = "Find the strongest coordination-free guarantee for each claim.",
            mixinStandardHelpOptions = true)
    static final class Frontier extends ClaimCommands {
        @Override
        boolean analyse(CoordinationClaim claim, ClaimProgress progress) {
            print(claim.name() + ":");
            for (NamedGuarantee promise : claim.piece().promises()) {
                ClaimFinding finding = ClaimFinding.of(claim.promising(promise), /* searchesAlways= */ false, progress);
                report(
                        finding,
                        "  " + promise.word() + ": ",
                        "",
                        json -> json.writeStringProperty("promise", promise.word()));
                if (!finding.needsCoordination()) {
                    break;
                }
            }
            return true;
        }
    }
}
