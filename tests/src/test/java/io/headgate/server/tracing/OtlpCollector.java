package io.headgate.server.tracing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import io.headgate.server.testing.RunningNode;
import io.headgate.testkit.Await;
import io.headgate.testkit.OpenSslCa;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import io.opentelemetry.proto.trace.v1.Span;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** A collector on loopback that decodes OTLP over HTTP and gRPC with OpenTelemetry's own classes. Thread-safe. */
final class OtlpCollector implements AutoCloseable {
    private static final MethodDescriptor<ExportTraceServiceRequest, ExportTraceServiceResponse> EXPORT =
            MethodDescriptor.newBuilder(
                            ProtoUtils.marshaller(ExportTraceServiceRequest.getDefaultInstance()),
                            ProtoUtils.marshaller(ExportTraceServiceResponse.getDefaultInstance()))
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("opentelemetry.proto.collector.trace.v1.TraceService/Export")
                    .build();

    /** The headers of all requests, as {@code name: value} with the name in lower case. */
    final Set<String> headers = ConcurrentHashMap.newKeySet();

    /** The errors with which the next gRPC calls fail. */
    final Queue<StatusRuntimeException> grpcErrors = new ConcurrentLinkedQueue<>();

    private final List<ResourceSpans> received = new CopyOnWriteArrayList<>();
    private final HttpServer http;
    private final Server grpc;

    OtlpCollector() throws IOException {
        this(/* ca= */ null, /* own= */ null);
    }

    /** Starts a collector that has the certificate {@code own}, and requires a client certificate of {@code ca}. */
    OtlpCollector(@Nullable OpenSslCa ca, @Nullable OpenSslCa own) throws IOException {
        var builder = NettyServerBuilder.forAddress(RunningNode.ANY_PORT);
        if (ca == null || own == null) {
            http = HttpServer.create(RunningNode.ANY_PORT, 0);
        } else {
            PemFile trusted = PemFile.read(ca.certificate());
            CertifiedKey key = CertifiedKey.read(own.certificate(), own.key());
            HttpsServer https = HttpsServer.create(RunningNode.ANY_PORT, 0);
            https.setHttpsConfigurator(new HttpsConfigurator(JdkClientTls.context(trusted, key)) {
                @Override
                public void configure(HttpsParameters parameters) {
                    SSLParameters tls = getSSLContext().getDefaultSSLParameters();
                    tls.setNeedClientAuth(true);
                    parameters.setSSLParameters(tls);
                }
            });
            http = https;
            builder.sslContext(GrpcSslContexts.configure(SslContextBuilder.forServer(key))
                    .trustManager(trusted.certificates())
                    .clientAuth(ClientAuth.REQUIRE)
                    .build());
        }
        http.createContext("/v1/traces", this::export);
        http.start();
        var handler = ServerCalls.<ExportTraceServiceRequest, ExportTraceServiceResponse>asyncUnaryCall(this::export);
        grpc = builder.addService(ServerServiceDefinition.builder(Objects.requireNonNull(EXPORT.getServiceName()))
                        .addMethod(EXPORT, (call, metadata) -> {
                            metadata.keys()
                                    .forEach(name -> headers.add(name + ": "
                                            + metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))));
                            return handler.startCall(call, metadata);
                        })
                        .build())
                .build()
                .start();
    }

    private void export(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestHeaders()
                    .forEach((name, values) -> headers.add(name.toLowerCase(Locale.ROOT) + ": " + values.getFirst()));
            InputStream body = "gzip".equals(exchange.getRequestHeaders().getFirst("content-encoding"))
                    ? new GZIPInputStream(exchange.getRequestBody())
                    : exchange.getRequestBody();
            received.addAll(ExportTraceServiceRequest.parseFrom(body).getResourceSpansList());
            exchange.sendResponseHeaders(200, -1);
        }
    }

    private void export(ExportTraceServiceRequest request, StreamObserver<ExportTraceServiceResponse> response) {
        StatusRuntimeException error = grpcErrors.poll();
        if (error != null) {
            response.onError(error);
            return;
        }
        received.addAll(request.getResourceSpansList());
        response.onNext(ExportTraceServiceResponse.getDefaultInstance());
        response.onCompleted();
    }

    int port(String protocol) {
        return protocol.equals("grpc") ? grpc.getPort() : http.getAddress().getPort();
    }

    String url(String protocol) {
        return "http://127.0.0.1:" + port(protocol);
    }

    /** Returns the spans of the resources with this {@code service.name}, in the order of their start. */
    List<Span> spans(String service) {
        return received.stream()
                .filter(each -> service.equals(
                        attributes(each.getResource().getAttributesList()).get("service.name")))
                .flatMap(each -> each.getScopeSpansList().stream())
                .flatMap(each -> each.getSpansList().stream())
                .sorted(Comparator.comparingLong(Span::getStartTimeUnixNano))
                .toList();
    }

    List<Span> await(String service, int count) throws Exception {
        Await.until(
                () -> count + " spans of " + service + " in " + received,
                () -> spans(service).size() >= count);
        return spans(service);
    }

    static Map<String, Object> attributes(Span span) {
        return attributes(span.getAttributesList());
    }

    /** Fails if a key occurs twice. */
    private static Map<String, Object> attributes(List<KeyValue> all) {
        return all.stream()
                .collect(Collectors.toMap(
                        KeyValue::getKey,
                        each -> each.getValue().hasIntValue()
                                ? (Object) each.getValue().getIntValue()
                                : each.getValue().getStringValue()));
    }

    @Override
    public void close() {
        http.stop(0);
        grpc.shutdownNow();
    }
}
