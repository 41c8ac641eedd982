package io.headgate.importer.nginx;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An index of the variables that a server's directives assign and read. Confined to one import. */
final class ServerVariables {
    /** The built-in variables that a rewrite does not change. */
    private static final Pattern UNAFFECTED_BY_REWRITES = Pattern.compile(
            "host|scheme|https|request_method|request_uri|remote_addr|invalid_referer|(http|cookie|ssl|server)_\\w+");

    /** Up to this many conditional assignments of a destination become routes. More become a map. */
    private static final int MAX_BRANCHING_SETS = 2;

    private final NginxTranslation translation;
    private final Map<String, List<NginxDirective>> sets = new HashMap<>();
    private final Map<String, Integer> conditionalSets = new HashMap<>();

    /** The locations that assign each variable. The server stands for directives outside any location. */
    private final Map<String, Set<NginxDirective>> setIn = new HashMap<>();

    /** The locations that read each variable, in the same form. */
    private final Map<String, Set<NginxDirective>> readIn = new HashMap<>();

    /** The variables that the script or the {@code try_files} of each location reads, in the same form. */
    private final Map<NginxDirective, Set<String>> readByScripts = new HashMap<>();

    /** For each variable, those that the {@code if} blocks which set it test. */
    private final Map<String, Set<String>> testedForSets = new HashMap<>();

    /** The fixed targets of the internal redirects of {@code try_files}, {@code index} and {@code error_page}. */
    private final Set<String> internalTargets = new TreeSet<>();

    /** The variables that need a fixed value at import time, such as the address in {@code proxy_pass}. */
    private final Set<String> destinations;

    private final NginxDirective server;
    private final boolean scriptReadsTarget;
    private final boolean redirectsInternally;
    private int internalRewrites;

    ServerVariables(NginxTranslation translation, NginxScope scope) {
        this.translation = translation;
        server = scope.block();
        List<String> fixed = new ArrayList<>();
        collect(server, server, fixed);
        destinations = sources(fixed.stream());
        scriptReadsTarget = scope.own("if").stream().anyMatch(this::readsTarget);
        redirectsInternally = scope.declaring("error_page", "index", "root").isPresent()
                || server.descendants()
                        .anyMatch(directive ->
                                directive.name().matches("try_files|error_page|index|root|alias|internal"));
    }

    private boolean readsTarget(NginxDirective test) {
        List<String> words = IfConditions.words(test);
        return words.size() == 2 || dependsOnTarget(words.stream().flatMap(NginxVariables::names));
    }

    private boolean dependsOnTarget(Stream<String> variables) {
        return sources(variables).stream()
                .anyMatch(name -> (!sets(name) || name.equals("args"))
                        && translation.table(name).isEmpty()
                        && !UNAFFECTED_BY_REWRITES.matcher(name).matches());
    }

    private void collect(NginxDirective block, NginxDirective owner, List<String> fixed) {
        for (NginxDirective directive : block.children()) {
            boolean isSet = directive.name().equals("set");
            List<String> read = directive.args().stream()
                    .skip(isSet ? 1 : 0)
                    .flatMap(NginxVariables::names)
                    .toList();
            read.forEach(
                    name -> readIn.computeIfAbsent(name, _ -> new HashSet<>()).add(owner));
            if (directive.name().matches("if|set|rewrite|try_files")) {
                readByScripts.computeIfAbsent(owner, _ -> new HashSet<>()).addAll(read);
            }
            if (directive.name().equals("if")) {
                directive
                        .children("set")
                        .forEach(set -> testedForSets
                                .computeIfAbsent(target(set), _ -> new HashSet<>())
                                .addAll(read));
            }
            if (isSet) {
                sets.computeIfAbsent(target(directive), _ -> new ArrayList<>()).add(directive);
                setIn.computeIfAbsent(target(directive), _ -> new HashSet<>()).add(owner);
                conditionalSets.merge(target(directive), block.name().equals("if") ? 1 : 0, Integer::sum);
            } else if (!read.isEmpty() && NginxVariables.needsFixedText(directive)) {
                fixed.addAll(read);
            }
            if (directive.name().matches("try_files|error_page")
                    && directive.lastArg().matches("/[^$]*(\\?.*)?")) {
                internalTargets.add(directive.lastArg().replaceFirst("\\?.*", ""));
            } else if (directive.name().equals("index")) {
                directive.args().forEach(index -> internalTargets.add(index.startsWith("/") ? index : "/" + index));
            } else if (directive.name().equals("root")) {
                internalTargets.add("/index.html");
            } else if (directive.name().equals("rewrite")
                    && !directive.lastArg().matches("permanent|redirect|break")) {
                internalRewrites++;
            }
            collect(directive, directive.name().equals("location") ? directive : owner, fixed);
        }
    }

    private static String target(NginxDirective set) {
        return set.arg(0).replace("$", "").toLowerCase(Locale.ROOT);
    }

    /** Returns the variables and their transitive inputs through {@code set} and {@code map}. */
    private Set<String> sources(Stream<String> variables) {
        return sources(variables, /* withConditions= */ false);
    }

    /** @param withConditions whether the variables that an {@code if} tests are inputs of those that it sets */
    private Set<String> sources(Stream<String> variables, boolean withConditions) {
        Queue<String> open = variables.collect(Collectors.toCollection(ArrayDeque::new));
        Set<String> all = new HashSet<>();
        while (!open.isEmpty()) {
            String name = open.remove();
            if (all.add(name)) {
                sets.getOrDefault(name, List.of())
                        .forEach(set -> NginxVariables.names(set.arg(1)).forEach(open::add));
                open.addAll(translation.inputs(name));
                open.addAll(withConditions ? testedForSets.getOrDefault(name, Set.of()) : Set.of());
            }
        }
        return all;
    }

