package io.headgate.tracing.export;

import io.headgate.apiclient.BlockingHttpClient;
import io.headgate.apiclient.HttpCallException;
import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.ErrorText;
import io.headgate.configuration.tracing.CollectorConfig;
import io.headgate.pki.JdkClientTls;
import io.headgate.proxy.message.RetryAfter;
import io.headgate.tracing.otlp.OtlpResponses;
import io.headgate.tracing.otlp.SpanBatch;
import io.headgate.tracing.settings.CollectorSettings;
import io.headgate.tracing.settings.CollectorTls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** OTLP/HTTP with binary protobuf, over HTTP/1.1. Thread-safe. */
final class OtlpHttpTransport implements OtlpTransport {
    private static final String PROTOBUF = "application/x-protobuf";
    private static final Set<Integer> RETRYABLE = Set.of(429, 502, 503, 504);

    /** The failures of an HTTP/1.1 request to a gRPC server, which sends a frame or nothing, and closes. */
    private static final Pattern NOT_HTTP =
            Pattern.compile("connection was closed|response is not HTTP|Connection reset|Broken pipe");

    private static final String USE_GRPC = ". If this is a gRPC port, set tracing.protocol to grpc.";

    private final CollectorSettings collector;
    private final BlockingHttpClient client;
    private final Map<String, String> headers;

    OtlpHttpTransport(CollectorSettings collector, OutboundProxySource proxy) {
        this.collector = collector;
        headers = new HashMap<>(collector.headers());
        headers.put("content-type", PROTOBUF);
        if (collector.compression() == CollectorConfig.Compression.GZIP) {
            headers.put("content-encoding", "gzip");
        }
        client = new BlockingHttpClient(
                () -> {
                    CollectorTls.Loaded tls =
                            Objects.requireNonNull(collector.tls()).load();
                    return JdkClientTls.trusting(tls.authorities(), tls.clientKey());
                },
                collector.timeout(),
                proxy,
                BlockingHttpClient.Option.KEEP_ALIVE);
    }

    @Override
    public ExportResult send(SpanBatch batch) {
        try {
            return result(client.post(collector.url(), headers, body(batch), collector.timeout(), MAX_RESPONSE_BYTES));
        } catch (HttpCallException e) {
            String problem = ErrorText.of(e);
            return e.kind() == HttpCallException.Kind.TOO_LARGE
                    ? new ExportResult.Rejected(problem)
                    : new ExportResult.Retryable(NOT_HTTP.matcher(problem).find() ? problem + USE_GRPC : problem);
        } catch (IOException e) {
            return new ExportResult.Retryable(ErrorText.of(e));
        }
    }

    private ByteBuffer body(SpanBatch batch) throws IOException {
        if (collector.compression() == CollectorConfig.Compression.NONE) {
            return ByteBuffer.wrap(batch.buffer(), 0, batch.sizeBytes());
        }
        var compressed = new ByteArrayOutputStream();
        try (OutputStream gzip = OtlpTransport.gzip(compressed)) {
            gzip.write(batch.buffer(), 0, batch.sizeBytes());
        }
        return ByteBuffer.wrap(compressed.toByteArray());
    }

    private static ExportResult result(BlockingHttpClient.BinaryResponse response) {
        byte[] body = response.contentType().startsWith(PROTOBUF) ? response.body() : new byte[0];
        int status = response.status();
        if (status / 100 == 2) {
            return isWebPage(response)
                    ? new ExportResult.Rejected(
                            "it responded with a web page, so it is not an OTLP collector. Check the port"
                                    + " and the path of the endpoint, which usually ends in :4318/v1/traces.")
                    : new ExportResult.Accepted(OtlpResponses.partialSuccess(body));
        }
        String message = OtlpResponses.message(body);
        String problem = "it responded with status " + status + (message.isEmpty() ? advice(status) : ": " + message);
        if (!RETRYABLE.contains(status)) {
            return new ExportResult.Rejected(problem);
        }
        long delayNanos = RetryAfter.nanos(response.retryAfter());
        return new ExportResult.Retryable(problem, Duration.ofNanos(delayNanos));
    }

    /** Some collectors respond with JSON, and some frameworks label any text as HTML. */
    private static boolean isWebPage(BlockingHttpClient.BinaryResponse response) {
        String type = response.contentType().toLowerCase(Locale.ROOT);
        if (!type.startsWith("text/html") && !type.startsWith("application/xhtml+xml")) {
            return false;
        }
        String text = new String(response.body(), StandardCharsets.UTF_8).strip();
        return !text.isEmpty() && !text.startsWith("{");
    }

    private static String advice(int status) {
        return switch (status) {
            case 401, 403 -> ". Check the credentials in the headers.";
            case 404, 405 -> ". Check the path of the endpoint, which usually ends in /v1/traces.";
            case 415 -> USE_GRPC;
            case 413 -> ". Lower OTEL_BSP_MAX_EXPORT_BATCH_SIZE, or raise the collector's limit.";
            default -> "";
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
