package io.headgate.importer.caddy.request;

import static java.util.stream.Collectors.joining;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.source.UnsetVariables;
import java.net.IDN;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Evaluates a named matcher for the requests of one branch. */
public final class CaddyMatchers {
    /** Matchers whose lines add alternatives to each other. */
    private static final List<String> MERGING = List.of("path", "host", "method", "remote_ip", "client_ip");

    private static final Pattern MATCHER_NAME = Pattern.compile("\\w+");
    private static final String ANY_VALUE = ".*";
    private static final String HOST_NAME = "(\\*\\.)?[\\w.-]+";
    private static final Pattern HOST_COMPARISON = Pattern.compile("host}\\s*([=!]=|in)|[=!]=\\s*\\{[\\w.]*host}");
    private static final Pattern QUOTED_NAME = Pattern.compile("['\"]([\\w*-]+(?:\\.[\\w-]+)*)['\"]");

    /** Matches a list with a comma before each item. Group 1 is its first address, without a port. */
    private static final String FIRST_ADDRESS =
            ".*?, *\\[?([0-9]+(?:\\.[0-9]+){3}|[0-9a-fA-F]*:[0-9a-fA-F:.]+)]?(?::[0-9]+)? *(?:,.*)?";

    /** A longer list is written once, and not in every route that tests it. */
    private static final int MAX_INLINE_NETWORKS = 32;

    private final CaddyRequest request;
    private final String name;
    private final Purpose purpose;

    /** The effect of a matcher's directive on the requests that it gets. */
    public enum Purpose {
        /** It may reject them, so the matcher must also find a value in a header that is repeated with another. */
        RESTRICTION,
        OTHER
    }

    private CaddyMatchers(CaddyRequest request, String name, Purpose purpose) {
        this.purpose = purpose;
        this.request = request;
        this.name = name;
    }

    /**
     * Whether a named matcher matches.
     *
     * @throws NoEquivalentException if a part of it cannot be tested, and all other parts match
     * @throws FileMatcher.Undecided if that depends on a file
     */
    public static boolean matches(CaddyDirective definition, CaddyRequest request, Purpose purpose) {
        definition.translated();
        return new CaddyMatchers(request, definition.name().substring(1), purpose).all(parts(definition));
    }

    /** Returns the matchers in a definition or a {@code not}, which may be on its line or in its block. */
    public static List<CaddyDirective> parts(CaddyDirective set) {
        if (set.args().isEmpty()) {
            return set.children();
        }
        return List.of(
                MATCHER_NAME.matcher(set.arg(0)).matches()
                        ? set.inner()
                        : new CaddyDirective("expression", set.args(), List.of(), set.entry()));
    }

    /** Returns the names in the host matchers of a block. Each needs a translation of its own. */
    public static Stream<String> hostNames(CaddyDirective block) {
        return block.tree()
                .filter(each -> each.name().startsWith("@"))
                .flatMap(CaddyDirective::tree)
                .flatMap(matcher -> {
                    List<String> words = matcher.words();
                    String text = String.join(" ", words);
                    if (comparesHost(text)) {
                        return QUOTED_NAME.matcher(text).results().map(name -> name.group(1));
                    }
                    int host = words.indexOf("host");
                    return host < 0 ? Stream.empty() : words.stream().skip(host + 1L);
                })
                .map(CaddyMatchers::asciiName)
                .filter(name -> name.matches(HOST_NAME))
                .map(name -> name.toLowerCase(Locale.ROOT));
    }

    static boolean comparesHost(String expression) {
        return expression.contains("host(")
                || HOST_COMPARISON.matcher(expression).find();
    }

    /** Returns the text with which a path must start for a matcher to match, in lower case. It may be empty. */
    public static String requiredStart(CaddyDirective definition) {
        List<String> patterns = pathPatterns(definition);
        return patterns.size() == 1 && !patterns.getFirst().contains("{")
                ? new PathGlob(patterns.getFirst()).known().start()
                : "";
    }

