package io.headgate.cli.node;

import io.headgate.cli.AdminClient;
import io.headgate.cli.AdminOptions;
import io.headgate.cli.CommandError;
import io.headgate.cli.OutputOption;
import io.headgate.cli.StandardOutput;
import io.headgate.node.status.NodeState;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code headgate status}: prints a running node's status. Exits with 1 if the node is unreachable or not ready. */
@Command(
        name = "status",
        description = "Show the status of a running node. Exits with 1 if the node is unreachable or not" + " ready.",
        mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
    /** Cursor home, and everything below it cleared: redraws without flicker. */
    private static final String REDRAW = "\u001b[H\u001b[J";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private AdminOptions node = new AdminOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: table, or json as the node returns it (default: table).")
    private OutputOption.Format output = OutputOption.Format.TABLE;

    @Option(names = "--watch", description = "Refresh every second until interrupted.")
    private boolean watch;

    @Override
    public Integer call() throws InterruptedException {
        AdminClient client = node.client(spec);
        if (!watch) {
            return show(client, "");
        }
        while (!StandardOutput.isClosed(spec)) {
            show(client, output == OutputOption.Format.TABLE ? REDRAW : "");
            TimeUnit.NANOSECONDS.sleep(WATCH_INTERVAL.toNanos());
        }
        return CommandLine.ExitCode.OK;
    }

    private int show(AdminClient client, String before) {
        return client.status(spec, reply -> {
            String state = reply.told(Map.class, status -> String.valueOf(status.get("state")));
            PrintWriter out = spec.commandLine().getOut();
            out.print(
                    switch (output) {
                        case TABLE -> before + reply.told(Map.class, StatusText::render);
                        case JSON -> new String(reply.body(), StandardCharsets.UTF_8);
                    });
            out.flush();
            return state.equals(NodeState.Phase.SERVING.code())
                    ? CommandLine.ExitCode.OK
                    : CommandError.say(spec, "not ready: " + state);
        });
    }
}
