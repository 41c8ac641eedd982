package io.headgate.importer.nginx;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.PrefixIndex;
import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.match.RequestCondition.AllOf;
import io.headgate.importer.match.RequestCondition.PathIs;
import io.headgate.importer.match.RequestCondition.PathMatches;
import io.headgate.importer.match.RequestCondition.PathStartsWith;
import io.headgate.importer.match.RequestCondition.Unless;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.match.Truth;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The locations of a server as a list of which the first match is the one that nginx selects. Confined to one import.
 *
 * <p>Within a block, nginx takes an exact match. Otherwise it finds the longest prefix and searches the locations
 * nested in that. Unless this finds an exact match or a regular expression, or the prefix has {@code ^~}, it then tries
 * the block's regular expressions in order. The longest prefix is the last resort. The list therefore has the final
 * matches first, and the prefixes after them.
 */
final class LocationOrder {
    private static final List<String> PASSES =
            List.of("proxy_pass", "fastcgi_pass", "uwsgi_pass", "grpc_pass", "scgi_pass", "memcached_pass");

    /** Why a location is in the list. */
    enum Role {
        /** The location handles the request. */
        HANDLER,
        /** The location {@code /x/} passes requests on, so nginx redirects {@code /x} to it. */
        SLASH_REDIRECT,
        /** Headgate cannot match the location's regular expression. The conditions cover every path that might. */
        UNMATCHABLE
    }

    /** An entry of the list. Its scope is a location, or the server for a request that matches none. */
    record Candidate(List<RequestCondition> conditions, NginxScope scope, Role role) {}

    /** The arguments of a location. The modifier is {@code =}, {@code ^~}, {@code ~}, {@code ~*}, @ or nothing. */
    record Selector(String modifier, String text) {
        static Selector of(NginxDirective location) {
            if (location.args().size() > 1) {
                if (!List.of("=", "^~", "~", "~*").contains(location.arg(0))) {
                    throw location.invalid(location.arg(0) + " (expected: one of the modifiers =, ^~, ~ and ~*)");
                }
                return new Selector(location.arg(0), location.arg(1));
            }
            String text = location.arg(0);
            String modifier = Stream.of("=", "~*", "~", "^~", "@")
                    .filter(text::startsWith)
                    .findFirst()
                    .orElse("");
            return new Selector(modifier, text.substring(modifier.length()));
        }

        boolean isRegex() {
            return modifier.startsWith("~");
        }

        boolean isPrefix() {
            return modifier.isEmpty() || modifier.equals("^~");
        }

        Optional<SearchRegex> regex() {
            // Headgate matches a space in its encoded form.
            String source = text.contains("[") ? text : text.replaceAll("\\\\? |\\\\s", "(?:%20)");
            return isRegex() ? SearchRegex.of(source, modifier.equals("~*")) : Optional.empty();
        }
    }

    private record Location(NginxScope scope, Selector selector) {
        String text() {
            return selector.text();
        }

        boolean skipsRegexes() {
            return selector.modifier().equals("^~");
        }
    }

    private final List<Candidate> candidates = new ArrayList<>();

    private final List<Candidate> reachable;
    private final PrefixIndex index = new PrefixIndex();
    private final Map<String, Boolean> indexFiles = new HashMap<>();

    LocationOrder(NginxScope server) {
        addAll(server, List.of(), Role.HANDLER);
        int count = 0;
        for (Candidate candidate : candidates) {
            String start = RequestCondition.knownPath(candidate.conditions()).start();
            // A path that a rewrite has built may lack the slash.
            index.add(start.equals("/") ? "" : start, count++);
        }
        count = 0;
        while (new AllOf(candidates.get(count).conditions()).onPath(new KnownText("/", false)) != Truth.ALWAYS) {
            count++;
        }
        reachable = List.copyOf(candidates.subList(0, count + 1));
    }

    /** Returns the list. Its last entry has no conditions. */
    List<Candidate> candidates() {
        return reachable;
    }