    /** Returns the names of which the host must be one for a matcher to match, in lower case; none if any may do. */
    public static List<String> requiredHosts(CaddyDirective definition) {
        List<String> names = parts(definition).stream()
                .filter(part -> part.name().equals("host"))
                .flatMap(part -> part.args().stream())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        return names.stream()
                        .allMatch(name -> name.matches("[\\w-]+(\\.[\\w-]+)*")
                                && UnsetVariables.in(name).isEmpty())
                ? names
                : List.of();
    }

    /** Returns the patterns of the {@code path} matchers that are directly within a definition. */
    public static List<String> pathPatterns(CaddyDirective definition) {
        return parts(definition).stream()
                .filter(part -> part.name().equals("path"))
                .flatMap(part -> part.args().stream())
                .toList();
    }

    /** Whether a matcher may match only one of a directory's path and the path of a file of this name in it. */
    public static boolean tellsFromDirectory(CaddyDirective definition, String file) {
        return parts(definition).stream().anyMatch(part -> switch (part.name()) {
            case "path" ->
                part.args().stream()
                        .anyMatch(glob -> glob.contains("{") || new PathGlob(glob).tellsFromDirectory(file));
            case "not" -> tellsFromDirectory(part, file);
            case "host", "method", "protocol", "header", "header_regexp", "query", "remote_ip", "client_ip" -> false;
            default -> true;
        });
    }

    private boolean all(List<CaddyDirective> matchers) {
        NoEquivalentException untestable = null;
        List<CaddyDirective> merged = merged(matchers);
        List<CaddyDirective> negated =
                merged.stream().filter(CaddyMatchers::isPlainNegation).toList();
        for (CaddyDirective matcher : merged) {
            try {
                boolean isOneOfSeveral = negated.size() > 1 && negated.contains(matcher);
                if (!(isOneOfSeveral ? holdTogether(negated) : matches(matcher))) {
                    return false;
                }
            } catch (NoEquivalentException e) {
                matcher.entry().unsupported(e.advice());
                untestable = e;
            }
        }
        if (untestable != null) {
            throw untestable;
        }
        return true;
    }

    private static boolean isPlainNegation(CaddyDirective matcher) {
        return matcher.name().equals("not")
                && matcher.tree().noneMatch(part -> part.words().contains("file"));
    }

    private boolean holdTogether(List<CaddyDirective> matchers) {
        return request.facts()
                .holdsAsOne(facts ->
                        matchers.stream().allMatch(new CaddyMatchers(request.copy(facts), name, purpose)::matches));
    }

    /** Joins the lines that are alternatives. Negations and files come last, so that few requests are split by them. */
    private static List<CaddyDirective> merged(List<CaddyDirective> matchers) {
        Map<Object, CaddyDirective> merged = new LinkedHashMap<>();
        for (CaddyDirective matcher : matchers) {
            boolean isHeader = matcher.name().equals("header");
            Object key = MERGING.contains(matcher.name()) || matcher.name().equals("query") ? matcher.name() : matcher;
            merged.merge(isHeader ? "header " + matcher.arg(0).toLowerCase(Locale.ROOT) : key, matcher, (a, b) -> {
                List<String> args = new ArrayList<>(a.args());
                args.addAll(isHeader ? b.shifted().args() : b.args());
                return new CaddyDirective(a.name(), args, a.children(), a.entry());
            });
        }
        return merged.values().stream()
                .sorted(Comparator.comparing((CaddyDirective matcher) ->
                                matcher.tree().anyMatch(part -> part.words().contains("file")))
                        .thenComparing(matcher -> matcher.name().equals("not")))
                .toList();
    }

