package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.CacheActions.CacheLookup;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.header.HeaderEditWriter;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTracing;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.source.Ledger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of the requests that take one path through a frontend's rules. Confined to one import. */
final class RequestBranch {
    static final ValueTemplate PATH = ValueTemplate.variable("path");
    static final ValueTemplate QUERY = ValueTemplate.variable("query");

    /** The variable for the TLS server name, which is set only on the branches of a {@code tcp} listener. */
    static final String SERVER_NAME = "req.ssl_sni";

    private final HaproxySection frontend;
    private final BindAddress bind;
    private final BindCertificates certificates;
    private final Map<String, FetchedSample> variables = new HashMap<>();
    private final Set<String> obscured = new HashSet<>();
    private final Map<HaproxyUsers, String> authenticators = new LinkedHashMap<>();
    private final Set<String> limits = new LinkedHashSet<>();
    private Object accessLog = "off";
    private @Nullable OutputMap tracing;
    private @Nullable CacheLookup cacheLookup;
    private boolean buffersRequest;
    private BranchFacts facts = new BranchFacts();
    private HeaderRuleEdits requestHeaders = new HeaderRuleEdits();
    private HeaderRuleEdits responseHeaders = new HeaderRuleEdits();
    private OutputMap route = new OutputMap();
    private List<ProxyRule> rules;
    private ValueTemplate path = PATH;

    /** The variable at the end of {@link #path} that is the rest of the client's path, behind {@link #removedStart}. */
    private ValueTemplate rest = PATH;

    private String removedStart = "";
    private ValueTemplate query = QUERY;
    private AclCondition captures = AclCondition.always();
    private AclCondition proxies = AclCondition.never();
    private @Nullable OutputMap rejection;
    private @Nullable HaproxySection backend;
    private String name;

    RequestBranch(HaproxySection frontend, BindAddress bind, BindCertificates certificates, List<ProxyRule> rules) {
        this.frontend = frontend;
        this.bind = bind;
        this.certificates = certificates;
        this.rules = rules;
        this.name = frontend.name();
    }

    RequestBranch copy() {
        var copy = new RequestBranch(frontend, bind, certificates, rules);
        copy.variables.putAll(variables);
        copy.obscured.addAll(obscured);
        copy.authenticators.putAll(authenticators);
        copy.facts = facts.fork();
        copy.requestHeaders = requestHeaders.copy();
        copy.responseHeaders = responseHeaders.copy();
        copy.route = route.copy();
        copy.limits.addAll(limits);
        copy.accessLog = accessLog;
        copy.tracing = tracing;
        copy.cacheLookup = cacheLookup;
        copy.buffersRequest = buffersRequest;
        copy.path = path;
        copy.rest = rest;
        copy.removedStart = removedStart;
        copy.query = query;
        copy.captures = captures;
        copy.proxies = proxies;
        copy.rejection = rejection;
        copy.backend = backend;
        copy.name = name;
        return copy;
    }

    HaproxySection frontend() {
        return frontend;
    }

    Optional<HaproxySection> backend() {
        return Optional.ofNullable(backend);
    }

    /** Returns the backend, if one is chosen, and then the frontend: the order in which their settings apply. */
    List<HaproxySection> sections() {
        return Stream.concat(backend().stream(), Stream.of(frontend)).distinct().toList();
    }

    BindAddress bind() {
        return bind;
    }

    BindCertificates certificates() {
        return certificates;
    }

    BranchFacts facts() {
        return facts;
    }

    HeaderRuleEdits requestHeaders() {
        return requestHeaders;
    }

    HeaderRuleEdits responseHeaders() {
        return responseHeaders;
    }

    /** Returns the route so far, which has only comments until a rule decides the outcome. */
    OutputMap route() {
        return route;
    }

    /** Returns a variable that a rule has set, or a fetch that one has overridden, such as {@code src}. */
    Optional<FetchedSample> variable(String variable) {
        return Optional.ofNullable(variables.get(variable));
    }

    void setVariable(String variable, FetchedSample value) {
        variables.put(variable, value);
    }

    /**
     * Records that HAProxy may have edited parts of the request in a way that the routes do not.
     *
     * @param parts a regular expression for {@code path}, {@code query}, {@code method}, {@code header NAME} or
     *     {@code response NAME}
     */
    void obscure(String parts) {
        obscured.add(parts);
    }

