package io.headgate.cli.cache;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.cache.node.PurgeApi;
import io.headgate.cache.purge.Purge;
import io.headgate.cache.purge.PurgeRequest;
import io.headgate.cache.purge.PurgeResult;
import io.headgate.cli.AdminClient;
import io.headgate.cli.AdminClient.Reply;
import io.headgate.cli.AdminOptions;
import io.headgate.cli.CommandError;
import io.headgate.cli.DurationConverter;
import io.headgate.cli.OutputOption;
import io.headgate.cli.ProgressReporter;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.node.api.NodeAdmin;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate cache purge}. */
@Command(
        name = "purge",
        description = {
            "Purge cached responses on all nodes, and wait until each has acknowledged that.",
            "Exits with 1 if nodes are still pending. They apply the purge when they reach the store again."
        },
        mixinStandardHelpOptions = true)
final class CachePurgeCommand implements Callable<Integer> {
    private static final DurationBounds TIMEOUTS = new DurationBounds(Duration.ZERO, Duration.ofHours(1));

    /** The longest wait of one request, so that the progress stays current. */
    private static final Duration WAIT_STEP = Duration.ofSeconds(1);

    /** Longer than a node waits for its store, so that its reason arrives. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration HANDOVER_PAUSE = Duration.ofMillis(200);

    /** Half of what a store retains for the nodes that are away. Larger purges are better made by prefix. */
    private static final int MAX_FILE_BYTES = 4 << 20;

