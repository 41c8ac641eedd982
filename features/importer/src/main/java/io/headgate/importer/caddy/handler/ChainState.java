package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyPlaceholders;
import io.headgate.importer.caddy.request.CaddyRequest;
import io.headgate.importer.caddy.request.PendingMatcher;
import io.headgate.importer.caddy.request.UrlText;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.header.HeaderEdit;
import io.headgate.importer.header.HeaderEditWriter;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests of one branch within a site's chain of handlers, and the filters that they have collected. */
final class ChainState {
    /** A handler that has yet to run. Those of one block have the same depth. */
    record Step(SiteHandler handler, int depth) {}

    private final CaddyRequest request;
    private final Deque<Step> pending = new ArrayDeque<>();
    private final List<HeaderEdit> requestHeaders = new ArrayList<>();

    private ResponseHeaders responseHeaders = new ResponseHeaders();
    private final OutputMap filters = new OutputMap();
    private OutputMap tracing = new OutputMap();
    private @Nullable CaddyDirective templates;

    /** The headers of {@code forward_auth}: the service's names by those that the endpoint gets. */
    private final Map<String, String> copiedHeaders = new LinkedHashMap<>();

    ChainState(CaddyRequest request) {
        this.request = request;
    }

    ChainState copy() {
        var copy = new ChainState(request.copy());
        copy.pending.addAll(pending);
        copy.requestHeaders.addAll(requestHeaders);
        copy.responseHeaders = responseHeaders.copy();
        copy.filters.putAll(filters);
        copy.tracing = tracing;
        copy.templates = templates;
        copy.copiedHeaders.putAll(copiedHeaders);
        return copy;
    }

    /** Returns the state in which the handling of an error starts. */
    ChainState failed(int status) {
        var failed = new ChainState(request.failed(status));
        failed.responseHeaders = responseHeaders.afterError();
        Optional.ofNullable(filters.get(SiteLogs.KEY)).ifPresent(logs -> failed.filters.put(SiteLogs.KEY, logs));
        return failed;
    }

    CaddyRequest request() {
        return request;
    }

    CaddyPlaceholders placeholders() {
        return new CaddyPlaceholders(request);
    }

    Deque<Step> pending() {
        return pending;
    }

    /** Makes the handlers of a block the next to run. */
    void enter(List<SiteHandler> block, int depth) {
        block.reversed().forEach(handler -> pending.push(new Step(handler, depth)));
    }

    /** Returns the keys, such as {@code compress}, that the route gets whatever its action. */
    OutputMap filters() {
        return filters;
    }

    /** Returns the key {@code tracing} for the route that a client's request matches. Copies of the state share it. */
    OutputMap tracing() {
        return tracing;
    }

    /** Returns the directive {@code templates} that the response has to pass, if any. */
    Optional<CaddyDirective> templates() {
        return Optional.ofNullable(templates);
    }

    void useTemplates(CaddyDirective directive) {
        templates = directive;
    }

    void changeRequestHeader(HeaderEdit change) {
        requestHeaders.add(change);
        request.headerChanged(change);
    }

    /** Records that {@code forward_auth} replaces a request header, whatever was done to it before. */
    void copyHeader(String name, String source) {
        requestHeaders.removeIf(change -> change.name().equals(name));
        request.headerChanged(fromClaim(name, source));
        copiedHeaders.put(name, source);
    }

    boolean hasCopiedHeaders() {
        return !copiedHeaders.isEmpty();
    }

    /** Sets the copied headers from the user's claims, which unlike them outlast an internal redirect. */
    void repeatCopiedHeaders() {
        copiedHeaders.forEach((name, source) -> requestHeaders.add(fromClaim(name, source)));
    }

    private static HeaderEdit fromClaim(String name, String source) {
        return HeaderEdit.set(name, ValueTemplate.variable("auth.claim." + source));
    }

    /** Applies the directive {@code header}, to all requests or to those that meet a matcher. */
    void changeResponseHeaders(CaddyDirective header, @Nullable PendingMatcher guard) {
        responseHeaders.add(header, guard, placeholders());
    }

    /** Returns a route without an action or a comment, for a response of Caddy's own. */
    OutputMap route() {
        return route(List.of(), "response", /* hasEndpoint= */ false);
    }

    /** Returns a route without an action, for a response that a directive writes. */
    OutputMap route(CaddyDirective source) {
        return route().source(source.entry());
    }

    /** Returns a route without an action, for the response of an endpoint. */
    OutputMap proxyRoute(CaddyDirective source, List<HeaderEdit> endpointHeaders) {
        return route(endpointHeaders, "response", /* hasEndpoint= */ true).source(source.entry());
    }

    /** Returns a route without an action for files, whose errors lack the server's own and the deferred headers. */
    OutputMap fileRoute(CaddyDirective source, List<HeaderEdit> serverHeaders) {
        return route(serverHeaders, "success", /* hasEndpoint= */ false).source(source.entry());
    }

    private OutputMap route(List<HeaderEdit> own, String section, boolean hasEndpoint) {
        OutputMap route = filters.copy();
        responseHeaders.writeTo(route, own, section, hasEndpoint);
        return route;
    }

    /** Writes the changes to the request for an endpoint, other than its path. */
    void writeRequest(
            List<HeaderEdit> before, List<HeaderEditWriter.Step> between, List<HeaderEdit> after, OutputMap route) {
        List<HeaderEdit> first = new ArrayList<>(requestHeaders);
        first.addAll(before);
        Optional<ValueTemplate> host = Stream.concat(first.stream(), after.stream())
                .filter(change -> change.name().equals("host") && change.hasValue())
                .map(HeaderEdit::value)
                .reduce((_, last) -> last);
        host.filter(value -> !value.equals(ValueTemplate.variable("authority")))
                .ifPresent(value -> route.map("rewrite").put("host", value));
        Predicate<HeaderEdit> isOther = change -> !change.name().equals("host");
        new HeaderEditWriter()
                .add("request", first.stream().filter(isOther).toList())
                .add(between.stream()
                        .filter(step -> requestHeaders.stream()
                                .noneMatch(edit -> edit.covers(step.edit().name())))
                        .toList())
                .add("request", after.stream().filter(isOther).toList())
                .writeTo(route);
        if (!request.query().equals(CaddyRequest.QUERY)) {
            route.map("rewrite").put("query", UrlText.query(request.query()));
        }
    }
}
