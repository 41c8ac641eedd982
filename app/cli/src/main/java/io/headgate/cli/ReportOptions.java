package io.headgate.cli;

import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.EndpointAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options that select a running node or a file as the source of a report, and its output format. */
public final class ReportOptions {

    @Mixin
    private AdminOptions node = new AdminOptions();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Evaluate this configuration file instead of querying a running node. Health is not"
                    + " taken into account.")
    private @Nullable Path file;

    @Mixin
    private OutputOption output = new OutputOption();

    private record Refusal(String error) {}

    /**
     * Gets a report and prints it.
     *
     * @param path the admin route, with its query
     * @param type the type of its response
     * @param ofFile computes the report from a file
     * @param text formats the report for a terminal
     * @return the exit code
     */
    public <T> int ask(
            CommandSpec spec, String path, Class<T> type, Function<Configuration, T> ofFile, Function<T, String> text) {
        Path local = file;
        try {
            Function<T, String> shown = switch (output.format()) {
                case TABLE -> text;
                case JSON -> answer -> new String(Json.page(answer), StandardCharsets.UTF_8);
            };
            PrintWriter out = spec.commandLine().getOut();
            out.print(
                    local == null
                            ? ofNode(node.client(spec), path).told(type, shown)
                            : shown.apply(ofFile.apply(AdminOptions.read(spec, local))));
            out.flush();
            return CommandLine.ExitCode.OK;
        } catch (IOException | IllegalArgumentException e) {
            return CommandError.say(spec, ErrorText.of(e));
        }
    }

    private static AdminClient.Reply ofNode(AdminClient client, String path) throws IOException {
        EndpointAddress address = client.address();
        AdminClient.Reply reply;
        try {
            reply = client.get(path);
        } catch (ConnectException e) {
            throw new IOException(
                    "cannot connect to " + address + ". Check that a node is running with admin: { bind: \"" + address
                            + "\" }, or use --file FILE.",
                    e);
        }
        if (reply.status() != 200) {
            throw new IOException(reply.told(Refusal.class, Refusal::error));
        }
        return reply;
    }

    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