    boolean matches(CaddyDirective matcher) {
        List<String> args = matcher.args();
        return switch (matcher.name()) {
            case "path" ->
                request.pathMatches(
                        literals(args).stream().flatMap(this::withLostSlash).toList());
            case "path_regexp" ->
                request.pathMatchesRegex(
                        args.size() > 1 ? args.getFirst() : name,
                        endWithLostSlash(matcher.arg(args.size() > 1 ? 1 : 0)));
            case "host" -> args.stream().anyMatch(this::host);
            case "method" ->
                values().isMethod(args.stream()
                        .map(method -> method.toUpperCase(Locale.ROOT))
                        .toList());
            case "protocol" -> protocol(matcher.arg(0));
            case "header" -> header(matcher.arg(0), literals(matcher.shifted().args()));
            case "header_regexp" ->
                headerRegex(args.size() > 2 ? args.getFirst() : name, args.size() > 2 ? matcher.shifted() : matcher);
            case "query" -> query(literals(args));
            case "vars" ->
                values().isOneOf(
                                variable(matcher.arg(0)),
                                literals(matcher.shifted().args()));
            case "vars_regexp" ->
                variableRegex(args.size() > 2 ? args.getFirst() : name, args.size() > 2 ? matcher.shifted() : matcher);
            case "remote_ip", "client_ip" -> client(matcher);
            case "not" -> !all(parts(matcher));
            case "file" -> file(matcher);
            case "expression" -> new MatcherExpression(this, request, matcher).evaluate();
            default -> throw new NoEquivalentException("Headgate has no condition like " + matcher.name() + ".");
        };
    }

    /** A restriction on a file that {@code try_files} has found also applies to {@code /FILE/}. */
    private boolean allowsLostSlash() {
        return purpose == Purpose.RESTRICTION && request.hasLostSlash();
    }

    private Stream<String> withLostSlash(String pattern) {
        return allowsLostSlash() && !pattern.matches(".*[*/]") ? Stream.of(pattern, pattern + "/") : Stream.of(pattern);
    }

    private String endWithLostSlash(String regex) {
        return allowsLostSlash() ? regex.replaceAll("(?<![\\\\/])\\$(?=[|)]|$)", "/?\\$") : regex;
    }

    private List<String> literals(List<String> values) {
        return values.stream().map(new CaddyPlaceholders(request)::literal).toList();
    }

    private boolean holds(RequestCondition condition) {
        return request.facts().holds(condition);
    }

    private ValueConditions values() {
        return new ValueConditions(request);
    }

    private ValueTemplate variable(String key) {
        return new CaddyPlaceholders(request).unresolved(key.startsWith("{") ? key : "{vars." + key + "}");
    }

    /** A star stands for one label. */
    private boolean host(String written) {
        String pattern = asciiName(written);
        if (pattern.matches("[^:]*:\\d+")) {
            // Caddy compares the host without its port.
            return false;
        }
        if (!pattern.matches("(\\*|[\\w-]+)(\\.(\\*|[\\w-]+))*")) {
            throw new NoEquivalentException("Headgate matches host names, in which a star is a whole label.");
        }
        String regex = WholeRegex.quote(pattern).replace("\\*", "[^.]+");
        String host = request.origin().host();
        List<String> unset = UnsetVariables.in(pattern);
        boolean hasOwnHost = unset.equals(UnsetVariables.in(host)) || (!unset.isEmpty() && host.equals("*"));
        if (pattern.matches(HOST_NAME) && hasOwnHost) {
            return host.matches("(?i)" + regex);
        }
        if (!unset.isEmpty()) {
            throw new NoEquivalentException(
                    "Set the environment variables in this name and in the site's, and import again.");
        }
        return values().hostMatches(regex);
    }

    private static String asciiName(String name) {
        try {
            return IDN.toASCII(name);
        } catch (IllegalArgumentException _) {
            return name;
        }
    }

