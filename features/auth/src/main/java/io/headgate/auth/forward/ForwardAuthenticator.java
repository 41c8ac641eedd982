package io.headgate.auth.forward;

import io.headgate.auth.spi.AuthDecision;
import io.headgate.auth.spi.Authenticator;
import io.headgate.configuration.auth.ForwardAuthConfig;
import io.headgate.configuration.template.TemplateFilters;
import io.headgate.http.HeaderId;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.Subrequest;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.template.HeaderTemplates;
import io.headgate.proxy.template.Template;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks an authentication service about each request. Thread-safe. */
public final class ForwardAuthenticator implements Authenticator {
    /** A rejection's body is buffered. This is enough for a login page with inline styles and images. */
    static final int MAX_BODY_BYTES = 256 << 10;

    /** Lets the subrequest time out before its decision does, so that the timeout is reported as the service's. */
    private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(1);

    private static final AuthDecision AMBIGUOUS_PATH = new AuthDecision.Fail(
            LocalResponse.error(400, "ambiguous-path").withDetail("the service could read the path differently"));
    private static final AuthDecision BAD_VARIABLE = new AuthDecision.Fail(LocalResponse.error(400, "bad-variable")
            .withDetail("a variable has a value that cannot be sent to the service"));

    private final ForwardAuthConfig config;
    private final RequestMethod method;
    private final HeaderTemplates requestHeaders;
    private final AuthRequestWriter writer;
    private final AuthResponseReader reader;
    private final Duration decisionTimeout;

    /** The failure of the last subrequest, or null. Event loops write it, and status reads it. */
    private volatile @Nullable String problem;

    public ForwardAuthenticator(ForwardAuthConfig config) {
        this.config = config;
        method = RequestMethod.of(
                ByteSink.ascii(config.requestMethod()),
                0,
                config.requestMethod().length());
        requestHeaders = TemplateFilters.compile(config.requestHeaders());
        writer = new AuthRequestWriter(config);
        reader = new AuthResponseReader(config);
        decisionTimeout = config.timeout().plus(TIMEOUT_MARGIN);
    }

    @Override
    public AuthDecision check(FilterContext request) {
        String path = request.path().routed();
        if (path == null) {
            return AMBIGUOUS_PATH;
        }
        HeaderEdits edits = requestHeaders.expand(request);
        ByteSink head = edits == null ? null : writer.write(request, path, edits);
        Template signIn = config.signIn();
        String signInUrl = signIn == null ? null : signIn.expand(request);
        if (edits == null || head == null || (signIn != null && signInUrl == null)) {
            return BAD_VARIABLE;
        }
        var call = new Call(request.head().find(HeaderId.AUTHORIZATION) >= 0, signInUrl);
        request.subrequest(new Subrequest(
                config.pool(), method, head, edits, config.timeout().toNanos(), MAX_BODY_BYTES, call));
        return new AuthDecision.Pending(call.result, decisionTimeout);
    }

    @Override
    public @Nullable String problem() {
        return problem;
    }

    private void reportFailure(String cause) {
        problem = "the authentication service in pool " + config.pool() + " failed: " + cause
                + ". Requests that need it are rejected. Check the service and the pool's endpoints.";
    }

    private AuthDecision explained(AuthDecision rejection, String outcome) {
        LocalResponse response =
                AuthDecision.responseOf(rejection).withDetail("the service in pool " + config.pool() + " " + outcome);
        return rejection instanceof AuthDecision.Deny deny
                ? new AuthDecision.Deny(response, deny.hasCredentials())
                : new AuthDecision.Fail(response);
    }

    private void reportSuccess() {
        // An unconditional write would make all event loops contend for one cache line.
        if (problem != null) {
            problem = null;
        }
    }

    /** One request to the service. Confined to the event loop of the client's request. */
    private final class Call implements Subrequest.Handler {
        final CompletableFuture<AuthDecision> result = new CompletableFuture<>();

        private final boolean hasAuthorization;
        private final @Nullable String signInUrl;
        private AuthDecision decision = AuthDecision.UNAVAILABLE;
        private int status;

        Call(boolean hasAuthorization, @Nullable String signInUrl) {
            this.signInUrl = signInUrl;
            this.hasAuthorization = hasAuthorization;
        }

        @Override
        public boolean onHead(ResponseHead head) {
            status = head.status();
            if (status == 401 && signInUrl != null) {
                decision = reader.redirect(head, signInUrl);
                return false;
            }
            decision = reader.read(head, hasAuthorization);
            return reader.passesBody(status);
        }

        @Override
        public void onComplete(byte[] body) {
            if (decision instanceof AuthDecision.Fail) {
                reportFailure("status " + status);
            } else {
                reportSuccess();
            }
            result.complete(
                    decision instanceof AuthDecision.Allow
                            ? decision
                            : explained(AuthResponseReader.withBody(decision, body), "returned " + status));
        }

        @Override
        public void onFailure(String reason) {
            reportFailure(reason);
            result.complete(explained(AuthDecision.UNAVAILABLE, "failed: " + reason));
        }
    }
}
