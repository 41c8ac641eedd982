package io.headgate.tracing.export;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import io.grpc.ConnectivityState;
import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ProxiedSocketAddress;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.headgate.apiclient.ApiCredentials;
import io.headgate.apiclient.OutboundProxy;
import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.ErrorText;
import io.headgate.configuration.tracing.CollectorConfig;
import io.headgate.tracing.otlp.OtlpResponses;
import io.headgate.tracing.otlp.SpanBatch;
import io.headgate.tracing.settings.CollectorSettings;
import io.headgate.tracing.settings.CollectorTls;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** OTLP/gRPC over one connection. Thread-safe. */
final class OtlpGrpcTransport implements OtlpTransport {
    private static final MethodDescriptor<InputStream, InputStream> EXPORT = MethodDescriptor.newBuilder(
                    new Encoded(), new Encoded())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("opentelemetry.proto.collector.trace.v1.TraceService/Export")
            .build();

    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private static final Set<Status.Code> RETRYABLE = Set.of(
            Status.Code.CANCELLED,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.ABORTED,
            Status.Code.OUT_OF_RANGE,
            Status.Code.UNAVAILABLE,
            Status.Code.DATA_LOSS);

    /** The failures of a call to a server that has no HTTP/2, or no gRPC over it. */
    private static final Pattern NOT_GRPC =
            Pattern.compile("does not speak HTTP/2|ALPN|HTTP status code (200|404|415)");

    /** Logs a stack trace for each failed name lookup. The JDK forgets the filter of a logger that is not held. */
    private static final Logger CHANNEL_LOG = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

    static {
        CHANNEL_LOG.setFilter(entry -> !String.valueOf(entry.getMessage()).contains("Failed to resolve name"));
    }

    private final CollectorSettings collector;
    private final ManagedChannel channel;
    private final Channel withHeaders;

    /** @throws IOException if a certificate file is unusable */
    OtlpGrpcTransport(CollectorSettings collector, OutboundProxySource proxy) throws IOException {
        this.collector = collector;
        CollectorTls tls = collector.tls();
        URI url = collector.url();
        String host = url.getHost().replaceAll("[\\[\\]]", "");
        int port = url.getPort() >= 0 ? url.getPort() : tls == null ? 80 : 443;
        CompressorRegistry compressors = CompressorRegistry.newEmptyInstance();
        compressors.register(new FastGzip());
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(host, port)
                .userAgent("headgate")
                .disableRetry()
                .disableServiceConfigLookUp()
                .compressorRegistry(compressors)
                .maxInboundMessageSize(MAX_RESPONSE_BYTES)
                .proxyDetector(_ -> tls == null ? null : tunnel(proxy, host, port));
        if (tls == null) {
            builder.usePlaintext();
        } else {
            CollectorTls.Loaded loaded = tls.load();
            SslContextBuilder context = GrpcSslContexts.forClient().trustManager(loaded.authorities());
            if (loaded.clientKey() != null) {
                context.keyManager(loaded.clientKey());
            }
            builder.sslContext(context.build());
        }
        var headers = new Metadata();
        collector
                .headers()
                .forEach((name, value) -> headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        channel = builder.build();
        withHeaders = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Returns the route of a TLS connection through the outbound proxy, or null if it is direct. */
    private static @Nullable ProxiedSocketAddress tunnel(OutboundProxySource source, String host, int port)
            throws IOException {
        OutboundProxy proxy = source.current().orElse(null);
        if (proxy == null || proxy.isBypassed().test(host)) {
            return null;
        }
        var tunnel = HttpConnectProxiedSocketAddress.newBuilder()
                .setProxyAddress(new InetSocketAddress(
                        InetAddress.getByName(proxy.url().getHost()),
                        proxy.url().getPort()))
                .setTargetAddress(InetSocketAddress.createUnresolved(host, port));
        if (proxy.credentials() instanceof ApiCredentials.Basic basic) {
            tunnel.setUsername(basic.user()).setPassword(basic.password());
        }
        return tunnel.build();
    }

    @Override
    public ExportResult send(SpanBatch batch) {
        if (channel.getState(/* requestConnection= */ false) == ConnectivityState.TRANSIENT_FAILURE) {
            // The channel would fail the call at once, during a backoff of its own of up to two minutes.
            channel.enterIdle();
        }
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(collector.timeout());
        if (collector.compression() == CollectorConfig.Compression.GZIP) {
            options = options.withCompression("gzip");
        }
        var request = new ByteArrayInputStream(batch.buffer(), 0, batch.sizeBytes());
        try (InputStream response = ClientCalls.blockingUnaryCall(withHeaders, EXPORT, options, request)) {
            return new ExportResult.Accepted(OtlpResponses.partialSuccess(response.readAllBytes()));
        } catch (StatusRuntimeException e) {
            return failure(e.getStatus(), e.getTrailers());
        } catch (IOException e) {
            return new ExportResult.Rejected(ErrorText.of(e));
        }
    }

    private ExportResult failure(Status status, @Nullable Metadata trailers) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            // The connection may be dead, and would then swallow every later request.
            channel.enterIdle();
            return new ExportResult.Retryable("timed out");
        }
        if (status.getCause() != null) {
            // The collector has not responded. gRPC reports some such failures, as of a TLS handshake, as UNKNOWN.
            return new ExportResult.Retryable(withAdvice(ErrorText.of(status.getCause())));
        }
        String problem = withAdvice("gRPC status " + status.getCode()
                + (status.getDescription() == null ? "" : ": " + status.getDescription()));
        byte[] details = trailers == null ? null : trailers.get(DETAILS);
        Optional<Duration> delay = details == null ? Optional.empty() : OtlpResponses.retryDelay(details);
        boolean isRetryable = RETRYABLE.contains(status.getCode())
                || (status.getCode() == Status.Code.RESOURCE_EXHAUSTED && delay.isPresent());
        return isRetryable
                ? new ExportResult.Retryable(problem, delay.orElse(Duration.ZERO))
                : new ExportResult.Rejected(problem);
    }

    private static String withAdvice(String problem) {
        return NOT_GRPC.matcher(problem).find()
                ? problem + ". If this is an OTLP/HTTP port, set tracing.protocol to http/protobuf."
                : problem;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /** Passes messages on as bytes. */
    private static final class Encoded implements MethodDescriptor.Marshaller<InputStream> {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream stream) {
            try {
                return new ByteArrayInputStream(stream.readAllBytes());
            } catch (IOException _) {
                throw Status.INTERNAL.withDescription("unreadable response").asRuntimeException();
            }
        }
    }

    private static final class FastGzip implements Compressor {
        @Override
        public String getMessageEncoding() {
            return "gzip";
        }

        @Override
        public OutputStream compress(OutputStream out) throws IOException {
            return OtlpTransport.gzip(out);
        }
    }
}
