package io.headgate.importer.caddy.request;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.header.HeaderEdit;
import io.headgate.importer.header.HeaderText;
import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.source.UnsetVariables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The state of the requests of one branch: what the directives so far have changed and found. Confined to its run. */
public final class CaddyRequest {
    /** The query as the client sent it. */
    public static final ValueTemplate QUERY = ValueTemplate.variable("query");

    /** The path as the client sent it. */
    public static final ValueTemplate PATH = ValueTemplate.variable("path");

    /**
     * The facts that all requests of a translation share.
     *
     * @param host a name, a wildcard or {@code *}. It stands for no name that the site's host matchers mention
     * @param hasDefaultPort whether the listener's port is 80 or 443, which clients leave out of {@code Host}
     * @param verifiesClients whether both servers verify client certificates
     */
    public record Origin(
            String host, boolean isTls, boolean hasDefaultPort, ClientSource client, boolean verifiesClients) {
        boolean hasFixedHost() {
            return !host.startsWith("*") && UnsetVariables.in(host).isEmpty();
        }
    }

    /**
     * A regular expression that has matched.
     *
     * @param text what it has matched; null for the client's path
     */
    record RegexMatch(SearchRegex regex, @Nullable ValueTemplate text) {}

    /** @param isRunTime whether its placeholders are never needed at import time, so that it can become a map */
    record MapDirective(CaddyDirective directive, boolean isRunTime) {}

    private final Origin origin;
    private final PathFacts facts;
    private final Map<String, String> variables = new HashMap<>();
    private final Map<String, RegexMatch> regexMatches = new HashMap<>();
    private final Map<String, MapDirective> maps = new HashMap<>();
    private final Map<FileMatcher, Boolean> files = new HashMap<>();
    private final Set<String> changedHeaders = new HashSet<>();
    private final Set<String> removedPrefixes = new HashSet<>();
    private final Map<String, ValueTemplate> setHeaders = new HashMap<>();
    private RewrittenPath path = RewrittenPath.ORIGINAL;
    private ValueTemplate query = QUERY;
    private @Nullable ValueTemplate matchedFile;
    private int errorStatus;
    private boolean hasUser;
    private boolean hasLostSlash;

    public CaddyRequest(Origin origin, PathFacts facts) {
        this.origin = origin;
        this.facts = facts;
    }

    public CaddyRequest copy() {
        return copy(facts);
    }

    CaddyRequest copy(PathFacts otherFacts) {
        var copy = new CaddyRequest(origin, otherFacts);
        copy.variables.putAll(variables);
        copy.regexMatches.putAll(regexMatches);
        copy.maps.putAll(maps);
        copy.files.putAll(files);
        copy.changedHeaders.addAll(changedHeaders);
        copy.removedPrefixes.addAll(removedPrefixes);
        copy.setHeaders.putAll(setHeaders);
        copy.path = path;
        copy.query = query;
        copy.matchedFile = matchedFile;
        copy.errorStatus = errorStatus;
        copy.hasUser = hasUser;
        copy.hasLostSlash = hasLostSlash;
        return copy;
    }

    /** Returns the request as {@code handle_errors} sees it: with its variables, and without its rewrites. */
    public CaddyRequest failed(int status) {
        var failed = new CaddyRequest(origin, facts);
        failed.variables.putAll(variables);
        failed.maps.putAll(maps);
        failed.changedHeaders.addAll(changedHeaders);
        failed.removedPrefixes.addAll(removedPrefixes);
        failed.errorStatus = status;
        return failed;
    }

    /** Returns the status of the error that is being handled, or 0. */
    public int errorStatus() {
        return errorStatus;
    }

    public Origin origin() {
        return origin;
    }

    PathFacts facts() {
        return facts;
    }

    /** Returns the variables of {@code vars} and {@code root}, with their placeholders unexpanded. */
    public Map<String, String> variables() {
        return variables;
    }

    /** Applies the directive {@code map}. Like Caddy, it looks up a value only when a placeholder is used. */
    public void addMap(CaddyDirective map, boolean isRunTime) {
        map.shifted().args().forEach(placeholder -> maps.put(placeholder, new MapDirective(map, isRunTime)));
    }

    /** Returns the {@code map} that defines a placeholder, given with its braces. */
    Optional<MapDirective> map(String placeholder) {
        return Optional.ofNullable(maps.get(placeholder));
    }

    Map<String, RegexMatch> regexMatches() {
        return regexMatches;
    }

