package io.headgate.proxy.exchange;

import io.headgate.http.BodyFraming;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.exchange.RedirectHeads.Keep;
import io.headgate.proxy.filter.ResponseReplacement;
import io.headgate.proxy.filter.ResponseReplacement.EndpointRedirect;
import io.headgate.proxy.filter.ResponseReplacement.ErrorPage;
import io.headgate.proxy.filter.ResponseReplacement.ErrorRedirect;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The internal redirects of one request: how many there were, and what they change in the final response. Exists only
 * for a request that is or may be redirected. Confined to one event loop.
 */
final class RedirectState {
    /** Ends loops. It is also nginx's limit, so no working configuration of nginx exceeds it. */
    static final int MAX_REDIRECTS = 10;

    private int count;
    /** The current head, with its own bytes, if the response may cause a redirect. */
    private @Nullable RequestHead head;

    private boolean isErrorPage;
    private int status = ErrorRedirect.TARGET_STATUS;
    private RequestMethod method = RequestMethod.GET;
    private HeaderEdits always = HeaderEdits.NONE;
    private HeaderEdits onSuccess = HeaderEdits.NONE;

    /** Counts a redirect, and returns false if it is one too many. */
    boolean tryCount() {
        return ++count <= MAX_REDIRECTS;
    }

    /** Keeps a copy of the head for a redirect in the response phase. */
    void retain(RequestHead current) {
        head = current.copy();
    }

    RequestHead head() {
        return Objects.requireNonNull(head);
    }

    /**
     * Returns whether {@code replacement} is possible.
     *
     * @param isBodyConsumed whether the body has been streamed to an endpoint or discarded
     */
    boolean allows(ResponseReplacement replacement, boolean isBodyConsumed) {
        return switch (replacement) {
            case ErrorPage _ -> !isErrorPage;
            // A fallback route must not report success for a request whose body it has not seen.
            case ErrorRedirect redirect ->
                !isErrorPage && head != null && !(isFallback(redirect) && keep(redirect, isBodyConsumed) != Keep.ALL);
            case EndpointRedirect _ -> head != null;
        };
    }

    private static boolean isFallback(ErrorRedirect redirect) {
        return redirect.target().route() != null && redirect.status() == ErrorRedirect.TARGET_STATUS;
    }

    /** Records an error page's redirect, and returns what the request keeps. */
    Keep follow(ErrorRedirect redirect, boolean isBodyConsumed) {
        isErrorPage = true;
        status = redirect.status();
        method = head().method();
        always = HeaderEdits.NONE;
        onSuccess = HeaderEdits.NONE;
        return keep(redirect, isBodyConsumed);
    }

    private Keep keep(ErrorRedirect redirect, boolean isBodyConsumed) {
        if (redirect.status() != ErrorRedirect.TARGET_STATUS) {
            return Keep.UNCONDITIONAL_HEADERS;
        }
        boolean hasBody = head().framing() == BodyFraming.CHUNKED || head().contentLength() > 0;
        return isFallback(redirect) && !(hasBody && isBodyConsumed) ? Keep.ALL : Keep.HEADERS;
    }

    /** Records an endpoint's redirect. */
    void follow(EndpointRedirect redirect) {
        always = always.then(redirect.always());
        onSuccess = onSuccess.then(redirect.onSuccess());
    }

    /** Returns the head with the status of the error that it is the page for. */
    ResponseHead adjust(ResponseHead response) {
        int own = response.status();
        return status == ErrorRedirect.TARGET_STATUS || own == status || own == 101 || own == 204 || own == 304
                ? response
                : RedirectHeads.withStatus(response, status, method);
    }

    /** Returns a fixed response with the status of the error that it is the page for. Another error keeps its own. */
    LocalResponse adjust(LocalResponse response) {
        return status != ErrorRedirect.TARGET_STATUS && response.reason().equals(LocalResponse.RESPOND)
                ? response.withStatus(status)
                : response;
    }

    /** Returns the headers of the endpoint that redirected the request, followed by {@code routeEdits}. */
    HeaderEdits edits(boolean isSuccess, HeaderEdits routeEdits) {
        return (isSuccess ? always.then(onSuccess) : always).then(routeEdits);
    }
}