    private boolean protocol(String protocol) {
        return switch (protocol) {
            case "http", "https" -> request.origin().isTls() == protocol.equals("https");
            case "grpc" -> header("content-type", List.of("application/grpc*"));
            case "http/1.0", "http/1.1" -> hasVersion(WholeRegex.quote(protocol.toUpperCase(Locale.ROOT)));
            case "http/1.0+" -> true;
            case "http/1.1+" -> hasVersion("HTTP/(?:1\\.1|2|3)");
            case "http/2" -> hasVersion("HTTP/2");
            case "http/2+" -> hasVersion("HTTP/[23]");
            case "http/3", "http/3+" -> hasVersion("HTTP/3");
            default -> false; // In Caddy, no request has any other protocol.
        };
    }

    private boolean hasVersion(String regex) {
        return request.facts().holdsForText(ValueTemplate.variable("protocol"), regex);
    }

    private boolean header(String field, List<String> values) {
        if (field.startsWith("!")) {
            return !header(field.substring(1), List.of("*"));
        }
        String lowerCase = request.unchangedHeader(field);
        if (values.size() > 1
                && values.stream().anyMatch(value -> !UnsetVariables.in(value).isEmpty())) {
            return values.stream().anyMatch(value -> header(field, List.of(value)));
        }
        if (values.size() == 1 && !values.getFirst().contains("*") && TextRule.FIELD_VALUE.accepts(values.getFirst())) {
            return headerHolds(
                    new RequestCondition.FieldIs("headers", lowerCase, values.getFirst(), /* isRegex= */ false));
        }
        String regex = values.stream()
                .map(value -> WholeRegex.quote(value).replaceAll("^\\\\\\*|\\\\\\*$", ANY_VALUE))
                .collect(joining("|"));
        if (!TextRule.FIELD_VALUE.accepts(regex)) {
            regex = PathFacts.regex("^(?:" + regex + ")$", /* ignoreCase= */ false)
                    .whole()
                    .regex();
        }
        return headerHolds(new RequestCondition.FieldIs(
                "headers", lowerCase, values.isEmpty() ? ANY_VALUE : regex, /* isRegex= */ true));
    }

    private boolean headerRegex(String regexName, CaddyDirective matcher) {
        String field = request.unchangedHeader(matcher.arg(0));
        SearchRegex regex = PathFacts.regex(matcher.arg(1), /* ignoreCase= */ false);
        boolean matches = headerHolds(
                new RequestCondition.FieldIs("headers", field, regex.whole().regex(), /* isRegex= */ true));
        if (matches) {
            request.matched(regexName, new CaddyRequest.RegexMatch(regex, variable("{header." + field + "}")));
        }
        return matches;
    }

    private boolean variableRegex(String regexName, CaddyDirective matcher) {
        ValueTemplate value = variable(matcher.arg(0));
        if (value.equals(request.rewrittenPath().template())) {
            return request.pathMatchesRegex(regexName, matcher.arg(1));
        }
        boolean matches = values().matches(value, matcher.arg(1));
        if (matches) {
            request.matched(
                    regexName,
                    new CaddyRequest.RegexMatch(
                            PathFacts.regex(matcher.arg(1), /* ignoreCase= */ false),
                            values().asText(value).orElse(value)));
        }
        return matches;
    }

    private boolean headerHolds(RequestCondition.FieldIs condition) {
        boolean needsEveryValue =
                purpose == Purpose.RESTRICTION && !condition.name().equals("host");
        return needsEveryValue ? request.facts().holdsForAnyValue(condition) : holds(condition);
    }

    /** Every key must have one of its values, in any of its occurrences. */
    private boolean query(List<String> pairs) {
        if (pairs.equals(List.of(""))) {
            return values().matches(request.query(), "^$");
        }
        if (!request.query().equals(CaddyRequest.QUERY)
                || !pairs.stream().allMatch(pair -> pair.matches("[!-<>-~]{1,128}=[ -~]*"))) {
            throw new NoEquivalentException(
                    "Headgate matches only named ASCII parameters of the query that the client sent.");
        }
        Map<String, List<String>> values = new LinkedHashMap<>();
        for (String pair : pairs) {
            String[] parts = pair.split("=", 2);
            values.computeIfAbsent(parts[0], _ -> new ArrayList<>()).add(parts[1]);
        }
        return values.entrySet().stream()
                .allMatch(key -> key.getValue().stream().anyMatch(value -> hasParameter(key.getKey(), value)));
    }

