package io.headgate.tracing.export;

import io.headgate.apiclient.OutboundProxy;
import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.configuration.file.FileStamp;
import io.headgate.configuration.tracing.CollectorConfig;
import io.headgate.telemetry.DisplayText;
import io.headgate.tracing.otlp.SpanBatch;
import io.headgate.tracing.settings.CollectorSettings;
import io.headgate.tracing.settings.CollectorTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One collector, for as long as the configuration names it. It replaces its transport when a certificate file or the
 * outbound proxy changes. Thread-safe.
 */
final class CollectorLink {
    private static final int MAX_PROBLEM_LENGTH = 300;

    /** A shorter header value is no credential, and may be a part of any message. */
    private static final int MIN_SECRET_LENGTH = 6;

    private final CollectorSettings collector;
    private final OutboundProxySource proxy;
    private final CountDownLatch closed = new CountDownLatch(1);

    // Guarded by this. The transport is null before the first request, and while it cannot be created.
    private @Nullable OtlpTransport transport;
    private List<Optional<?>> transportInputs = List.of();

    CollectorLink(CollectorSettings collector, OutboundProxySource proxy) {
        this.collector = collector;
        this.proxy = proxy;
    }

    CollectorSettings collector() {
        return collector;
    }

    /** Sends one request, and blocks until it has ended. */
    ExportResult send(SpanBatch batch) {
        try {
            requireAllowedAddress();
            return transport().send(batch);
        } catch (IOException e) {
            return new ExportResult.Retryable(ErrorText.of(e));
        }
    }

    /** The JDK caches the lookup, so the client that connects next gets the same addresses unless they have expired. */
    private void requireAllowedAddress() throws IOException {
        if (!collector.isShared()) {
            return;
        }
        InetAddress[] addresses;
        try {
            addresses = InetAddress.getAllByName(collector.url().getHost());
        } catch (UnknownHostException e) {
            if (collector.tls() != null && proxy.current().isPresent()) {
                return; // The proxy may know the name.
            }
            throw new IOException("its host name does not resolve", e);
        }
        for (InetAddress address : addresses) {
            if (CollectorConfig.isLocal(address)) {
                throw new IOException("its name resolves to " + AddressText.of(address)
                        + ", which a shared configuration may not use. Set tracing.endpoint in the node file.");
            }
        }
    }

    private OtlpTransport transport() throws IOException {
        List<Optional<?>> inputs = new ArrayList<>();
        CollectorTls tls = collector.tls();
        if (tls != null) {
            tls.files().forEach(file -> inputs.add(FileStamp.of(file)));
            inputs.add(proxy.current()
                    .filter(current ->
                            !current.isBypassed().test(collector.url().getHost()))
                    .map(OutboundProxy::url));
        }
        synchronized (this) {
            if (isClosed()) {
                throw new IOException("the exporter has stopped");
            }
            OtlpTransport current = transport;
            if (current == null || !inputs.equals(transportInputs)) {
                closeTransport();
                current = switch (collector.protocol()) {
                    case HTTP -> new OtlpHttpTransport(collector, proxy);
                    case GRPC -> new OtlpGrpcTransport(collector, proxy);
                };
                transport = current;
                transportInputs = inputs;
            }
            return current;
        }
    }

    /** Returns a problem for operators: one short line, without the header values that a collector may quote. */
    String describe(String problem) {
        String text = problem;
        for (String value : collector.headers().values()) {
            // The last word is the token behind a scheme such as Bearer.
            for (String secret : List.of(value, value.substring(value.lastIndexOf(' ') + 1))) {
                text = secret.length() < MIN_SECRET_LENGTH ? text : text.replace(secret, "REDACTED");
            }
        }
        text = text.length() > MAX_PROBLEM_LENGTH ? text.substring(0, MAX_PROBLEM_LENGTH) + "..." : text;
        return "cannot export spans to " + collector + ": " + DisplayText.text(text);
    }

    /** Waits for {@code delay}, or until this link is closed. */
    void pause(Duration delay) throws InterruptedException {
        boolean _ = closed.await(delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    /** Aborts the requests in flight and ends all pauses. */
    void close() {
        closed.countDown();
        closeTransport();
    }

    private synchronized void closeTransport() {
        if (transport != null) {
            transport.close();
            transport = null;
        }
    }
}
