package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyMatchers;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A {@code handle_response} that replaces an endpoint's response by its status, as an error page does.
 *
 * @param statuses numbers, and ranges such as {@code 500-599}
 */
record ResponseHandler(CaddyDirective matcher, SiteHandler handler, List<Object> statuses) {
    /** Returns the handlers of a {@code reverse_proxy}, or none if one of them does more than an error page can. */
    static List<ResponseHandler> of(SiteHandler proxy) {
        List<ResponseHandler> handlers = proxy.block().stream()
                .flatMap(handler -> of(handler, proxy.directive()).stream())
                .toList();
        return handlers.size() == proxy.block().size() ? handlers : List.of();
    }

    private static Optional<ResponseHandler> of(SiteHandler handler, CaddyDirective proxy) {
        CaddyDirective directive = handler.directive();
        List<CaddyDirective> matchers = directive.args().size() == 1 ? proxy.children(directive.arg(0)) : List.of();
        if (matchers.size() != 1
                || directive.tree().anyMatch(each -> each.name().startsWith("copy_response"))) {
            return Optional.empty();
        }
        List<CaddyDirective> parts = CaddyMatchers.parts(matchers.getFirst());
        List<String> codes =
                parts.stream().flatMap(part -> part.args().stream()).toList();
        if (codes.isEmpty()
                || !parts.stream().allMatch(part -> part.name().equals("status"))
                || !codes.stream().allMatch(code -> code.matches("(?!304)[345]\\d\\d|[45]xx"))) {
            return Optional.empty();
        }
        List<Object> statuses = codes.stream()
                .<Object>map(
                        code -> code.endsWith("xx") ? code.replaceFirst("(.)xx", "$100-$199") : Integer.valueOf(code))
                .toList();
        return Optional.of(new ResponseHandler(matchers.getFirst(), handler, statuses));
    }

    /** Returns the directive without these handlers and their matchers. */
    static CaddyDirective without(List<ResponseHandler> handlers, CaddyDirective proxy) {
        List<CaddyDirective> options = new ArrayList<>(proxy.children());
        for (ResponseHandler each : handlers) {
            options.removeAll(List.of(each.matcher, each.handler.directive()));
            each.matcher.translated();
            each.handler.directive().entry().differs("It also applies to Headgate's own errors with this status.");
        }
        return new CaddyDirective(proxy.name(), proxy.args(), options, proxy.entry());
    }
}
