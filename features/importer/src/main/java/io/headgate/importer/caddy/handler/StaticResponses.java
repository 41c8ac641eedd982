package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.header.HeaderText;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.regex.Pattern;

/** Translates {@code respond}, {@code redir} and {@code error}. Stateless. */
final class StaticResponses {
    private static final int MAX_BODY_LENGTH = 65_536;
    private static final String STATUS = "\\d{3}";

    private static final Pattern ERROR_DETAIL = Pattern.compile("(?<!\\\\)\\{(?:err|http\\.error)\\.(message|id)}");

    private StaticResponses() {}

    static OutputMap empty(OutputMap route, int status) {
        return route.remove("compress").put("respond", OutputMap.of("status", status));
    }

    /** Returns the route that stands in for a reported directive which would have responded. */
    static OutputMap notTranslated(CaddyDirective directive) {
        return empty(new OutputMap().comment("NOT TRANSLATED: " + directive.entry()), 501);
    }

    /** Whether a route may be there to keep a request from what other routes serve. */
    static boolean mayReject(OutputMap route) {
        return route.has("drop")
                || route.has("redirect")
                || (route.has("respond") && !route.map("respond").equals(OutputMap.of("status", 200)));
    }

    static int errorStatus(CaddyDirective error) {
        boolean hasStatus = !error.args().isEmpty() && error.args().getLast().matches(STATUS);
        return hasStatus ? CaddyValues.number(error, error.args().getLast(), 300, 599) : 500;
    }

    static OutputMap respond(CaddyDirective directive, ChainState state) {
        directive.translated();
        List<String> args = directive.args();
        boolean isOnlyStatus = args.size() == 1 && args.getFirst().matches(STATUS);
        String body = args.isEmpty() || isOnlyStatus ? "" : args.getFirst();
        int status = state.request().errorStatus() == 0 ? 200 : state.request().errorStatus();
        if (isOnlyStatus || args.size() > 1) {
            status = CaddyValues.number(directive, state.placeholders().literal(args.getLast()), 200, 599);
        }
        for (CaddyDirective option : directive.children()) {
            if (option.name().equals("body")) {
                body = option.arg(0);
            } else {
                option.entry().differs("Headgate keeps the connection open.");
            }
        }
        if (state.request().errorStatus() != 0 && ERROR_DETAIL.matcher(body).find()) {
            directive.entry().differs("An error's message is the text of its status, and its ID that of the request.");
            body = ERROR_DETAIL
                    .matcher(body)
                    .replaceAll(found -> found.group(1).equals("id") ? "{uuid}" : "{err.status_text}");
        }
        ValueTemplate text = ValueTemplate.literal(body);
        try {
            text = state.placeholders().template(state.placeholders().escapeUndefined(body));
        } catch (NoEquivalentException e) {
            directive.entry().unsupported(e.advice() + " The placeholders are sent as text.");
        }
        OutputMap route = state.route(directive);
        if (text.equals(ValueTemplate.EMPTY) || status == 204 || status == 205 || status == 304) {
            return empty(route, status);
        }
        if (text.toString().length() > MAX_BODY_LENGTH) {
            directive.unsupported("A body has at most " + MAX_BODY_LENGTH + " characters. Serve it from a file.");
            return notTranslated(directive);
        }
        OutputMap respond = OutputMap.of("status", status).put("body", text);
        OutputMap set = route.map("headers").map("response").map("set");
        if (set.get("content-type") instanceof String type && HeaderText.isMediaType(type)) {
            respond.put("content-type", type);
            set.remove("content-type");
        } else if (text.toString().matches("(?s)\\s*(\\{\\s*(\".*)?}|\\[\\s*([\"{\\[\\d].*)?])\\s*")) {
            respond.put("content-type", "application/json");
        }
        return route.put("respond", respond);
    }

    static OutputMap redirect(CaddyDirective directive, ChainState state) {
        directive.translated();
        String code = directive.args().size() > 1 ? directive.arg(1) : "temporary";
        int status = switch (code) {
            case "permanent" -> 301;
            case "301", "302", "303", "307", "308" -> Integer.parseInt(code);
            case "temporary" -> 302;
            default -> {
                directive.entry().differs("Headgate redirects with status 302 instead of " + code + ".");
                yield 302;
            }
        };
        try {
            ValueTemplate location =
                    HeaderText.location(state.placeholders().template(directive.arg(0)), directive.entry());
            if (HeaderText.needsPlainHeader(location)
                    || !isWellFormed(location)
                    || !location.toString().matches("(?s)(https?://|/|\\$\\{).*")) {
                OutputMap route = empty(state.route(directive), status);
                route.map("headers").map("response").map("set").put("location", location);
                return route;
            }
            if (location.toString().matches("(?s)[^/]*//[^/]*\\$\\{map\\.(group|label)-[^}]*}(?!\\.\\w).*")) {
                directive.entry().differs("A request gets 400 unless the new host is the end of its own.");
            }
            return state.route(directive)
                    .remove("compress")
                    .put("redirect", OutputMap.of("status", status).put("location", location));
        } catch (NoEquivalentException e) {
            directive.unsupported(e.advice());
            return notTranslated(directive);
        }
    }

    /** Whether {@code redirect.location} accepts the escapes of a URL, and its host and port. */
    private static boolean isWellFormed(ValueTemplate location) {
        if (!location.isLiteral()) {
            return !location.toString().matches("(?s)//.*|.*%(?!\\p{XDigit}{2}).*");
        }
        try {
            var uri = new URI(location.text());
            return uri.isAbsolute() ? uri.getHost() != null : !location.text().startsWith("//");
        } catch (URISyntaxException _) {
            return false;
        }
    }
}
