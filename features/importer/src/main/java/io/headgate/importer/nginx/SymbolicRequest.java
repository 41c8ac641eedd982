package io.headgate.importer.nginx;

import io.headgate.importer.match.BranchExplorer;
import io.headgate.importer.match.ConditionalRoute;
import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.match.RequestCondition.PathMatches;
import io.headgate.importer.match.RequestCondition.PathStartsWith;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.match.Truth;
import io.headgate.importer.nginx.UntranslatableException.UndecidablePathException;
import io.headgate.importer.nginx.module.TracingModule;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTracing;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A request on its way through nginx's steps. Its parts are templates over the request that Headgate's route matched.
 * Confined to one run of a {@link BranchExplorer}.
 */
final class SymbolicRequest {
    static final ValueTemplate PATH = ValueTemplate.variable("path");
    static final ValueTemplate QUERY = ValueTemplate.variable("query");

    /** nginx's limit on changes of the URI. */
    private static final int MAX_REDIRECTS = 10;

    /** A restriction that cannot be translated. */
    record Denial(NginxDirective directive, String advice) {}

    /**
     * The other branch of an {@code if} that tests whether the requested file is missing.
     *
     * @param acceptsDirectories whether a directory counts as present
     */
    record IfMissing(
            NginxDirective test, boolean acceptsDirectories, SymbolicRequest branch, RewriteScript.Outcome outcome) {}

    final ServerTranslator server;
    final BranchExplorer branches;

    /** The block whose directives apply: a server, a location, or an {@code if} or {@code limit_except} in one. */
    NginxScope scope;

    ValueTemplate uri = PATH;
    ValueTemplate args = QUERY;

    /** Whether a rewrite has copied {@code $request_uri} into {@code $uri}, query and all. */
    boolean uriHasQuery;

    /** Whether a rewrite has changed the URI without a new search for a location. */
    boolean isRewrittenInPlace;

    /** Whether nginx has searched for a location. */
    boolean isLocated;

    boolean isErrorPage;

    @Nullable
    Denial denial;

    @Nullable
    IfMissing ifMissing;

    /** The location whose limit on the body applies, if it is not the current one. */
    @Nullable
    NginxScope bodyLimitScope;

    final Map<String, ValueTemplate> variables = new HashMap<>();

    /**
     * The results of authentication, by the placeholders of nginx's variables. A route is selected before it runs, so
     * the values stay unknown to conditions and paths.
     */
    final Map<ValueTemplate, ValueTemplate> identity = new HashMap<>();

    /** The results of the tests of files that earlier routes have made. */
    final Map<FileCheck, Boolean> files = new HashMap<>();

    /** The path condition whose captures the route uses. A route of Headgate has only one. */
    @Nullable
    RequestCondition capturing;

    /** The directives that have shaped the route, for its comments. */
    final List<NginxDirective> trail = new ArrayList<>();

    /** The {@code if} blocks that the script has passed without testing them. */
    @Nullable
    DeferredIfs deferred;

    /** If not empty, the {@code add_header} directives of these cases replace those of the scope. */
    List<DeferredIfs.HeaderCase> headerCases = List.of();

    private int redirects;

    SymbolicRequest(ServerTranslator server, BranchExplorer branches, NginxScope scope) {
        this.server = server;
        this.branches = branches;
        this.scope = scope;
    }

    /** Returns a copy that continues in a run of the explorer. */
    SymbolicRequest copy(BranchExplorer run) {
        var copy = new SymbolicRequest(server, run, scope);
        copy.restore(this);
        return copy;
    }

    /** Takes the state of another request. */
    void restore(SymbolicRequest other) {
        scope = other.scope;
        uri = other.uri;
        args = other.args;
        uriHasQuery = other.uriHasQuery;
        isRewrittenInPlace = other.isRewrittenInPlace;
        isLocated = other.isLocated;
        isErrorPage = other.isErrorPage;
        denial = other.denial;
        ifMissing = other.ifMissing;
        bodyLimitScope = other.bodyLimitScope;
        variables.clear();
        variables.putAll(other.variables);
        identity.clear();
        identity.putAll(other.identity);
        files.clear();
        files.putAll(other.files);
        capturing = other.capturing;
        trail.clear();
        trail.addAll(other.trail);
        deferred = other.deferred;
        headerCases = other.headerCases;
        redirects = other.redirects;
    }

