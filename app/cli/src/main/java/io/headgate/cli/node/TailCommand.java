package io.headgate.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.admin.AdminServer;
import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.cli.AdminClient;
import io.headgate.cli.AdminOptions;
import io.headgate.cli.CommandError;
import io.headgate.cli.DurationConverter;
import io.headgate.cli.OutputOption;
import io.headgate.cli.StandardOutput;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.systables.tail.TailFilter;
import io.headgate.systables.tail.TailUpdate;
import io.headgate.systables.tail.TailedRequest;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code headgate tail}: prints the live requests of all nodes. Notices go to standard error. */
@Command(
        name = "tail",
        description = {
            "Print live requests of all nodes, with their timing, attempts and the cause of a rejection.",
            "Needs a token with the role admin, and is audited. Under load it prints a sample, and reports its size."
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
public final class TailCommand implements Callable<Integer> {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** A tail that has started outlasts this many failed polls in a row, which covers a handover or a restart. */
    private static final int MAX_FAILURES = 30;

    private static final DurationBounds FOR = new DurationBounds(Duration.ofMillis(1), Duration.ofDays(7));

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--host", paramLabel = "HOST", description = "Only this configured or requested host.")
    private String host = "";

    @Option(names = "--route", paramLabel = "NAME", description = "Only this route.")
    private String route = "";

    @Option(
            names = "--status",
            paramLabel = "LIST",
            description = "Only these statuses and classes, such as 404,5xx; 0 for none.")
    private List<String> statuses = new ArrayList<>();

    @Option(
            names = "--client",
            paramLabel = "LIST",
            description = "Only these addresses and networks, such as 10.0.0.0/8.")
    private List<String> clients = new ArrayList<>();

    @Option(
            names = "--min-duration",
            paramLabel = "DURATION",
            description = "Only requests that took at least this long, such as 500ms.")
    private String minDuration = "";

    @Option(names = "--pool", paramLabel = "NAME", description = "Only this pool.")
    private String pool = "";

    @Option(
            names = "--endpoint",
            paramLabel = "HOST:PORT",
            description = "Only requests with an attempt at this endpoint.")
    private String endpoint = "";

    @Option(names = "--cache", paramLabel = "LIST", description = "Only these cache statuses, such as miss,bypass.")
    private List<String> cacheStatuses = new ArrayList<>();

    @Option(names = "--node", paramLabel = "NAME", description = "Only this node.")
    private String node = "";

    @Option(names = "--steps", description = "Print the steps of each request below its line.")
    private boolean printsSteps;

    @Option(
            names = {"-n", "--count"},
            paramLabel = "N",
            description = "Exit after N requests.")
    private long count = Long.MAX_VALUE;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Exit after this time (default: run until interrupted).")
    private @Nullable Duration duration;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: table, or json with one object per line (default: table).")
    private OutputOption.Format output = OutputOption.Format.TABLE;

    @Mixin
    private AdminOptions admin = new AdminOptions();

    /** Null until a poll succeeds. */
    private @Nullable TailUpdate previous;

    @Override
    public Integer call() throws InterruptedException {
        if (count < 1) {
            throw new ParameterException(spec.commandLine(), "--count: " + count + " (expected: at least 1)");
        }
        if (duration != null) {
            DurationConverter.check(spec, "--for", duration, FOR);
        }
        String path = path();
        AdminClient client = admin.client(spec);
        long startNanos = System.nanoTime();
        int failures = 0;
        while (true) {
            boolean isLast = previous != null && leftNanos(startNanos) <= 0;
            try {
                AdminClient.Reply reply = client.get(isLast ? path + "&last=true" : path);
                if (reply.status() != 200 && (previous == null || reply.status() < 500)) {
                    return CommandError.say(spec, refusal(client, reply));
                }
                startNanos = previous == null ? System.nanoTime() : startNanos;
                boolean wantsMore = print(parse(reply));
                failures = 0;
                if (isLast || !wantsMore) {
                    return isLast ? CommandLine.ExitCode.OK : leave(client, path);
                }
            } catch (IOException e) {
                if (previous == null || isLast || ++failures == MAX_FAILURES) {
                    return CommandError.say(spec, client.describe(e));
                }
                if (failures == 1) {
                    notify("No response from " + client.address() + "; retrying.");
                }
            }
            TimeUnit.NANOSECONDS.sleep(Math.min(POLL_INTERVAL.toNanos(), leftNanos(startNanos)));
        }
    }

    private long leftNanos(long startNanos) {
        return duration == null ? Long.MAX_VALUE : duration.toNanos() - (System.nanoTime() - startNanos);
    }

    private String path() {
        TailFilter filter;
        try {
            filter = TailFilter.parse(Map.of(
                    "host",
                    host,
                    "route",
                    route,
                    "status",
                    String.join(",", statuses),
                    "client",
                    String.join(",", clients),
                    "min-duration",
                    minDuration,
                    "pool",
                    pool,
                    "endpoint",
                    endpoint,
                    "cache",
                    String.join(",", cacheStatuses),
                    "node",
                    node));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--" + e.getMessage(), e);
        }
        var path = new StringBuilder("/v1/tail?id=" + UUID.randomUUID());
        filter.parameters()
                .forEach((name, value) ->
                        path.append('&').append(name).append('=').append(URLEncoder.encode(value, UTF_8)));
        return path.toString();
    }

    private static String refusal(AdminClient client, AdminClient.Reply reply) throws IOException {
        return switch (reply.status()) {
            case 401, 403 ->
                reply.told(AdminServer.Refusal.class, AdminServer.Refusal::error)
                        + ". Create a token with headgate token NAME --role admin, add it to admin.tokens,"
                        + " and pass --token-file or set $HEADGATE_TOKEN.";
            case 404 ->
                client.address() + " has no request tail. Check that this is a node's admin address (admin.bind)."
                        + " If it is, upgrade the node, or pass the --admin address of another one.";
            default -> reply.refusal();
        };
    }

    private static TailUpdate parse(AdminClient.Reply reply) throws IOException {
        if (reply.status() != 200) {
            throw new IOException(reply.refusal());
        }
        if (Attempt.at(() -> Json.read(reply.body(), TailUpdate.class))
                instanceof Attempt.Made<TailUpdate>(var update)) {
            return update;
        }
        throw new IOException("the response is not from a Headgate node");
    }

    /** Returns false once enough requests are printed, or the reader of the output has exited. */
    private boolean print(TailUpdate update) {
        PrintWriter out = spec.commandLine().getOut();
        List<TailedRequest> requests = update.requests().stream().limit(count).toList();
        for (TailedRequest request : requests) {
            switch (output) {
                case JSON -> out.println(DisplayText.text(Json.line(request)));
                case TABLE -> TailText.lines(request, printsSteps).forEach(out::println);
            }
        }
        boolean isClosed = StandardOutput.isClosed(spec);
        TailText.notices(previous, update).forEach(this::notify);
        previous = update;
        count -= requests.size();
        return count > 0 && !isClosed;
    }

    private void notify(String notice) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(DisplayText.text(notice));
        err.flush();
    }

    private static int leave(AdminClient client, String path) {
        try {
            client.get(path + "&last=true&limit=1");
        } catch (IOException _) {
            // The tail ends when its lease expires.
        }
        return CommandLine.ExitCode.OK;
    }
}