    boolean isObscured(String part) {
        return obscured.stream().anyMatch(part::matches);
    }

    /** Returns whether no rule has edited a request header, whose name is in lower case. */
    boolean hasOriginalHeader(String header) {
        return !isObscured("header " + header)
                && !requestHeaders.removesByPrefix(header)
                && requestHeaders.edited(header).isEmpty();
    }

    /** Lets only these users continue, which the authenticator of this name ensures. */
    void authenticate(HaproxyUsers users, String authenticator) {
        authenticators.put(users, authenticator);
    }

    boolean hasUser() {
        return !authenticators.isEmpty();
    }

    boolean isAuthenticated(HaproxyUsers users) {
        return authenticators.containsKey(users);
    }

    FetchedSample path() {
        if (path.equals(PATH)) {
            return FetchedSample.part(Subject.PATH, "");
        }
        return !path.isLiteral()
                        && path.equals(ValueTemplate.literal(path.text()).plus(rest))
                ? new FetchedSample.Rewritten(path, new PathOrigin(path.text(), removedStart))
                : new FetchedSample.Text(path);
    }

    /** Records the group with the rest of the client's path behind a start; an empty template if there is none. */
    void setRest(ValueTemplate group, String start) {
        rest = group;
        removedStart = start;
    }

    /** Returns an equal text in which a map extracts the groups of the route's path. */
    Optional<ValueTemplate> withoutGroups(ValueTemplate text, SampleMaps maps) {
        if (text.variables().noneMatch(variable -> variable.matches("[1-9]"))) {
            return Optional.of(text);
        }
        return captures.conjuncts().stream()
                .findFirst()
                .flatMap(first -> first instanceof AclCondition.ValueTest test && test.subject() == Subject.PATH
                        ? Optional.of(maps.replaced(
                                "path", PATH, test.patterns().getFirst().regex(".*"), text))
                        : Optional.empty());
    }

    /** Returns whether a rule that is left may keep a request from the servers. */
    boolean mayBeRestricted(HaproxyFile file) {
        return rules.stream()
                .anyMatch(rule ->
                        rule.controlsAccess() || (rule.action().is("use_backend") && rule.needsExactCondition(file)));
    }

    /** Returns the fetch {@code src}. */
    FetchedSample source() {
        return variable("src").orElse(FetchedSample.part(Subject.CLIENT, ""));
    }

    /** Returns the condition for the peers that {@code set-src} rules accept an address from. */
    AclCondition proxies() {
        return proxies;
    }

    void addProxies(AclCondition listed) {
        proxies = AclCondition.anyOf(List.of(proxies, listed));
    }

    /** Whether anything but the path uses the groups of the last expression, which another one would replace. */
    boolean usesGroups() {
        return Stream.of(
                        Stream.of(query),
                        requestHeaders.values(),
                        variables.values().stream().flatMap(value -> value.template().stream()))
                .flatMap(values -> values)
                .anyMatch(value -> value.toString().matches("(?s).*\\$\\{[1-9]}.*"));
    }

    boolean isTcp() {
        return variables.containsKey(SERVER_NAME);
    }

    boolean hasLimit(String limit) {
        return limits.contains(limit);
    }

    void addLimit(String limit) {
        limits.add(limit);
    }

    boolean hasLimits() {
        return !limits.isEmpty();
    }

    /** Returns the entry of {@code error-pages} for the requests that a limit rejects. */
    Optional<OutputMap> rejection() {
        return Optional.ofNullable(rejection);
    }

    void rejectWith(OutputMap page) {
        rejection = page;
    }

    /** Sets the value of the route's {@code access-log}. */
    void logTo(Object logs) {
        accessLog = logs;
    }

    /** Sets the value of the route's {@code tracing}. */
    void trace(OutputMap settings) {
        tracing = settings;
    }

    boolean isTraced() {
        return tracing != null;
    }

    void lookUpIn(CacheLookup lookup) {
        cacheLookup = lookup;
    }

    Optional<CacheLookup> cacheLookup() {
        return Optional.ofNullable(cacheLookup);
    }

    void bufferRequest() {
        buffersRequest = true;
    }

    ValueTemplate query() {
        return query;
    }

