package io.headgate.importer.nginx;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Translates the {@code error_page} directives that apply to one route. Used once. */
final class NginxErrorPages {
    private static final int NOT_MODIFIED = 304;
    private static final int LIMITED = 429;

    /** A page that depends on its status takes an entry, and often a route, for each. */
    private static final int MAX_SEPARATE_PAGES = 16;

    /** nginx's own codes, which it sends as 400. */
    private static final int HEADERS_TOO_LARGE = 494;

    private static final int HTTP_ON_TLS_PORT = 497;

    private final SymbolicRequest request;
    private final NginxScope scope;
    private final OutputMap route;

    /** Whether the pages also replace the responses of endpoints. */
    private final boolean intercepts;

    private final Set<Integer> taken = new HashSet<>();

    NginxErrorPages(SymbolicRequest request, OutputMap route) {
        this.request = request;
        this.route = route;
        scope = request.scope;
        intercepts = LocationTranslator.pass(scope)
                .or(() -> LocationTranslator.pass(request.location()))
                .filter(pass -> route.has("pool") && scope.isOn(ProxyPass.module(pass) + "_intercept_errors"))
                .isPresent();
    }

    void add() {
        if (route.get("cgi") instanceof OutputMap
                && !intercepts
                && scope.own("try_files").isEmpty()
                && request.ifMissing == null) {
            // Headgate's 404 for a missing script stands for that of the endpoint.
            taken.add(404);
        }
        if (route.has("limits")) {
            NginxLimits.rejectionStatus(route, request).ifPresent(this::addForLimits);
        }
        scope.all("error_page").forEach(page -> ResponseFilters.attempt(() -> add(page)));
    }

    /** Gives the 429 of Headgate's limits the status and the page of nginx's. */
    private void addForLimits(int status) {
        scope.all("error_page").stream()
                .filter(page -> page.args().size() > 1 && page.args().contains(String.valueOf(status)))
                .findFirst()
                .ifPresent(page -> ResponseFilters.attempt(() -> {
                    String as = page.arg(page.args().size() - 2);
                    if (!as.startsWith("=")) {
                        request.variables.put("status", ValueTemplate.literal(String.valueOf(status)));
                    }
                    try {
                        OutputMap entry = OutputMap.of("status", LIMITED).put("as", status);
                        route.add("error-pages", withTarget(page, page.lastArg(), as, entry));
                    } finally {
                        request.variables.remove("status");
                    }
                }));
        if (!route.has("error-pages")) {
            route.add("error-pages", OutputMap.of("status", LIMITED).put("as", status));
        }
    }

    private void add(NginxDirective page) {
        String target = page.arg(Math.max(1, page.args().size() - 1));
        String as = page.arg(page.args().size() - 2);
        OutputMap entry = statuses(page, as.startsWith("="));
        if (entry.isEmpty()) {
            return;
        }
        if (!as.startsWith("=")
                && readsStatus(target)
                && entry.get("status") instanceof List<?> statuses
                && statuses.size() <= MAX_SEPARATE_PAGES) {
            for (Object status : statuses) {
                request.variables.put("status", ValueTemplate.literal(status.toString()));
                try {
                    add(page, target, as, OutputMap.of("status", status));
                } finally {
                    request.variables.remove("status");
                }
            }
        } else {
            add(page, target, as, entry);
        }
    }

    /** Whether a target, or the request that its named location makes, depends on {@code $status}. */
    private boolean readsStatus(String target) {
        Stream<String> texts = request.server.namedLocation(target).stream()
                .flatMap(location -> location.block().descendants())
                .filter(directive -> !directive.name().matches("add_header|more_set_headers"))
                .flatMap(directive -> directive.args().stream());
        return Stream.concat(Stream.of(target), texts)
                .flatMap(NginxVariables::names)
                .anyMatch("status"::equals);
    }

    private void add(NginxDirective page, String target, String as, OutputMap entry) {
        withTarget(page, target, as, entry);
        if ("target".equals(entry.get("as")) && !target.startsWith("/") && streamsRequests() && mayFailInPool(entry)) {
            page.entry().differs("A request whose body is not buffered keeps the pool's error.");
        }
        route.add("error-pages", intercepts ? entry.put("from-endpoints", true) : entry);
    }

    private boolean streamsRequests() {
        return route.has("pool")
                && LocationTranslator.pass(request.location())
                        .map(ProxyPass::module)
                        .filter(module -> module.equals("grpc")
                                || scope.value(module + "_request_buffering", "on")
                                        .equals("off"))
                        .isPresent();
    }