    /** Returns a value that is equal for requests in the same state. It has every field of {@link #restore}. */
    Object state() {
        return Arrays.asList(
                scope.block(),
                uri,
                args,
                uriHasQuery,
                isRewrittenInPlace,
                isLocated,
                isErrorPage,
                denial,
                ifMissing,
                bodyLimitScope == null ? null : bodyLimitScope.block(),
                Map.copyOf(variables),
                Map.copyOf(identity),
                Map.copyOf(files),
                capturing,
                List.copyOf(trail),
                deferred,
                headerCases,
                redirects);
    }

    /** Continues in another location. */
    void moveTo(NginxScope location, NginxDirective cause) {
        if (++redirects > MAX_REDIRECTS) {
            throw new UntranslatableException(cause, "It leads to a loop of internal redirects.");
        }
        scope = location;
        isRewrittenInPlace = false;
        headerCases = List.of();
    }

    /** Returns the innermost location, or the server outside of one. */
    NginxScope location() {
        return scope.chain().stream()
                .filter(outer -> outer.block().name().matches("location|server"))
                .findFirst()
                .orElseThrow();
    }

    /** Expands the variables in an argument of a directive. */
    ValueTemplate expand(NginxDirective directive, String text) {
        return NginxVariables.expand(this, directive, text, 0);
    }

    /** Expands an argument for use in the route. */
    ValueTemplate value(NginxDirective directive, String text) {
        return bind(directive, expand(directive, text));
    }

    /** Returns what is known of a text that starts with the path or with literal text. */
    KnownText known(ValueTemplate text) {
        return text.equals(PATH) ? branches.path() : KnownText.of(text);
    }

    /** Searches a text that is or derives from the path, and sets {@code $1} and the other captures if it matches. */
    boolean search(NginxDirective directive, SearchRegex regex, ValueTemplate text) {
        Optional<SearchRegex.Prefix> prefix = regex.asPrefix();
        if (prefix.isPresent() && !known(text).isComplete()) {
            Optional<ValueTemplate> rest = after(directive, prefix.get().text(), text);
            String captured = prefix.get().captured();
            rest.ifPresent(tail -> capture(
                    regex,
                    captured == null
                            ? List.of()
                            : List.of(ValueTemplate.literal(captured).plus(tail))));
            return rest.isPresent();
        }
        Truth truth = text.equals(PATH) ? Truth.of(branches.holds(new PathMatches(regex))) : regex.matches(known(text));
        if (truth == Truth.DEPENDS) {
            throw new UndecidablePathException(directive);
        }
        if (truth == Truth.ALWAYS) {
            captureMatch(directive, regex, text);
        }
        return truth == Truth.ALWAYS;
    }

    /** Sets the captures of an expression that is known to match a text. */
    void captureMatch(NginxDirective directive, SearchRegex regex, ValueTemplate text) {
        KnownText known = known(text);
        if (known.isComplete()) {
            capture(
                    regex,
                    regex.groups(known.start()).stream()
                            .map(ValueTemplate::literal)
                            .toList());
        } else if (text.equals(PATH)) {
            capture(
                    regex,
                    IntStream.rangeClosed(1, regex.whole().groups())
                            .mapToObj(group -> server.captures.group(new PathMatches(regex), group))
                            .toList());
        } else {
            captureFromText(directive, regex, text);
        }
    }

    /** Sets the captures of an expression in a text other than the path. They are empty if it does not match. */
    void captureFromText(NginxDirective directive, SearchRegex regex, ValueTemplate text) {
        capture(
                regex,
                IntStream.rangeClosed(1, regex.whole().groups())
                        .mapToObj(group -> server.translation.lookups.group(directive, text, regex, group))
                        .toList());
    }

    private void capture(SearchRegex regex, List<ValueTemplate> groups) {
        for (int group = 1; group <= 9; group++) {
            variables.put(String.valueOf(group), group <= groups.size() ? groups.get(group - 1) : ValueTemplate.EMPTY);
        }
        regex.whole()
                .names()
                .forEach((name, group) -> variables.put(name.toLowerCase(Locale.ROOT), groups.get(group - 1)));
    }