    FetchedSample target(boolean asReceived) {
        if (asReceived || query.equals(QUERY)) {
            return new FetchedSample.Target(asReceived ? FetchedSample.part(Subject.PATH, "") : path());
        }
        ValueTemplate marked = query.equals(ValueTemplate.EMPTY)
                ? query
                : ValueTemplate.literal("?").plus(query);
        return new FetchedSample.Text(path.plus(marked));
    }

    boolean isRewritten() {
        return !path.equals(PATH) || !query.equals(QUERY);
    }

    /** Replaces the path. {@code groups} is the test whose captures the new path uses, or true. */
    void setPath(ValueTemplate newPath, AclCondition groups) {
        path = newPath;
        captures = AclCondition.allOf(List.of(groups, captures));
    }

    void setQuery(ValueTemplate newQuery) {
        query = newQuery;
    }

    void writeRewrite(OutputMap rewrite) {
        if (!path.equals(PATH)) {
            rewrite.put("path", path);
        }
        if (!query.equals(QUERY)) {
            rewrite.put("query", query);
        }
    }

    int ruleCount() {
        return rules.size();
    }

    /** Removes the next rule and returns it. */
    Optional<ProxyRule> nextRule() {
        Optional<ProxyRule> next = rules.stream().findFirst();
        next.ifPresent(_ -> skipRules(1));
        return next;
    }

    /** Replaces the rules that are left. */
    void continueWith(List<ProxyRule> next) {
        rules = List.copyOf(next);
    }

    /** Runs these rules before those that are left. */
    void insertRules(List<ProxyRule> first) {
        rules = Stream.concat(first.stream(), rules.stream()).toList();
    }

    void skipRules(int count) {
        rules = rules.subList(count, rules.size());
    }

    /** Returns the rules that are left in the set of the current rule. */
    List<ProxyRule> restOfRuleSet(ProxyRule current) {
        return rules.stream()
                .takeWhile(next -> next.section().equals(current.section())
                        && next.ruleSet().equals(current.ruleSet()))
                .toList();
    }

    void enter(HaproxySection chosen) {
        chosen.header().entry().translated();
        backend = chosen;
        rules = List.copyOf(ProxyRule.ofBackend(frontend, chosen));
    }

    boolean hasOutcome() {
        return !route.isEmpty();
    }

    /**
     * Decides the outcome, in place of any earlier one, and continues with the rules for its response.
     *
     * @param routeName a word for the name of the route
     */
    void decide(String routeName, OutputMap outcome, String... responseRuleSets) {
        route.entries().keySet().forEach(route::remove);
        route.putAll(outcome);
        name = routeName;
        rules = Stream.of(responseRuleSets)
                .flatMap(set -> sections().stream().flatMap(section -> ProxyRule.ofSets(section, set).stream()))
                .toList();
    }

    /** Ends the branch with 403, in place of a restriction that cannot be translated. */
    void deny(Ledger.Entry restriction, String advice) {
        responseHeaders = new HeaderRuleEdits();
        decide("denied", OutputConfig.deny(new OutputMap(), restriction, advice));
    }

    /** Returns the route, once no rules are left. */
    PlannedRoute finish(SampleMaps maps) {
        List<HeaderEditWriter.Step> headers = new ArrayList<>();
        if (route.has("pool")) {
            headers.addAll(requestHeaders.steps("request", facts, maps));
            if (cacheLookup != null && !route.has("cache")) {
                cacheLookup.rule().differs("Requests whose responses no rule stores do not use the cache.");
            }
            if (buffersRequest) {
                route.put("buffer", OutputMap.of("request", true));
            }
        }
        headers.addAll(responseHeaders.steps("response", facts, maps));
        route.put("access-log", accessLog);
        if (tracing != null) {
            route.put(OutputTracing.KEY, tracing);
        }
        if (!limits.isEmpty() && !route.has("drop")) {
            route.put("limits", limits);
            rejection().ifPresent(page -> route.add("error-pages", page.copy()));
        }
        if (!route.has("drop")) {
            List.copyOf(authenticators.values()).reversed().forEach(each -> OutputConfig.requireFirst(route, each));
        }
        List<AclCondition> guard = new ArrayList<>(captures.conjuncts());
        guard.addAll(facts.guard());
        return new PlannedRoute(name, guard.stream().distinct().toList(), route, headers);
    }
}