    private boolean mayFailInPool(OutputMap entry) {
        return intercepts
                || (entry.get("status") instanceof List<?> statuses
                        && (statuses.contains(502L) || statuses.contains(504L)));
    }

    private OutputMap withTarget(NginxDirective page, String target, String as, OutputMap entry) {
        int status = as.matches("=.+") ? NginxValues.number(page, as.substring(1)) : 0;
        var location = new LocationTranslator(request);
        if (NginxAuthentication.isServicesLocation(request, target) || redirectsClient(page, target)) {
            int redirect = RewriteScript.isRedirect(status) ? status : 302;
            entry.put("internal-redirect", location.redirectTarget(page, redirect))
                    .put("as", redirect);
        } else {
            if (status != 0
                    && (status < 200 || status > 599 || status == 204 || status == 205 || status == NOT_MODIFIED)) {
                throw new UntranslatableException(page, "Give the page a status from 200 to 599 that has a body.");
            }
            entry.put("internal-redirect", location.target(page, target));
            if (!as.equals("=")
                    && request.server
                            .namedLocation(target)
                            .flatMap(LocationTranslator::pass)
                            .isPresent()) {
                page.entry().differs("Headgate requests the page with GET, where nginx keeps the method and the body.");
            }
            if (as.startsWith("=")) {
                entry.put("as", status == 0 ? "target" : (Object) status);
            }
        }
        return entry;
    }

    /** nginx sends the client to any target that starts with neither a slash nor an at sign. */
    private boolean redirectsClient(NginxDirective page, String target) {
        return !target.matches("(?s)[/@].*")
                && request.expand(page, target).toString().matches("(?s)(\\$\\{scheme}|[^/@$]).*");
    }

    /** Returns an entry with the statuses that the route can have, or an empty one. */
    private OutputMap statuses(NginxDirective page, boolean changesStatus) {
        var entry = new OutputMap();
        List<Integer> without = new ArrayList<>();
        boolean hasOthers = request.server.translation.clearTextRedirects.translates(page);
        for (String text : page.use().args().subList(0, page.args().size() - (changesStatus ? 2 : 1))) {
            int status = NginxValues.number(page, text);
            if (status < 300 || status > 599) {
                throw page.invalid(text + " (expected: 300..599)");
            }
            boolean isOwnCode = status >= HEADERS_TOO_LARGE && status <= HTTP_ON_TLS_PORT;
            hasOthers |= status >= 400 && !isOwnCode;
            if (!taken.add(status)) {
                continue;
            }
            if (isOwnCode ? mayReject(page, status) : status == NOT_MODIFIED && intercepts) {
                without.add(status);
            } else if (status >= 400 ? !isOwnCode : intercepts) {
                entry.add("status", status);
            } else if (redirectsWith(status) && changesStatus) {
                without.add(status);
            } else if (redirectsWith(status)) {
                // A page would replace the Location too, which nginx keeps.
                page.entry().differs("Headgate's own redirects do not get the page as their body.");
            }
        }
        for (int status : without) {
            String message = status == HTTP_ON_TLS_PORT
                    ? "Headgate answers plain HTTP on a TLS port only with one redirect to the same URL over HTTPS."
                    : "Headgate has no error page for the status " + status + ".";
            if (entry.isEmpty() && !hasOthers) {
                page.entry().unsupported(message);
            } else {
                page.entry().differs(message);
            }
        }
        return entry;
    }

    /** Whether the server can reject a request with one of nginx's own codes, and the output lacks the page. */
    private boolean mayReject(NginxDirective page, int code) {
        ServerTranslator server = request.server;
        return switch (code) {
            case HEADERS_TOO_LARGE -> true;
            case HTTP_ON_TLS_PORT ->
                server.hasTls()
                        && ClearTextRedirects.page(server.scope).equals(Optional.of(page))
                        && !server.translation.clearTextRedirects.translates(page);
            default -> server.hasTls() && server.scope.isOn("ssl_verify_client");
        };
    }

    /** Whether the route itself may respond with a status below 400. */
    private boolean redirectsWith(int status) {
        Object action = route.has("redirect") ? route.get("redirect") : route.get("respond");
        return action instanceof OutputMap fixed
                ? Long.valueOf(status).equals(fixed.get("status"))
                : status == 301 && route.has("files");
    }
}