    /** Returns the location for a path, if enough of the path is known. */
    Optional<Candidate> find(KnownText path) {
        for (int at = index.next(path, 0); at != PrefixIndex.END; at = index.next(path, at + 1)) {
            Truth truth = new AllOf(candidates.get(at).conditions()).onPath(path);
            if (truth != Truth.NEVER) {
                return truth == Truth.ALWAYS ? Optional.of(candidates.get(at)) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Whether a location might match a directory but not its index file, or the other way round. */
    boolean tellsApart(String indexFile) {
        return indexFiles.computeIfAbsent(
                indexFile,
                _ -> reachable.stream()
                        .map(candidate -> candidate.scope().block())
                        .filter(block -> block.name().equals("location"))
                        .anyMatch(block -> tellsApart(Selector.of(block), indexFile)));
    }

    private static boolean tellsApart(Selector selector, String indexFile) {
        String lastSegment = selector.text().substring(selector.text().lastIndexOf('/') + 1);
        return selector.isRegex() || (lastSegment.isEmpty() ? !selector.isPrefix() : indexFile.startsWith(lastSegment));
    }

    /** Adds the locations in a block and then the block itself, where no regular expression outside can win. */
    private void addAll(NginxScope block, List<RequestCondition> outer, Role role) {
        addFinalMatches(block, outer, /* isOutermost= */ true);
        addPrefixes(block, outer, /* isOutermost= */ true);
        candidates.add(new Candidate(outer, block, role));
    }

    /** @param isOutermost whether no regular expression of an enclosing block is tried after this block */
    private void addFinalMatches(NginxScope block, List<RequestCondition> outer, boolean isOutermost) {
        List<Location> locations = locations(block);
        addExactMatches(locations, outer);
        List<Location> prefixes = prefixes(locations);
        List<Location> regexes =
                locations.stream().filter(each -> each.selector().isRegex()).toList();
        List<RequestCondition> beforeRegex = new ArrayList<>(outer);
        NavigableSet<String> open = new TreeSet<>();
        prefixes.forEach(prefix -> open.add(prefix.text()));
        for (Location prefix : prefixes) {
            List<RequestCondition> longest = longest(prefix, open);
            if (isOutermost && prefix.skipsRegexes() && !regexes.isEmpty()) {
                addAll(prefix.scope(), join(outer, longest), Role.HANDLER);
                if (longest.size() == 1) {
                    open.remove(prefix.text());
                }
            } else {
                addFinalMatches(prefix.scope(), join(outer, longest), isOutermost && regexes.isEmpty());
                if (prefix.skipsRegexes()) {
                    beforeRegex.add(new Unless(new AllOf(longest)));
                }
            }
        }
        for (Location location : regexes) {
            Optional<SearchRegex> regex = location.selector().regex();
            if (regex.isPresent()) {
                addAll(location.scope(), join(beforeRegex, List.of(new PathMatches(regex.get()))), Role.HANDLER);
            } else {
                String start = SearchRegex.literalStart(
                        location.text(), location.selector().modifier().equals("~*"));
                List<RequestCondition> conditions = join(beforeRegex, List.of(new PathStartsWith(start)));
                candidates.add(new Candidate(conditions, location.scope(), Role.UNMATCHABLE));
            }
        }
    }

    private void addExactMatches(List<Location> locations, List<RequestCondition> outer) {
        for (Location location : locations) {
            if (location.selector().modifier().equals("=")) {
                candidates.add(new Candidate(
                        join(outer, List.of(new PathIs(location.text()))), location.scope(), Role.HANDLER));
            }
        }
        Set<String> taken = new HashSet<>();
        locations.stream().filter(each -> !each.selector().isRegex()).forEach(each -> taken.add(each.text()));
        for (Location location : locations) {
            String text = location.text();
            if (!location.selector().isRegex()
                    && text.length() > 1
                    && text.endsWith("/")
                    && PASSES.stream()
                            .anyMatch(pass -> !location.scope().own(pass).isEmpty())) {
                String bare = text.substring(0, text.length() - 1);
                if (taken.add(bare)) {
                    candidates.add(new Candidate(
                            join(outer, List.of(new PathIs(bare))), location.scope(), Role.SLASH_REDIRECT));
                }
            }
        }
    }

    private void addPrefixes(NginxScope block, List<RequestCondition> outer, boolean isOutermost) {
        List<Location> locations = locations(block);
        boolean hasRegexes = locations.stream().anyMatch(each -> each.selector().isRegex());
        for (Location prefix : prefixes(locations)) {
            if (!(isOutermost && prefix.skipsRegexes() && hasRegexes)) {
                List<RequestCondition> conditions = join(outer, List.of(new PathStartsWith(prefix.text())));
                addPrefixes(prefix.scope(), conditions, isOutermost && !hasRegexes);
                candidates.add(new Candidate(conditions, prefix.scope(), Role.HANDLER));
            }
        }
    }

    /** Returns the conditions under which a prefix is the longest one that matches. */
    private static List<RequestCondition> longest(Location prefix, NavigableSet<String> prefixes) {
        List<RequestCondition> conditions = new ArrayList<>(List.of(new PathStartsWith(prefix.text())));
        for (String longer : prefixes.subSet(prefix.text(), false, prefix.text() + Character.MAX_VALUE, false)) {
            conditions.add(new Unless(new PathStartsWith(longer)));
        }
        return conditions;
    }

    private static List<Location> prefixes(List<Location> locations) {
        return locations.stream()
                .filter(location -> location.selector().isPrefix())
                .sorted(Comparator.comparingInt(location -> -location.text().length()))
                .toList();
    }

    /** Returns the locations that a path can reach. */
    private static List<Location> locations(NginxScope block) {
        List<Location> locations = new ArrayList<>();
        for (NginxDirective directive : block.own("location")) {
            Selector selector = Selector.of(directive);
            String text = selector.text();
            boolean isPath = (text.startsWith("/") && TextRule.normal(selector.isPrefix() ? text + "x" : text))
                    || (text.isEmpty() && selector.isPrefix());
            if (selector.isRegex() || (isPath && !selector.modifier().equals("@"))) {
                locations.add(new Location(block.enter(directive), selector));
            }
        }
        return locations;
    }

    private static List<RequestCondition> join(List<RequestCondition> first, List<RequestCondition> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