    /** Records that a directive has changed a request header. */
    public void headerChanged(HeaderEdit edit) {
        (edit.kind() == HeaderEdit.Kind.REMOVE_PREFIX ? removedPrefixes : changedHeaders).add(edit.name());
        setHeaders.keySet().removeIf(edit::covers);
        // Caddy keeps Host apart from the other headers.
        if (edit.kind() == HeaderEdit.Kind.SET && !edit.name().equals("host")) {
            setHeaders.put(edit.name(), edit.value());
        }
    }

    /** Whether a directive has changed the request header with this name, in lower case. */
    public boolean hasChanged(String name) {
        return changedHeaders.contains(name) || removedPrefixes.stream().anyMatch(name::startsWith);
    }

    /** Returns the value of a request header, if the last directive that changed it has set it as a whole. */
    Optional<ValueTemplate> valueSetFor(String name) {
        return Optional.ofNullable(setHeaders.get(name.toLowerCase(Locale.ROOT)));
    }

    /**
     * Returns the name under which Headgate's conditions and variables find a header.
     *
     * @throws NoEquivalentException if it was changed, because they would see the client's value
     */
    String unchangedHeader(String name) {
        if (!TextRule.TOKEN.accepts(name)) {
            throw new NoEquivalentException(HeaderText.ADVICE);
        }
        String lowerCase = name.toLowerCase(Locale.ROOT);
        if (hasChanged(lowerCase)) {
            throw new NoEquivalentException("Headgate would read " + name + " before a directive changes it.");
        }
        return lowerCase;
    }

    /**
     * Records that {@code basic_auth} has accepted the request.
     *
     * @throws NoEquivalentException if Caddy would not check the client's own credentials
     */
    public void authenticateUser() {
        unchangedHeader("Authorization");
        hasUser = true;
    }

    boolean hasUser() {
        return hasUser;
    }

    /** Returns the document root, which is Caddy's working directory by default. */
    public String root() {
        return variables.getOrDefault("root", ".");
    }

    RewrittenPath rewrittenPath() {
        return path;
    }

    /** Whether the path is still the client's. */
    public boolean hasOriginalPath() {
        return path.equals(RewrittenPath.ORIGINAL);
    }

    /** Whether a prefix was removed that was the whole path. Caddy then serves the root without a redirect. */
    public boolean hasEmptyPath() {
        return !path.stripped().isEmpty()
                && path.template().equals(PATH)
                && facts.matches(List.of(new PathGlob(path.stripped())));
    }

    public boolean removedPrefixEndsWith(String text) {
        return path.stripped().endsWith(text.toLowerCase(Locale.ROOT));
    }

    /** Returns what this branch reveals of the present path, in lower case. */
    public KnownText knownPath() {
        return hasOriginalPath() ? facts.known() : new KnownText("", /* isComplete= */ false);
    }

    /** Returns the present path, in Headgate's variables. */
    public ValueTemplate path() {
        return UrlText.path(path.resolve(path.template(), facts));
    }

    public ValueTemplate query() {
        return query;
    }

    /** Whether one of the patterns of a {@code path} matcher matches the present path. */
    public boolean pathMatches(List<String> patterns) {
        return path.matches(patterns, facts);
    }

    /** Replaces the path and the query. A part that the target lacks is kept. */
    public void rewrite(String target) {
        String[] parts = target.replace("{?query}", "?{query}")
                .replace("{uri}", "{path}?{query}")
                .replaceAll("\\{(http\\.request\\.)?orig_uri}", "{orig_path}?{orig_query}")
                .replace("{http.request.uri}", "{path}?{query}")
                .replaceFirst("#.*", "")
                .split("\\?", 2);
        var placeholders = new CaddyPlaceholders(this);
        ValueTemplate newQuery = parts.length == 1 ? query : placeholders.query(parts[1]);
        if (!parts[0].isEmpty()) {
            ValueTemplate template = placeholders.unresolved(rooted(parts[0]));
            if (template.parts().isEmpty()) {
                template = ValueTemplate.literal("/").plus(template);
            }
            hasLostSlash &=
                    template.parts().getLast().equals(path.template().parts().getLast());
            path = new RewrittenPath(template, path.stripped());
        }
        query = newQuery;
    }

    /** Records that the path names a file that {@code try_files} has found, for which Caddy removes a final slash. */
    public void foundFile() {
        hasLostSlash = path.template().parts().getLast() instanceof ValueTemplate.Variable;
    }

