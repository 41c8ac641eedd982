package io.headgate.auth.jwt;

import io.headgate.apiclient.BlockingHttpClient;
import io.headgate.apiclient.BlockingHttpClient.Request;
import io.headgate.apiclient.BlockingHttpClient.Response;
import io.headgate.apiclient.HttpCallException;
import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.ErrorText;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.TrustedCas;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP client for an identity provider. It requires https except on loopback, follows no redirects, and bounds the
 * time and size of a response. Thread-safe. Its calls block, so event loops must not make them.
 */
public final class ProviderClient {
    /** For a whole exchange, from resolving the name to the last byte. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Key sets have some tens of kilobytes, and so has a token that lists a thousand groups. */
    public static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final BlockingHttpClient client;
    private final Duration timeout;

    /** The body of a response exceeds {@link #MAX_RESPONSE_BYTES}. */
    public static final class ResponseTooLargeException extends IOException {
        ResponseTooLargeException(URI url) {
            super(url + ": the response is too large (expected: at most 1MiB)");
        }
    }

    /** @param authorities the CAs to trust; empty for the system's trust store */
    public ProviderClient(List<X509Certificate> authorities, OutboundProxySource proxy) {
        this(authorities, TIMEOUT, proxy);
    }

    ProviderClient(List<X509Certificate> authorities, Duration timeout, OutboundProxySource proxy) {
        client = new BlockingHttpClient(
                () -> JdkClientTls.trusting(
                        authorities.isEmpty()
                                ? TrustedCas.read(TrustedCas.SYSTEM).certificates()
                                : authorities),
                timeout,
                proxy);
        this.timeout = timeout;
    }

    /**
     * Parses a URL that a provider has named.
     *
     * @throws IOException unless it is an https URL, or an http URL on loopback
     */
    public static URI secureUrl(String text) throws IOException {
        String problem = DisplayText.text(text) + " (expected: an https URL, or an http URL on loopback)";
        URI url;
        try {
            url = new URI(text);
        } catch (URISyntaxException e) {
            throw new IOException(problem, e);
        }
        if (url.getHost() == null
                || !("https".equals(url.getScheme())
                        || ("http".equals(url.getScheme()) && HttpUrls.isOnLoopback(url)))) {
            throw new IOException(problem);
        }
        return url;
    }

    /** Sends a GET request. The message of an exception starts with the URL. */
    public Response get(URI url) throws IOException {
        return getConfigured(secureUrl(url.toString()));
    }

    /** Like {@link #get}, for a URL that the configuration has accepted, and which may therefore be plain http. */
    Response getConfigured(URI url) throws IOException {
        return send(url, Map.of(), /* form= */ null, timeout);
    }

    /** Sends a POST request with a URL-encoded form. The message of an exception starts with the URL. */
    public Response post(URI url, Map<String, String> headers, String form) throws IOException {
        return post(url, headers, form, timeout);
    }

    /** Sends a POST request that may take up to {@code limit}. Connecting still has the usual timeout. */
    public Response post(URI url, Map<String, String> headers, String form, Duration limit) throws IOException {
        return send(secureUrl(url.toString()), headers, form, limit);
    }

    private Response send(URI url, Map<String, String> headers, @Nullable String form, Duration limit)
            throws IOException {
        Map<String, String> all = new HashMap<>(headers);
        all.putIfAbsent("Accept", "application/json, application/jwk-set+json");
        if (form != null) {
            all.put("Content-Type", "application/x-www-form-urlencoded");
        }
        var request = form == null ? new Request("GET", url, all, "") : new Request("POST", url, all, form);
        try {
            return client.send(request, limit, MAX_RESPONSE_BYTES);
        } catch (IOException e) {
            if (e instanceof HttpCallException failure && failure.kind() == HttpCallException.Kind.TOO_LARGE) {
                throw new ResponseTooLargeException(url);
            }
            throw new IOException(url + ": " + DisplayText.text(ErrorText.of(e)), e);
        }
    }
}
