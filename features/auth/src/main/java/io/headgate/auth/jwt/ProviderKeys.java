package io.headgate.auth.jwt;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.headgate.apiclient.BlockingHttpClient;
import io.headgate.auth.spi.AuthServices;
import io.headgate.base.Backoff;
import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The current signing keys of an identity provider, and its discovery document. It fetches them periodically and on
 * demand, one fetch at a time, and keeps the last ones while the provider is down. Thread-safe; no method blocks.
 */
public final class ProviderKeys implements AutoCloseable {
    /** The longest that {@link #refresh} takes: one request for the discovery document, and one for the keys. */
    public static final Duration MAX_WAIT =
            ProviderClient.TIMEOUT.multipliedBy(2).plusSeconds(1);

    /** The pause after a fetch, which bounds the load that tokens with unknown keys put on the provider. */
    static final Duration MIN_INTERVAL = Duration.ofSeconds(5);

    /** Bounds how long a key is accepted after the provider has removed it. */
    static final Duration REFRESH_INTERVAL = Duration.ofMinutes(5);

    private final String name;
    private final TokenIssuer issuer;
    private final @Nullable URI jwks;
    private final ProviderClient client;
    private final InstantSource clock;
    private final SupervisedTask timer;
    private final Executor fetches;

    // Written by the one running fetch, and read by any thread.
    private volatile @Nullable VerificationKeys keys;
    private volatile @Nullable Map<String, Object> metadata;
    private volatile @Nullable String problem;

    // Guarded by this.
    private @Nullable CompletableFuture<Void> running;
    private Instant lastFetchEnd = Instant.MIN;

    private boolean isClosed;

    /**
     * @param name the authenticator's, for the log
     * @param jwks null to take the URL from the issuer's discovery document
     */
    public ProviderKeys(
            String name, TokenIssuer issuer, @Nullable URI jwks, ProviderClient client, AuthServices services) {
        this.name = name;
        this.issuer = issuer;
        this.jwks = jwks;
        this.client = client;
        clock = services.clock();
        timer = services.tasks().task("jwks-refresh", new PeriodicRefresh());
        fetches = services.tasks().executor("jwks-fetch");
    }

    /** Starts the first fetch and the periodic ones. */
    public void start() {
        timer.wake();
    }

    /** Returns the keys, or null before the first successful fetch. The instance changes only when the keys do. */
    public @Nullable VerificationKeys current() {
        return keys;
    }

    /** Returns the discovery document; null until it has been fetched, and if the URL of the keys is configured. */
    public @Nullable Map<String, Object> metadata() {
        return metadata;
    }

    /** Returns what was wrong with the last fetch, or null. */
    public @Nullable String problem() {
        return problem;
    }

    /**
     * Starts a fetch, or joins the running one. Within five seconds of the last fetch it does nothing.
     *
     * @return completes normally once {@link #current} is as fresh as it can be
     */
    public CompletableFuture<Void> refresh() {
        return refreshIfOlderThan(MIN_INTERVAL);
    }

    /** One step of the periodic refresh. */
    CompletableFuture<Void> refreshIfDue() {
        return refreshIfOlderThan(problem == null ? REFRESH_INTERVAL : MIN_INTERVAL);
    }

    private synchronized CompletableFuture<Void> refreshIfOlderThan(Duration age) {
        if (running != null) {
            return running;
        }
        Instant now = clock.instant();
        // A clock that was set back does not postpone the next fetch.
        if (isClosed || (!now.isBefore(lastFetchEnd) && now.isBefore(lastFetchEnd.plus(age)))) {
            return CompletableFuture.completedFuture(null);
        }
        var done = new CompletableFuture<Void>();
        running = done;
        fetches.execute(() -> {
            try {
                fetch();
            } finally {
                endFetch();
                done.complete(null);
            }
        });
        return done;
    }

    private synchronized void endFetch() {
        running = null;
        lastFetchEnd = clock.instant();
    }

    /** Paces itself, because a jittered backoff would end before the next fetch is allowed. */
    private final class PeriodicRefresh implements SupervisedTask.Step {
        private Duration pause = Duration.ZERO;

        @Override
        public Duration run() throws IOException, InterruptedException, ExecutionException {
            Thread.sleep(pause);
            pause = MIN_INTERVAL;
            refreshIfDue().get();
            String current = problem;
            if (current != null) {
                throw new IOException(name + ": " + current);
            }
            return Duration.ZERO;
        }

        @Override
        public Backoff backoff() {
            return Backoff.NONE;
        }
    }

    private void fetch() {
        try {
            URI url = jwks != null ? jwks : discover();
            VerificationKeys fetched = fetchKeys(url);
            if (!fetched.equals(keys)) {
                keys = fetched;
            }
            // An empty set counts, because it is how a provider withdraws its last key.
            problem = fetched.isEmpty()
                    ? HttpUrls.withoutSecrets(url.toString()) + " has no usable signing key, so all tokens are rejected"
                    : null;
        } catch (IOException e) {
            problem = "cannot fetch the provider's keys: " + HttpUrls.withoutSecrets(ErrorText.of(e)) + ". "
                    + (keys == null ? "Nobody can authenticate until that works." : "The last keys stay in use.");
        }
    }

    /** OpenID Connect Discovery 1.0, section 4. Returns the URL of the keys. */
    private URI discover() throws IOException {
        URI url = ProviderClient.secureUrl(issuer.url().replaceFirst("/$", "") + "/.well-known/openid-configuration");
        Map<String, Object> document;
        try {
            document = JSONObjectUtils.parse(body(url));
        } catch (ParseException e) {
            throw new IOException(url + ": the response is not a JSON object", e);
        }
        if (document == null || !(document.get("jwks_uri") instanceof String location)) {
            throw new IOException(url + ": the document has no jwks_uri");
        }
        if (!issuer.discovered().equals(document.get("issuer"))) {
            String named = DisplayText.text(String.valueOf(document.get("issuer")));
            throw new IOException(url + ": the issuer is " + named + " (expected: " + issuer.discovered() + ")");
        }
        URI keysUrl = ProviderClient.secureUrl(location);
        if (HttpUrls.isHttps(url) && !HttpUrls.isHttps(keysUrl)) {
            throw new IOException(url + ": jwks_uri is " + keysUrl + " (expected: an https URL)");
        }
        metadata = Collections.unmodifiableMap(document);
        return keysUrl;
    }

    private VerificationKeys fetchKeys(URI url) throws IOException {
        try {
            return VerificationKeys.parse(body(url));
        } catch (ParseException e) {
            throw new IOException(url + ": the response is not a JWK Set", e);
        }
    }

    private String body(URI url) throws IOException {
        BlockingHttpClient.Response response = url.equals(jwks) ? client.getConfigured(url) : client.get(url);
        if (response.status() != 200) {
            throw new IOException(url + ": status " + response.status() + " (expected: 200)");
        }
        return response.body();
    }

    /** Stops fetching. The last keys remain available. */
    @Override
    public synchronized void close() {
        isClosed = true;
        timer.close(Duration.ZERO);
    }
}
