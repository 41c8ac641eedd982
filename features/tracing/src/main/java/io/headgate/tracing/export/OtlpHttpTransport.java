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
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** OTLP/HTTP with binary protobuf, over HTTP/1.1. Thread-safe. */
final class OtlpHttpTransport implements OtlpTransport {
    private static final String PROTOBUF = "application/x-protobuf";
    private static final Set<Integer> RETRYABLE = Set.of(429, 502, 503, 504);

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
                    : new ExportResult.Retryable(problem);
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
            return new ExportResult.Accepted(OtlpResponses.partialSuccess(body));
        }
        String message = OtlpResponses.message(body);
        String problem = "it responded with status " + status + (message.isEmpty() ? advice(status) : ": " + message);
        if (!RETRYABLE.contains(status)) {
            return new ExportResult.Rejected(problem);
        }
        long delayNanos = RetryAfter.nanos(response.retryAfter());
        return new ExportResult.Retryable(problem, Duration.ofNanos(delayNanos));
    }

    private static String advice(int status) {
        return switch (status) {
            case 401, 403 -> ". Check the credentials in the headers.";
            case 404, 405 -> ". Check the path of the endpoint, which usually ends in /v1/traces.";
            case 413 -> ". Lower OTEL_BSP_MAX_EXPORT_BATCH_SIZE, or raise the collector's limit.";
            default -> "";
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