    /** Whether the client's path may end in a slash that Caddy's no longer has. */
    public boolean hasLostSlash() {
        return hasLostSlash;
    }

    /** Removes a prefix from the path, and returns whether it had it. */
    public boolean stripPrefix(String prefix) {
        Optional<RewrittenPath> stripped = path.strip(prefix, facts);
        path = stripped.orElse(path);
        return stripped.isPresent();
    }

    /** Whether a {@code path_regexp} matches the present path. Its groups then become {@code {re.NAME.1}} and so on. */
    public boolean pathMatchesRegex(String name, String source) {
        Optional<RegexMatch> match = searchPath(source);
        match.ifPresent(found -> matched(name, found));
        return match.isPresent();
    }

    Optional<RegexMatch> searchPath(String source) {
        if (path.cannotEndLike(source)) {
            return Optional.empty();
        }
        Optional<Boolean> decided = hasTestedFiles() ? path.matchesByDirectory(source, facts) : Optional.empty();
        if (decided.isPresent()) {
            // Such an expression has no groups.
            return decided.filter(matches -> matches)
                    .map(_ -> new RegexMatch(PathFacts.regex(source, /* ignoreCase= */ false), null));
        }
        Optional<SearchRegex> traced = path.template().isLiteral() ? Optional.empty() : path.traceBack(source);
        if (traced.isPresent()) {
            return traced.filter(facts::matches).map(regex -> new RegexMatch(regex, null));
        }
        SearchRegex regex = PathFacts.regex(source, /* ignoreCase= */ false);
        String whole = regex.whole().regex();
        ValueTemplate text = path.asText(facts);
        boolean matches = text.isLiteral() ? text.text().matches(whole) : facts.holdsForText(text, whole);
        return matches ? Optional.of(new RegexMatch(regex, text)) : Optional.empty();
    }

    void matched(String name, RegexMatch match) {
        regexMatches.put(name, match);
        regexMatches.put("", match);
    }

    /** Returns the test for a candidate of {@code try_files} below a root. */
    public FileMatcher fileTest(String root, String candidate) {
        var placeholders = new CaddyPlaceholders(this);
        return below(root, UrlText.path(placeholders.template(rooted(candidate))));
    }

    /** Returns the file with this path below a root. The directories that depend on the request move into the path. */
    public FileMatcher below(String root, ValueTemplate file) {
        var placeholders = new CaddyPlaceholders(this);
        if (placeholders.isFixed(root)) {
            return new FileMatcher(placeholders.literal(root), file);
        }
        ValueTemplate directory = placeholders.template(root.replaceFirst("/+$", ""));
        int slash = directory.text().lastIndexOf('/');
        // The fixed part is all that confines the clients.
        if (slash < 1 || !directory.variables().allMatch(name -> name.matches("host|map\\..*"))) {
            throw new NoEquivalentException("Headgate needs a fixed directory at the start of " + root
                    + ", and only parts of the host behind it.");
        }
        List<ValueTemplate.Part> rest = new ArrayList<>(directory.parts());
        rest.set(0, new ValueTemplate.Literal(directory.text().substring(slash)));
        return new FileMatcher(
                directory.text().substring(0, slash),
                UrlText.path(new ValueTemplate(rest)).plus(file));
    }

    private static String rooted(String path) {
        return UrlText.cleaned(path.startsWith("/") || path.startsWith("{") ? path : "/" + path);
    }

    /**
     * Whether a file exists in this branch.
     *
     * @throws FileMatcher.Undecided if the branch has to be split first
     */
    public boolean exists(FileMatcher test) {
        Boolean exists = files.get(test);
        if (exists == null) {
            throw new FileMatcher.Undecided(test);
        }
        return exists;
    }

    public boolean isDecided(FileMatcher test) {
        return files.containsKey(test);
    }

    /** Whether the branch depends on a file. */
    public boolean hasTestedFiles() {
        return !files.isEmpty();
    }

    /** Restricts the branch to the requests for which a file exists, or does not. */
    public void assume(FileMatcher test, boolean exists) {
        files.put(test, exists);
    }

    /** Returns the path that the last {@code file} matcher found, in the form of {@link #rewrittenPath}. */
    Optional<ValueTemplate> matchedFile() {
        return Optional.ofNullable(matchedFile);
    }

    void matchedFile(ValueTemplate found) {
        matchedFile = found;
    }
}