    private boolean hasParameter(String key, String value) {
        OutputMap test = value.equals("*")
                ? OutputMap.of("present", true)
                : OutputMap.of("exact", value).put("occurrence", "any");
        return holds(new RequestCondition.KeyIs("query", OutputMap.of(key, test)));
    }

    private boolean client(CaddyDirective matcher) {
        ClientSource source = request.origin().client();
        boolean testsPeer = matcher.name().equals("remote_ip") && !source.equals(ClientSource.CONNECTION);
        if (source instanceof ClientSource.Untranslated && !testsPeer) {
            throw new NoEquivalentException("Headgate would test another address than Caddy. Use trusted_proxies"
                    + " static, and with trusted_proxies_strict no client_ip_headers.");
        }

        List<String> networks = CaddyValues.networks(matcher, literals(matcher.args()));
        if (!networks.stream().allMatch(network -> network.matches("[\\p{XDigit}.:]+/\\d+"))) {
            throw new NoEquivalentException("Headgate needs addresses or networks without a zone.");
        }
        if (!networks.isEmpty()
                && (testsPeer || source instanceof ClientSource.Headers || networks.size() > MAX_INLINE_NETWORKS)) {
            var table = new OutputTable(testsPeer ? ValueTemplate.variable("peer") : clientAddress(source))
                    .match(OutputTable.Match.NETWORK);
            networks.forEach(network -> table.entry(network, ValueTemplate.literal("1")));
            return request.facts()
                    .holdsForText(request.facts().lookUp(name, table.build().source(matcher.entry())), "1");
        }
        return !networks.isEmpty() && holds(new RequestCondition.ClientIn(networks));
    }

    private ValueTemplate clientAddress(ClientSource source) {
        if (!(source instanceof ClientSource.Headers(var proxies, var headers))) {
            return ValueTemplate.variable("client");
        }
        ValueTemplate peer = ValueTemplate.variable("peer");
        ValueTemplate values = ValueTemplate.EMPTY;
        for (String header : headers) {
            values = values.plus(",").plus(ValueTemplate.variable("header." + header));
        }
        ValueTemplate reported = request.facts()
                .lookUp(
                        "reported-client",
                        new OutputTable(values)
                                .pattern(FIRST_ADDRESS, ValueTemplate.variable("1"))
                                .otherwise(peer)
                                .build());
        var trusted = new OutputTable(peer).match(OutputTable.Match.NETWORK).otherwise(peer);
        proxies.forEach(network -> trusted.entry(network, reported));
        return request.facts().lookUp("client", trusted.build());
    }

    private boolean file(CaddyDirective matcher) {
        String root = request.root();
        List<String> candidates = new ArrayList<>(matcher.args());
        boolean hasFallback = false;
        for (CaddyDirective option : matcher.children()) {
            switch (option.name()) {
                case "root" -> root = option.arg(0);
                case "try_files" -> candidates.addAll(option.args());
                default -> {
                    if (option.args().equals(List.of("first_exist_fallback"))) {
                        hasFallback = true;
                    } else if (!option.args().equals(List.of("first_exist"))) {
                        throw new NoEquivalentException("Headgate has no equivalent of " + option.name() + ".");
                    }
                }
            }
        }
        for (String candidate : candidates.isEmpty() ? List.of("{path}") : candidates) {
            boolean isFallback = hasFallback && !candidates.isEmpty() && candidate.equals(candidates.getLast());
            if (isFallback || request.exists(request.fileTest(root, candidate))) {
                request.matchedFile(new CaddyPlaceholders(request).unresolved(candidate));
                return true;
            }
        }
        return false;
    }
}
