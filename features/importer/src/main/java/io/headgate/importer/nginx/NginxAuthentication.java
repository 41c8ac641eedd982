package io.headgate.importer.nginx;

import io.headgate.importer.match.KnownText;
import io.headgate.importer.nginx.LocationOrder.Role;
import io.headgate.importer.nginx.LocationOrder.Selector;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates {@code auth_basic} and {@code auth_request} into authenticators, for one request. */
final class NginxAuthentication {
    private static final Pattern RESPONSE_HEADER = Pattern.compile("\\$upstream_http_(\\w+)");

    private final SymbolicRequest request;
    private final NginxScope scope;
    private final OutputConfig output;
    private OptionalInt rejection = OptionalInt.empty();

    NginxAuthentication(SymbolicRequest request) {
        this.request = request;
        scope = request.scope;
        output = request.server.translation.output;
    }

    /**
     * Returns the names of the authenticators, in the order in which nginx runs them. If one cannot be translated, the
     * request is denied.
     */
    List<String> authenticators() {
        List<String> names = new ArrayList<>();
        for (String method : List.of("auth_basic", "auth_request")) {
            if (scope.value(method, "off").equals("off")) {
                continue;
            }
            NginxDirective directive = scope.find(method).orElseThrow();
            try {
                if (method.equals("auth_basic")) {
                    basic(directive).ifPresent(names::add);
                } else {
                    forward(directive).ifPresent(names::add);
                }
            } catch (UntranslatableException e) {
                e.report();
                NginxAccess.deny(request, directive, e.advice());
            }
        }
        return names;
    }

    /** Returns the status for a request that the script of the {@code auth_request} location has rejected. */
    OptionalInt rejection() {
        return rejection;
    }

    /** Returns nothing if the realm is a variable whose value is {@code off}. */
    private Optional<String> basic(NginxDirective directive) {
        String realm = fixed(directive);
        if (realm.equals("off")) {
            return Optional.empty();
        }
        NginxDirective users = scope.use("auth_basic_user_file")
                .orElseThrow(() -> new UntranslatableException(directive, "Add auth_basic_user_file."));
        String file = request.server.translation.file(fixed(users));
        request.identity.put(PathCaptures.unknown("$remote_user"), ValueTemplate.variable("auth.user"));
        return Optional.of(output.addBasicAuthenticator(realm, file, realm, directive.entry()));
    }

    private String fixed(NginxDirective directive) {
        ValueTemplate value = request.expand(directive, directive.arg(0));
        if (!value.isLiteral()) {
            throw new UntranslatableException(directive, "The realm and the file of users are fixed text.");
        }
        return value.text();
    }

    /** Returns nothing if the location decides without a service. */
    private Optional<String> forward(NginxDirective directive) {
        SymbolicRequest subrequest = subrequest(directive);
        RewriteScript.Outcome outcome = RewriteScript.run(subrequest, 0);
        if (subrequest.denial != null) {
            throw new UntranslatableException(subrequest.denial.directive(), subrequest.denial.advice());
        }
        if (outcome instanceof RewriteScript.Outcome.Return result
                && !scope.value("satisfy", "all").equalsIgnoreCase("any")) {
            decide(result.status());
            return Optional.empty();
        } else if (!(outcome instanceof RewriteScript.Outcome.Proceed) || subrequest.ifMissing != null) {
            throw new UntranslatableException(directive, "Its location must forward the request itself.");
        }
        NginxDirective pass = LocationTranslator.pass(subrequest.scope)
                .or(() -> LocationTranslator.pass(subrequest.location()))
                .filter(it -> it.name().equals("proxy_pass"))
                .orElseThrow(() -> new UntranslatableException(directive, "Its location needs a proxy_pass."));
        OutputMap forward = new ProxyPass(subrequest, pass).authService();
        if (subrequest.capturing != null) {
            throw new UntranslatableException(directive, "The request to an auth service cannot use captures.");
        }
        if (subrequest.denial != null) {
            throw new UntranslatableException(subrequest.denial.directive(), subrequest.denial.advice());
        }
        scope.all("auth_request_set").forEach(set -> define(set, forward));
        return Optional.of(output.addAuthenticator(
                directive.arg(0), OutputMap.of("forward", forward).source(directive.entry())));
    }

    private void decide(int status) {
        if (status / 100 != 2) {
            rejection = OptionalInt.of(status == 401 || status == 403 ? status : 500);
        }
        scope.all("auth_request_set").forEach(set -> define(set, /* forward= */ null));
    }

