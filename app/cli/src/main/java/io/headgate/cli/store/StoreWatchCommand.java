package io.headgate.cli.store;

import io.headgate.base.Json;
import io.headgate.cli.StandardOutput;
import io.headgate.cli.StoreClientOptions;
import io.headgate.cli.StoreClientOptions.Session;
import io.headgate.cli.StoreOutputFormat;
import io.headgate.etcd.EtcdAccessDenied;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.WatchCreateRequest;
import io.headgate.etcd.EtcdProto.WatchRequest;
import io.headgate.etcd.EtcdProto.WatchResponse;
import io.headgate.etcd.KvProto.Event;
import io.headgate.etcd.KvProto.Event.EventType;
import java.util.LinkedHashMap;
import java.util.Map;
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

/** {@code headgate store watch}: prints changes to keys as they happen. */
@Command(
        name = "watch",
        description = {
            "Watch a key, the keys with a prefix, or those from KEY up to END, until interrupted. Prints PUT or"
                    + " DELETE, the key and the value on separate lines; with -o json, one line per event."
        },
        mixinStandardHelpOptions = true)
final class StoreWatchCommand implements Callable<Integer> {
    /** Bounds the rate of attempts if a server keeps canceling the watch. */
    private static final long RESUME_PAUSE_MILLIS = 100;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Mixin
    private KeyRangeOptions keys = new KeyRangeOptions();

    @Option(
            names = "--rev",
            paramLabel = "REVISION",
            description = "Start at this revision, which may be in the past (default: now).")
    private long revision;

    @Option(names = "--prev", description = "Also print the previous value of each changed key.")
    private boolean withPrevious;

    /** The revision at which the watch resumes after a new login; 0 until the server has reported one. */
    private long next;

    @Override
    public Integer call() throws InterruptedException {
        KeyRangeOptions.Range range = keys.range();
        if (revision < 0) {
            throw new ParameterException(spec.commandLine(), "--rev: " + revision + " (expected: 0 or more)");
        }
        if (client.format() == StoreOutputFormat.YAML) {
            throw new ParameterException(
                    spec.commandLine(), "-o: yaml is not supported for a stream of events (expected: table or json)");
        }
        next = revision;
        return client.run(session -> {
            if (client.access().login() != null) {
                requireReadAccess(session, range);
            }
            while (true) {
                WatchResponse last = watch(session, range);
                if (last == null) {
                    return CommandLine.ExitCode.OK;
                }
                if (!EtcdAccessDenied.isCancelReasonOf(last)) {
                    return client.failed(cancelled(last));
                }
                requireReadAccess(session, range);
                TimeUnit.MILLISECONDS.sleep(RESUME_PAUSE_MILLIS);
            }
        });
    }

    /** Reads the range, which renews a stale token or reports the missing permission. */
    private static void requireReadAccess(Session session, KeyRangeOptions.Range range) {
        session.call(
                EtcdMethods.RANGE,
                RangeRequest.newBuilder()
                        .setKey(range.key())
                        .setRangeEnd(range.end())
                        .setKeysOnly(true)
                        .setLimit(1)
                        .build());
    }

    /** Prints events from {@link #next} on. Returns the response that cancels the watch; null if the output closes. */
    private @Nullable WatchResponse watch(Session session, KeyRangeOptions.Range range) throws InterruptedException {
        try (var stream = new BlockingResponseStream<WatchRequest, WatchResponse>(
                session.connection().open(EtcdMethods.WATCH))) {
            stream.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(range.key())
                            .setRangeEnd(range.end())
                            .setStartRevision(next)
                            .setPrevKv(withPrevious))
                    .build());
            while (true) {
                WatchResponse response = stream.takeUnless(() -> StandardOutput.isClosed(spec));
                if (response == null || response.getCanceled()) {
                    return response;
                }
                if (next == 0) {
                    next = response.getHeader().getRevision() + 1;
                }
                for (Event event : response.getEventsList()) {
                    print(event);
                    next = event.getKv().getModRevision() + 1;
                }
            }
        }
    }

    private String cancelled(WatchResponse answer) {
        return answer.getCompactRevision() > 0
                ? "--rev: " + revision + ": compacted (expected: " + answer.getCompactRevision() + " or more)"
                : "the watch was cancelled: " + answer.getCancelReason();
    }

    private void print(Event event) {
        boolean isPut = event.getType() == EventType.PUT;
        if (client.format() == StoreOutputFormat.TABLE) {
            client.print((isPut ? "PUT\n" : "DELETE\n")
                    + (event.hasPrevKv() ? StoreDocuments.lines(event.getPrevKv(), true) : "")
                    + StoreDocuments.lines(event.getKv(), isPut));
            return;
        }
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("type", isPut ? "put" : "delete");
        document.put("revision", event.getKv().getModRevision());
        document.putAll(StoreDocuments.keyValue(event.getKv(), isPut));
        if (event.hasPrevKv()) {
            document.put("previous", StoreDocuments.keyValue(event.getPrevKv(), true));
        }
        client.print(Json.line(document) + "\n");
    }
}
