package io.headgate.importer.caddy.handler;

import io.headgate.configuration.yaml.ReservedHeaders;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.caddy.request.CaddyRequest;
import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.request.PathFacts;
import io.headgate.importer.caddy.request.UrlText;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.header.HeaderEdit;
import io.headgate.importer.output.ErrorPageEntry;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Translates {@code basic_auth} and {@code forward_auth} into authenticators. {@link #basic} and {@link #forward}
 * return the authenticator's name, and throw {@link NoEquivalentException} if there is no exact one. Stateless.
 */
final class CaddyAuthentication {
    private static final String DEFAULT_REALM = "restricted";

    /** The options {@code @error status 401} and <code>handle_response @error { redir * URL }</code>. */
    private record LoginRedirect(CaddyDirective matcher, CaddyDirective handler) {
        static Optional<LoginRedirect> of(CaddyDirective forwardAuth) {
            List<CaddyDirective> handlers = forwardAuth.children("handle_response");
            if (handlers.size() != 1 || handlers.getFirst().args().size() != 1) {
                return Optional.empty();
            }
            CaddyDirective handler = handlers.getFirst();
            List<CaddyDirective> steps = handler.children();
            boolean onlyRedirects = steps.size() == 1
                    && String.join(" ", steps.getFirst().words()).startsWith("redir * ");
            return forwardAuth.children(handler.arg(0)).stream()
                    .filter(matcher -> onlyRedirects && matcher.args().equals(List.of("status", "401")))
                    .findFirst()
                    .map(matcher -> new LoginRedirect(matcher, handler));
        }

        /** Returns the {@code redir} without its matcher. */
        CaddyDirective redir() {
            CaddyDirective redir = handler.children().getFirst();
            return new CaddyDirective(
                    redir.name(), redir.args().subList(1, redir.args().size()), List.of(), redir.entry());
        }
    }

    private CaddyAuthentication() {}

    static String basic(CaddyDirective directive, ChainState state, SiteContext context) {
        if (!directive.args().isEmpty() && !directive.arg(0).equals("bcrypt")) {
            throw new NoEquivalentException("Hash the passwords with bcrypt, and import again.");
        }
        state.request().authenticateUser();
        String file = context.usersFile(directive);
        directive.translated();
        directive.entry().differs("Move its users to " + file + ", one NAME:HASH per line. A hash starts with $2.");
        String realm = directive.args().size() > 1 ? directive.arg(1) : DEFAULT_REALM;
        return context.output().addBasicAuthenticator(realm, file, realm, directive.entry());
    }

    static String forward(CaddyDirective directive, ChainState state, SiteContext context) {
        if (state.hasCopiedHeaders()) {
            throw new NoEquivalentException("An auth service does not see the headers that an earlier one has set.");
        }
        directive.translated();
        OutputMap forward = service(directive, state.copy(), context);
        if (PathFacts.usesGroups(forward) || forward.toString().contains("${auth.")) {
            throw new NoEquivalentException("The request to an auth service cannot use the user or parts of the path.");
        }
        Map<String, String> copied = copiedHeaders(directive);
        copied.forEach(state::copyHeader);
        if (copied.entrySet().stream().anyMatch(header -> !header.getKey().equals(header.getValue()))) {
            copied.forEach(forward.map("copy-headers")::put);
        } else if (!copied.isEmpty()) {
            forward.put("copy-headers", copied.keySet());
        }
        return context.output()
                .addAuthenticator(
                        String.valueOf(forward.get("pool")),
                        OutputMap.of("forward", forward).source(directive.entry()));
    }

    /** Returns the error page for a {@code forward_auth} that redirects to a login if its service responds with 401. */
    static Optional<OutputMap> loginPage(CaddyDirective directive, ChainState state) {
        return LoginRedirect.of(directive).map(login -> {
            login.handler().entry().differs("It also applies to a 401 of Headgate's own, such as that of basic_auth.");
            OutputMap page = StaticResponses.redirect(login.redir(), state);
            return ErrorPageEntry.of(401, page, () -> page, login.handler().entry()::differs);
        });
    }

    /** Returns the settings for the request to the service, which Caddy makes with {@code reverse_proxy}. */
    private static OutputMap service(CaddyDirective directive, ChainState state, SiteContext context) {
        List<CaddyDirective> options = new ArrayList<>(directive.children());
        options.removeIf(option -> option.name().matches("uri|copy_headers"));
        LoginRedirect.of(directive).ifPresent(login -> {
            options.removeAll(List.of(login.matcher(), login.handler()));
            login.matcher().translated();
            login.handler().translated();
        });
        if (options.stream().anyMatch(option -> option.name().matches("header_down|rewrite|replace_status"))) {
            throw new NoEquivalentException("Headgate does not edit the auth service's response, and has one uri.");
        }
        ValueTemplate target = state.placeholders().template("{uri}");
        if (!target.equals(ValueTemplate.variable("uri"))) {
            state.changeRequestHeader(HeaderEdit.set("x-forwarded-uri", target));
        }
        var proxy = new CaddyDirective(directive.name(), directive.args(), options, directive.entry());
        OutputMap route = ReverseProxy.forward(proxy, state, context, /* isFastCgi= */ false);
        if (directive.tree().skip(1).anyMatch(option -> option.entry().isUntranslated())) {
            throw new NoEquivalentException("The auth service may depend on an option that is not translated.");
        }
        List<CaddyDirective> uris = directive.children("uri");
        if (uris.isEmpty()) {
            throw directive.invalid("uri is missing");
        }
        CaddyRequest request = state.request();
        request.rewrite(uris.getLast().arg(0));
        OutputMap forward = OutputMap.of("pool", String.valueOf(route.get("pool")))
                .put(
                        "path",
                        request.path().plus(UrlText.query(state.placeholders().template("{?query}"))));
        Optional.ofNullable(route.map("rewrite").get("host")).ifPresent(host -> forward.put("host", host));
        forward.map("request-headers").putAll(route.map("headers").map("request"));
        return forward;
    }

    /** Returns the service's names of the headers by those that the endpoint gets. */
    private static Map<String, String> copiedHeaders(CaddyDirective directive) {
        Map<String, String> copied = new LinkedHashMap<>();
        for (CaddyDirective option : directive.children("copy_headers")) {
            List<String> words = new ArrayList<>(option.args());
            option.children().forEach(line -> words.addAll(line.words()));
            for (String word : words) {
                String[] names = word.toLowerCase(Locale.ROOT).split(">", 2);
                if (!Stream.of(names)
                        .allMatch(name ->
                                TextRule.TOKEN.accepts(name) && !ReservedHeaders.isManagedInAnySpelling(name))) {
                    throw new NoEquivalentException("Headgate cannot copy " + word + " from an auth service.");
                }
                copied.put(names[names.length - 1], names[0]);
            }
        }
        return copied;
    }
}