    /** Returns the subrequest before the script of its location. nginx skips the access phase for it. */
    private SymbolicRequest subrequest(NginxDirective directive) {
        var path = new KnownText(directive.arg(0), /* isComplete= */ true);
        var rewritten =
                new UntranslatableException(directive, "Use a fixed path that the server's rewrites leave alone.");
        if (!path.start().matches("/[^$?]*")) {
            throw rewritten;
        }
        SymbolicRequest subrequest = request.copy(request.branches);
        subrequest.ifMissing = null;
        subrequest.headerCases = List.of();
        subrequest.uri = ValueTemplate.literal(path.start());
        subrequest.args = ValueTemplate.EMPTY;
        subrequest.uriHasQuery = false;
        subrequest.isRewrittenInPlace = false;
        subrequest.capturing = null;
        subrequest.denial = null;
        subrequest.identity.clear();
        if (request.server.scriptMightApply(path)) {
            subrequest.scope = request.server.scope;
            if (!(RewriteScript.run(subrequest, 0) instanceof RewriteScript.Outcome.Proceed)) {
                throw rewritten;
            }
        }
        subrequest.scope = request.server
                .locations
                .find(path)
                .filter(found -> found.role() == Role.HANDLER
                        && found.scope().block().name().equals("location"))
                .orElseThrow(() -> new UntranslatableException(directive, "Give the path a location."))
                .scope();
        NginxDirective location = subrequest.scope.block().use();
        Selector.of(location).regex().ifPresent(regex -> subrequest.captureMatch(location, regex, subrequest.uri));
        request.server.translation.access.beforeRewrite(subrequest);
        if (!subrequest.scope.own("try_files", "limit_except").isEmpty()) {
            throw new UntranslatableException(directive, "Its location cannot have try_files or limit_except.");
        }
        return subrequest;
    }

    /**
     * Gives the variable of an {@code auth_request_set} its value, which conditions cannot test. A value without an
     * equivalent is reported where it is used.
     *
     * @param forward null if no service is asked
     */
    private void define(NginxDirective set, @Nullable OutputMap forward) {
        String variable = set.use().arg(0).toLowerCase(Locale.ROOT);
        ValueTemplate placeholder = PathCaptures.unknown(variable);
        ResponseFilters.attempt(() -> {
            ValueTemplate value = value(set, forward);
            if (request.server.translation.lookups.variables(value).stream().noneMatch(PathCaptures::isUnknown)) {
                request.identity.put(placeholder, value);
            }
        });
        request.variables.put(variable.replace("$", ""), placeholder);
    }

    private ValueTemplate value(NginxDirective set, @Nullable OutputMap forward) {
        Optional<String> header = responseHeader(set);
        if (header.isEmpty()) {
            return request.expand(set, set.arg(1));
        } else if (forward == null) {
            return ValueTemplate.EMPTY;
        } else if (!goesToClient(header.get(), set.arg(0))) {
            return ValueTemplate.variable("auth.claim." + header.get());
        }
        forward.add("client-headers", header.get());
        return ValueTemplate.EMPTY;
    }

    private boolean goesToClient(String header, String variable) {
        return switch (header) {
            case "set-cookie" ->
                scope.addedHeaders().stream()
                        .anyMatch(add -> add.arg(0).equalsIgnoreCase(header)
                                && add.arg(1).equalsIgnoreCase(variable));
            case "location" ->
                scope.all("error_page").stream().anyMatch(page -> page.lastArg().equalsIgnoreCase(variable));
            default -> false;
        };
    }

    /** Returns whether the target of an {@code error_page} is the auth service's {@code Location}. */
    static boolean isServicesLocation(SymbolicRequest request, String target) {
        return request.identity.containsKey(PathCaptures.unknown(target.toLowerCase(Locale.ROOT)))
                && request.scope.all("auth_request_set").stream()
                        .anyMatch(set -> set.arg(0).equalsIgnoreCase(target)
                                && responseHeader(set).equals(Optional.of("location")));
    }

    /** Returns the name of the service's header that is the whole value of an {@code auth_request_set}. */
    private static Optional<String> responseHeader(NginxDirective set) {
        return Optional.of(RESPONSE_HEADER.matcher(set.arg(1).toLowerCase(Locale.ROOT)))
                .filter(Matcher::matches)
                .map(variable -> variable.group(1).replace('_', '-'));
    }
}