    /** Java substitutes this for bytes that are invalid in the encoding of the locale. */
    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            paramLabel = "URL",
            description = "A URL, with or without its scheme. One without a query covers all queries.")
    private List<String> urls = List.of();

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Purge all URLs that begin with this. Repeatable.")
    private List<String> prefixes = List.of();

    @Option(names = "--tag", paramLabel = "TAG", description = "Purge all responses with this tag. Repeatable.")
    private List<String> tags = List.of();

    @Option(names = "--all", description = "Purge everything.")
    private boolean all;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Also purge the URLs in this file, one per line; - for standard input.")
    private @Nullable Path file;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Time to wait for the nodes (default: 10s).")
    private Duration timeout = Duration.ofSeconds(10);

    @Mixin
    private AdminOptions options = new AdminOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    /** A refusal of the node, whose message is complete. */
    private static final class RefusedPurge extends Exception {
        RefusedPurge(String message) {
            super(message);
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        DurationConverter.check(spec, "--timeout", timeout, TIMEOUTS);
        List<PurgeRequest> requests = requests();
        AdminClient admin = options.client(spec).withTimeout(RESPONSE_TIMEOUT);
        PurgeResult result;
        try (ProgressReporter progress = ProgressReporter.on(spec)) {
            result = await(admin, send(admin, requests, progress), progress);
        } catch (RefusedPurge refused) {
            return CommandError.say(spec, String.valueOf(refused.getMessage()));
        } catch (IOException e) {
            return CommandError.say(spec, admin.describe(e));
        }
        return print(result);
    }

    /** Validates all items, and divides them into requests within the API's limits. */
    private List<PurgeRequest> requests() {
        if (Stream.of(urls, prefixes, tags)
                .flatMap(List::stream)
                .anyMatch(item -> item.indexOf(REPLACEMENT_CHARACTER) >= 0)) {
            throw usage("an argument has characters that the locale cannot decode. Use a UTF-8 locale.");
        }
        List<PurgeRequest> requests = new ArrayList<>();
        if (all || !prefixes.isEmpty() || !tags.isEmpty() || (urls.isEmpty() && file == null)) {
            requests.add(new PurgeRequest(List.of(), prefixes, tags, all));
            validate(requests.getFirst(), "");
        }
        List<String> allUrls = new ArrayList<>(urls);
        allUrls.addAll(file == null ? List.of() : readUrls(file));
        List<String> batch = new ArrayList<>();
        int batchLength = 0;
        for (String url : allUrls) {
            int length = Math.max(url.length(), PurgeRequest.length(validate(ofUrls(List.of(url)), "")));
            if (batch.size() == PurgeRequest.MAX_ITEMS || batchLength + length > PurgeRequest.MAX_TOTAL_LENGTH) {
                requests.add(ofUrls(batch));
                batch.clear();
                batchLength = 0;
            }
            batch.add(url);
            batchLength += length;
        }
        if (!batch.isEmpty()) {
            requests.add(ofUrls(batch));
        }
        if (requests.isEmpty()) {
            throw usage("--file: " + file + " has no URLs");
        }
        return requests;
    }

    private static PurgeRequest ofUrls(List<String> some) {
        return new PurgeRequest(some, List.of(), List.of(), /* all= */ false);
    }

    private List<Purge> validate(PurgeRequest request, String place) {
        try {
            return request.purges();
        } catch (IllegalArgumentException e) {
            throw usage(place + e.getMessage());
        }
    }

    private List<String> readUrls(Path from) {
        List<String> lines;
        try (InputStream opened = from.toString().equals("-") ? null : Files.newInputStream(from)) {
            byte[] bytes = (opened == null ? System.in : opened).readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw usage("--file: " + from + " is too large (expected: at most 4 MiB). Purge a prefix instead.");
            }
            lines = TextFile.decode(bytes).lines().map(String::strip).toList();
        } catch (IOException e) {
            throw usage("--file: " + from + ": " + ErrorText.of(from, e));
        }
        List<String> found = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (!line.isEmpty() && !line.startsWith("#")) {
                validate(ofUrls(List.of(line)), from + ":" + (i + 1) + ": ");
                found.add(line);
            }
        }
        return found;
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), DisplayText.text(message));
    }

    /** Returns the progress of the last request, whose acknowledgements also cover the others. */
    private PurgeResult send(AdminClient admin, List<PurgeRequest> requests, ProgressReporter progress)
            throws IOException, InterruptedException, RefusedPurge {
        Set<String> warnings = new LinkedHashSet<>();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (int i = 1; ; i++) {
            String words = "sending the purge" + (requests.size() == 1 ? "" : ", part " + i + " of " + requests.size());
            progress.isAt(() -> words);
            String body = Json.line(requests.get(i - 1));
            Reply reply = admin.post(PurgeApi.PURGE + "?timeout=0s", body);
            while (reply.status() == 503
                    && List.of(PurgeApi.IN_HANDOVER, NodeAdmin.STARTING).contains(reply.refusal())
                    && deadlineNanos - System.nanoTime() > 0) {
                Thread.sleep(HANDOVER_PAUSE);
                reply = admin.post(PurgeApi.PURGE + "?timeout=0s", body);
            }
            PurgeResult result = result(reply);
            warnings.addAll(result.warnings());
            if (i == requests.size()) {
                return result.with(List.copyOf(warnings));
            }
        }
    }

    private PurgeResult await(AdminClient admin, PurgeResult sent, ProgressReporter progress)
            throws IOException, RefusedPurge {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        PurgeResult result = sent;
        while (!result.pending().isEmpty() && deadlineNanos - System.nanoTime() > 0) {
            String words = "waiting for " + pending(result);
            progress.isAt(() -> words);
            long millis = Math.clamp((deadlineNanos - System.nanoTime()) / 1_000_000, 1, WAIT_STEP.toMillis());
            result = result(admin.get(
                    PurgeApi.WAIT + "?id=" + URLEncoder.encode(sent.id(), UTF_8) + "&timeout=" + millis + "ms"));
        }
        return result.with(sent.warnings());
    }

    private static PurgeResult result(Reply reply) throws IOException, RefusedPurge {
        if (reply.status() == 404) {
            throw new RefusedPurge("the node's release has no response cache");
        }
        if (reply.status() != 200 && reply.status() != 202) {
            throw new RefusedPurge(reply.refusal());
        }
        // This reports the response of another kind of server.
        var _ = reply.told(PurgeResult.class, PurgeResult::toString);
        return Json.read(reply.body(), PurgeResult.class);
    }

    private static String pending(PurgeResult result) {
        return result.pending().stream()
                .map(node -> node.node() + " (" + node.state() + ")")
                .collect(Collectors.joining(", "));
    }

    private int print(PurgeResult result) {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        result.warnings().forEach(warning -> err.println("warning: " + DisplayText.text(warning)));
        err.flush();
        int nodes = result.purged().size() + result.pending().size();
        if (output.format() == OutputOption.Format.JSON) {
            out.print(new String(Json.page(result), UTF_8));
        } else if (result.id().isEmpty()) {
            out.println("purged");
        } else {
            out.println("purged on " + result.purged().size() + " of " + nodes + (nodes == 1 ? " node" : " nodes"));
        }
        out.flush();
        return result.pending().isEmpty()
                ? CommandLine.ExitCode.OK
                : CommandError.say(
                        spec,
                        "pending: " + pending(result),
                        "A pending node may serve purged responses until it reaches the store and applies the purge.");
    }
}
