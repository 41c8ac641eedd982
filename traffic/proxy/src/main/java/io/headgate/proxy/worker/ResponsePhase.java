package io.headgate.proxy.worker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.BodyFraming;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.filter.BodyTransformer;
import io.headgate.proxy.filter.CacheUse;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.filter.ResponseReplacement;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.upstream.Pool;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the response phase of a request's filters, and is their context. Confined to one event loop, which uses one
 * instance for all responses.
 */
public final class ResponsePhase implements ResponseContext {
    /** The headers of an endpoint's error that an error page keeps, because they belong to the status. */
    private static final List<String> KEPT_BY_ERROR_PAGES = List.of("www-authenticate", "retry-after", "allow");

    private Pool.@Nullable Endpoint endpoint;
    private long startNanos;
    private @Nullable CacheUse cacheUse;
    private int status;
    private long bodyLength;
    private boolean isComplete;
    private boolean isFromEndpoint;
    private Predicate<ResponseReplacement> canReplace = _ -> false;
    private boolean isReplaced;

    // One of the two is set while the phase runs.
    private @Nullable ResponseHead head;
    private @Nullable LocalResponse local;

    // The other results.
    private HeaderEdits edits = HeaderEdits.NONE;
    private @Nullable BodyTransformer transformer;
    private @Nullable ResponseReplacement redirect;

    /** Describes the request of the next run: the endpoint of its last attempt, and when its head arrived. */
    public ResponsePhase of(Pool.@Nullable Endpoint endpoint, long startNanos, @Nullable CacheUse cacheUse) {
        this.cacheUse = cacheUse;
        this.endpoint = endpoint;
        this.startNanos = startNanos;
        return this;
    }

    /**
     * Runs the phase for the response of an endpoint or a {@code ResponseSource}.
     *
     * @param completeLength that of a body that has arrived with the head, otherwise -1
     * @param canReplace decides about {@link #replace}
     */
    public void run(
            ExchangeListener listener,
            ResponseHead response,
            long completeLength,
            boolean isFromEndpoint,
            HeaderEdits routeEdits,
            Predicate<ResponseReplacement> canReplace) {
        head = response;
        local = null;
        status = response.status();
        isComplete = completeLength >= 0;
        bodyLength = isComplete || response.framing() != BodyFraming.LENGTH ? completeLength : response.contentLength();
        this.isFromEndpoint = isFromEndpoint;
        run(listener, routeEdits, canReplace);
        head = null;
    }

    /** Runs the phase for a local response. */
    public void run(
            ExchangeListener listener,
            LocalResponse response,
            HeaderEdits routeEdits,
            Predicate<ResponseReplacement> canReplace) {
        setLocal(response);
        run(listener, routeEdits, canReplace);
    }

    private void setLocal(LocalResponse response) {
        head = null;
        local = response;
        status = response.status();
        bodyLength = response.body().length;
        isComplete = true;
        isFromEndpoint = false;
    }

    private void run(ExchangeListener listener, HeaderEdits routeEdits, Predicate<ResponseReplacement> canReplace) {
        this.canReplace = canReplace;
        isReplaced = false;
        edits = routeEdits;
        transformer = null;
        redirect = null;
        listener.onResponse(this);
        if (redirect != null && transformer != null) {
            transformer.close();
            transformer = null;
        }
    }

    /** Returns the route's edits followed by those of the filters. */
    public HeaderEdits edits() {
        return edits;
    }

    /**
     * Returns the local response or the error page to send, without the headers that filters have replaced or removed.
     * Returns null if the response is not local.
     */
    public @Nullable LocalResponse local() {
        return local;
    }

    /** Returns the transformer of the body, which the caller now owns, or null. */
    public @Nullable BodyTransformer transformer() {
        return transformer;
    }

    /** Returns the internal redirect that takes the place of the response, or null. */
    public @Nullable ResponseReplacement redirect() {
        return redirect;
    }

    @Override
    public int status() {
        return status;
    }

    @Override
    public boolean isComplete() {
        return isComplete;
    }

    @Override
    public boolean isFromEndpoint() {
        return isFromEndpoint;
    }

    @Override
    public @Nullable String endpoint() {
        return endpoint == null ? null : endpoint.label();
    }

    @Override
    public @Nullable CacheUse cacheUse() {
        return cacheUse;
    }

    @Override
    public long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    @Override
    public @Nullable String reason() {
        return local == null ? null : local.reason();
    }

    @Override
    public List<String> headers(String lowerCaseName) {
        return headers(lowerCaseName, edits);
    }

    @Override
    public List<String> originalHeaders(String lowerCaseName) {
        return headers(lowerCaseName, HeaderEdits.NONE);
    }

    private List<String> headers(String lowerCaseName, HeaderEdits applied) {
        List<String> values = new ArrayList<>();
        if (head != null) {
            byte[] name = lowerCaseName.getBytes(ISO_8859_1);
            byte[] in = head.bytes();
            for (int i = 0; i < head.headerCount(); i++) {
                if (HeaderEdits.equalsIgnoreCase(name, in, head.nameStart(i), head.nameEnd(i))
                        && !head.hopByHop(i)
                        && !applied.drops(in, head.nameStart(i), head.nameEnd(i))) {
                    values.add(new String(in, head.valueStart(i), head.valueEnd(i) - head.valueStart(i), ISO_8859_1));
                }
            }
        } else if (local != null) {
            addValues(local.headers(), lowerCaseName, values);
        }
        addValues(applied.headers(), lowerCaseName, values);
        return values;
    }

    private static void addValues(List<HeaderEdits.Field> headers, String name, List<String> values) {
        for (HeaderEdits.Field header : headers) {
            if (header.name().equals(name)) {
                values.add(header.value());
            }
        }
    }

    @Override
    public @Nullable String contentType() {
        List<String> values = headers("content-type");
        if (!values.isEmpty()) {
            return values.getLast();
        }
        return local == null || bodyLength == 0 ? null : local.contentType();
    }

    @Override
    public long bodyLength() {
        return bodyLength;
    }

    @Override
    public void transformBody(BodyTransformer added) {
        if (transformer != null) {
            added.close();
            throw new IllegalStateException("the body already has a transformer");
        }
        transformer = added;
    }

    @Override
    public boolean replace(ResponseReplacement replacement) {
        if (isReplaced || transformer != null || !canReplace.test(replacement)) {
            return false;
        }
        isReplaced = true;
        if (replacement instanceof ResponseReplacement.ErrorPage page) {
            setLocal(errorPage(page));
        } else {
            redirect = replacement;
        }
        return true;
    }

    private LocalResponse errorPage(ResponseReplacement.ErrorPage page) {
        if (local != null) {
            return local.withStatus(page.status()).withBody(page.contentType(), page.body());
        }
        LocalResponse response =
                LocalResponse.empty(page.status(), "error-page").withBody(page.contentType(), page.body());
        for (String name : KEPT_BY_ERROR_PAGES) {
            for (String value : headers(name)) {
                response = response.with(name, value);
            }
        }
        return response.without(edits);
    }

    @Override
    public void editHeadersFirst(HeaderEdits first) {
        edits = first.then(edits);
        if (local != null) {
            local = local.without(first);
        }
    }

    @Override
    public void editHeaders(HeaderEdits more) {
        edits = edits.then(more);
        if (local != null) {
            local = local.without(more);
        }
    }
}