    /** Returns the rest of a text that is or derives from the path, if it starts with a prefix. */
    Optional<ValueTemplate> after(NginxDirective directive, String prefix, ValueTemplate text) {
        if (prefix.isEmpty()) {
            return Optional.of(text);
        }
        KnownText known = known(text);
        if (text.equals(PATH) && !known.isComplete()) {
            var condition = new PathStartsWith(prefix);
            return branches.holds(condition) ? Optional.of(server.captures.rest(condition)) : Optional.empty();
        }
        return switch (known.startsWith(prefix)) {
            case NEVER -> Optional.empty();
            case DEPENDS -> throw new UndecidablePathException(directive);
            case ALWAYS -> {
                List<ValueTemplate.Part> tail =
                        text.parts().subList(1, text.parts().size());
                yield Optional.of(ValueTemplate.literal(known.start().substring(prefix.length()))
                        .plus(new ValueTemplate(tail)));
            }
        };
    }

    /** Returns a template in Headgate's variables, and makes the route provide the captures that it uses. */
    ValueTemplate bind(NginxDirective directive, ValueTemplate template) {
        ValueTemplate identified = template.replace(
                name -> identity.getOrDefault(ValueTemplate.variable(name), ValueTemplate.variable(name)));
        // A route has the captures of one condition. Maps supply those of others.
        ValueTemplate captured = server.captures.bind(directive, identified, condition -> {
            capturing = Objects.requireNonNullElse(capturing, condition);
            return condition.equals(capturing);
        });
        Lookups lookups = server.translation.lookups;
        return lookups.declared(directive, lookups.withoutCaptures(directive, captured), identity);
    }

    /** Like {@link #bind}, for a path: nginx's literal text is decoded, and Headgate's is not. */
    ValueTemplate bindPath(NginxDirective directive, ValueTemplate path) {
        PathCaptures.requireKnown(directive, path);
        if (path.uses("uri")) {
            directive.entry().differs("Headgate takes $request_uri as the current path, without the query.");
        }
        ValueTemplate bound =
                bind(directive, path).replace(name -> name.equals("uri") ? PATH : ValueTemplate.variable(name));
        return new ValueTemplate(bound.parts().stream()
                .map(part -> part instanceof ValueTemplate.Literal(var text) && !text.contains("%")
                        ? new ValueTemplate.Literal(ConditionalRoute.encoded(text.replaceAll("//+", "/")))
                        : part)
                .toList());
    }

    /** Returns the route that gives this request a body. */
    ConditionalRoute route(OutputMap body) {
        var commented = new OutputMap();
        trail.stream()
                .filter(directive -> trail.size() == 1 || !directive.name().equals("return"))
                .forEach(directive -> commented.source(directive.entry()));
        server.translation.logs.addTo(commented.putAll(body), this);
        server.translation.tracing.route(scope, new SpanValues()).ifPresent(it -> commented.put(OutputTracing.KEY, it));
        return new ConditionalRoute(List.of(), capturing, commented);
    }

    /** The variables of this request, for the settings of its spans. */
    private final class SpanValues implements TracingModule.Values {
        @Override
        public ValueTemplate withConstants(String text) {
            return NginxVariables.replace(
                    text,
                    name -> name.equalsIgnoreCase("server_name")
                            ? server.primaryName()
                            : variables.getOrDefault(name.toLowerCase(Locale.ROOT), ValueTemplate.variable(name)));
        }

        @Override
        public Optional<String> resolved(NginxDirective directive, String text) {
            return attempt(() -> server.translation
                    .lookups
                    .fixed(SymbolicRequest.this, directive, expand(directive, text))
                    .replace(name ->
                            ValueTemplate.literal(PathCaptures.isUnknown(name) ? name.substring(1) : "$" + name))
                    .text());
        }

        @Override
        public Optional<Boolean> targetMatches(NginxDirective directive, String regex) {
            directive.entry().differs("The expression is matched against the decoded path, without the query.");
            return attempt(() -> branches.holds(
                    new PathMatches(server.translation.regex(directive, regex, /* ignoreCase= */ true))));
        }

        private static <T> Optional<T> attempt(Supplier<T> value) {
            try {
                return Optional.of(value.get());
            } catch (UntranslatableException e) {
                e.report();
                return Optional.empty();
            }
        }
    }
}
