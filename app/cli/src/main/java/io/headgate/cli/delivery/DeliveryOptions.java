package io.headgate.cli.delivery;

import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.cli.AdminOptions;
import io.headgate.cli.CommandError;
import io.headgate.cli.OutputOption;
import io.headgate.cli.ProgressReporter;
import io.headgate.telemetry.DisplayText;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that all delivery commands have, and the printing of their results. A picocli mixin. */
final class DeliveryOptions {
    /** Longer than the node waits for its store, so that the node's reason for a failure arrives. */
    private static final Duration TIMEOUT = Duration.ofSeconds(50);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private AdminOptions node = new AdminOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    /**
     * The result of a command in both formats.
     *
     * @param text with control characters escaped already
     */
    record Output(String text, Object json) {
        static Output line(String line, Object json) {
            return new Output(DisplayText.text(line) + "\n", json);
        }
    }

    @FunctionalInterface
    interface Work {
        Output run(DeliveryClient client, ProgressReporter progress) throws IOException;
    }

    /** Prints the result or the failure, and returns the exit code. */
    int run(Work work) {
        var client = new DeliveryClient(node.client(spec).withTimeout(TIMEOUT));
        Output result;
        try (var progress = ProgressReporter.on(spec)) {
            progress.isAt(() -> "waiting for " + client.admin().address());
            result = work.run(client, progress);
        } catch (IOException e) {
            return e instanceof FileSystemException
                    ? CommandError.say(spec, e)
                    : CommandError.say(spec, ErrorText.of(e).split("\n", -1));
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(
                switch (output.format()) {
                    case JSON -> new String(Json.page(result.json), StandardCharsets.UTF_8);
                    case TABLE -> result.text;
                });
        out.flush();
        return CommandLine.ExitCode.OK;
    }

    /** Prints a paged list of at most {@code most} items, or {@code ifEmpty}. */
    int list(String path, Relation<?> relation, long most, String ifEmpty) {
        if (most < 1) {
            throw new ParameterException(spec.commandLine(), "--limit: " + most + " (expected: at least 1)");
        }
        return run((client, progress) -> {
            RowCells page = client.list(path, relation, most, progress);
            List<RowCells> items = page.rows("items");
            String more = page.has("next") ? "There are more; raise --limit to see them.\n" : "";
            return new Output(
                    items.isEmpty() ? ifEmpty + "\n" : TextTable.of(items).render() + more, page.json());
        });
    }
}