    /** Whether the server has a {@code set} for a variable. */
    boolean sets(String variable) {
        return sets.containsKey(variable);
    }

    boolean isReadInLocations(String variable) {
        return readIn.getOrDefault(variable, Set.of()).stream().anyMatch(block -> !block.equals(server));
    }

    boolean isReadIn(NginxScope location, String variable) {
        return readIn.getOrDefault(variable, Set.of()).contains(location.block());
    }

    /** Returns the number of rewrites after which nginx may search for a location again. */
    int internalRewrites() {
        return internalRewrites;
    }

    /** Whether a variable is a {@code map} whose key derives from {@code $uri}. */
    boolean readsPath(String variable) {
        return translation.table(variable).isPresent()
                && sources(Stream.of(variable)).contains("uri");
    }

    /** Whether a server-level {@code if} tests a file, or a variable that a rewrite can change. */
    boolean scriptReadsTarget() {
        return scriptReadsTarget;
    }

    /** Whether an {@code if} needs its own routes because it assigns a destination, such as an endpoint or a root. */
    boolean selectsDestination(NginxDirective test) {
        return test.children("set").stream()
                .map(ServerVariables::target)
                .anyMatch(name ->
                        destinations.contains(name) && conditionalSets.getOrDefault(name, 0) <= MAX_BRANCHING_SETS);
    }

    /** Whether a plain internal redirect would lose the value of a variable that another location reads. */
    boolean passesOnVariables(SymbolicRequest request) {
        return request.variables.entrySet().stream().anyMatch(variable -> {
            Set<NginxDirective> setters = setIn.getOrDefault(variable.getKey(), Set.of());
            boolean isLost = setters.contains(request.location().block())
                    || translation.lookups.dependsOnTarget(variable.getValue());
            return !setters.isEmpty()
                    && isLost
                    && readIn.getOrDefault(variable.getKey(), Set.of()).stream()
                            .anyMatch(reader -> !reader.equals(server) && !setters.contains(reader));
        });
    }

    /**
     * Returns a variable in a text, or an input of one, that nginx may have set before an internal redirect to a
     * location. Headgate's routes do not have that value.
     */
    Optional<String> lostInRedirect(NginxScope location, String text) {
        if (!redirectsInternally) {
            return Optional.empty();
        }
        return sources(NginxVariables.names(text), /* withConditions= */ true).stream()
                .filter(name -> isSetEarlier(location.block(), name) || isLookedUpEarlier(location.block(), name))
                .sorted()
                .findFirst();
    }

    private boolean isSetEarlier(NginxDirective location, String variable) {
        return !resets(server, variable)
                && !resets(location, variable)
                && setIn.getOrDefault(variable, Set.of()).stream()
                        .anyMatch(block -> block.equals(server)
                                ? isSetByTarget(variable)
                                : !block.equals(location) && mayRedirectToPath(block));
    }

    /** nginx evaluates a map once, so one that a script has read keeps its value for the old path and query. */
    private boolean isLookedUpEarlier(NginxDirective location, String variable) {
        return translation
                        .table(variable)
                        .filter(map -> !translation.isVolatile(map))
                        .isPresent()
                && dependsOnTarget(Stream.of(variable))
                && readByScripts.entrySet().stream()
                        .filter(script -> script.getKey().equals(server)
                                || (!script.getKey().equals(location) && mayRedirectToPath(script.getKey())))
                        .anyMatch(script -> sources(script.getValue().stream()).contains(variable));
    }

    private static boolean resets(NginxDirective block, String variable) {
        return block.children("set").stream().anyMatch(set -> target(set).equals(variable));
    }

    /** Whether the server's script may give a variable a value for one path or query, and not for the next. */
    private boolean isSetByTarget(String variable) {
        return server.children("if").stream()
                .filter(test -> resets(test, variable))
                .anyMatch(this::readsTarget);
    }

    private static boolean mayRedirectToPath(NginxDirective location) {
        List<NginxDirective> tryFiles = location.children("try_files");
        return tryFiles.isEmpty()
                ? location.children().stream().noneMatch(child -> child.name().endsWith("_pass"))
                : !tryFiles.getLast().lastArg().startsWith("@");
    }

    /**
     * Whether the server assigns a variable that has no value at a location, so that it is empty there. Reports a
     * difference if only other locations assign it.
     */
    boolean isUnsetAt(NginxScope location, String variable) {
        Set<NginxDirective> setters = setIn.getOrDefault(variable, Set.of());
        if (!setters.contains(location.block()) && !setters.contains(server)) {
            sets.getOrDefault(variable, List.of())
                    .forEach(set ->
                            set.entry().differs("The variable does not keep its value after an internal redirect."));
        }
        return !setters.isEmpty();
    }

    /**
     * Reports a server-level {@code if} that tests a map of {@code $uri} with an entry for the target of an internal
     * redirect. nginx caches the map's value for the original path, whereas Headgate evaluates the map again.
     */
    void reportRepeatedLookup(SymbolicRequest request, NginxDirective test) {
        List<String> names =
                NginxVariables.names(IfConditions.words(test).getFirst()).toList();
        if (request.isLocated || names.size() != 1 || !readsPath(names.getFirst())) {
            return;
        }
        ValueTemplate value = request.variables.getOrDefault(names.getFirst(), ValueTemplate.EMPTY);
        internalTargets.stream()
                .filter(path ->
                        !translation.lookups.forPath(value, path).equals(translation.lookups.forPath(value, "/\0")))
                .forEach(path -> test.entry()
                        .differs("Headgate also applies it after an internal redirect to " + path
                                + ". Make the map look up $request_uri if it should not."));
    }
}
