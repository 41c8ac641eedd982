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
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Where the directives of one server set and read variables, whatever the request. Confined to one import. */
final class ServerVariables {
    /** The variables that have the same value after a rewrite. */
    private static final Pattern UNAFFECTED_BY_REWRITES = Pattern.compile(
            "host|scheme|https|request_method|request_uri|remote_addr|invalid_referer|(http|cookie|ssl|server)_\\w+");

    /** A few conditions that select a destination are easier to read as routes than as a map. */
    private static final int MAX_BRANCHING_SETS = 2;

    private final NginxTranslation translation;
    private final Map<String, List<NginxDirective>> sets = new HashMap<>();
    private final Map<String, Integer> conditionalSets = new HashMap<>();

    /** For each variable, the blocks in which it is set: a location, or the server outside of one. */
    private final Map<String, Set<NginxDirective>> setIn = new HashMap<>();

    /** For each variable, the locations that read it. */
    private final Map<String, Set<NginxDirective>> readIn = new HashMap<>();

    /** The paths to which files and error pages redirect internally. */
    private final Set<String> internalTargets = new TreeSet<>();

    private final Set<String> destinations;
    private final NginxDirective server;
    private final boolean scriptReadsTarget;

    ServerVariables(NginxTranslation translation, NginxScope scope) {
        this.translation = translation;
        server = scope.block();
        List<String> fixed = new ArrayList<>();
        collect(server, server, fixed);
        destinations = sources(fixed.stream());
        scriptReadsTarget = scope.own("if").stream()
                        .anyMatch(test -> IfConditions.words(test).size() == 2)
                || sources(scope.own("if").stream()
                                .flatMap(test -> IfConditions.words(test).stream())
                                .flatMap(NginxVariables::names))
                        .stream()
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
            }
            collect(directive, directive.name().equals("location") ? directive : owner, fixed);
        }
    }

    private static String target(NginxDirective set) {
        return set.arg(0).replace("$", "").toLowerCase(Locale.ROOT);
    }

    /** Returns variables together with all those from which {@code set} and maps derive them. */
    private Set<String> sources(Stream<String> variables) {
        Queue<String> open = variables.collect(Collectors.toCollection(ArrayDeque::new));
        Set<String> all = new HashSet<>();
        while (!open.isEmpty()) {
            String name = open.remove();
            if (all.add(name)) {
                sets.getOrDefault(name, List.of())
                        .forEach(set -> NginxVariables.names(set.arg(1)).forEach(open::add));
                open.addAll(translation.inputs(name));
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

    /** Whether a variable is a map of the path. */
    boolean readsPath(String variable) {
        return translation.table(variable).isPresent()
                && sources(Stream.of(variable)).contains("uri");
    }

    /** Whether the conditions of the server's own script may have another result after a rewrite. */
    boolean scriptReadsTarget() {
        return scriptReadsTarget;
    }

    /** Whether an {@code if} is one of a few that set a variable for an endpoint, a directory or the like. */
    boolean selectsDestination(NginxDirective test) {
        return test.children("set").stream()
                .map(ServerVariables::target)
                .anyMatch(name ->
                        destinations.contains(name) && conditionalSets.getOrDefault(name, 0) <= MAX_BRANCHING_SETS);
    }

    /** Whether a request has a variable that a location reads without setting it, and that a rewrite would change. */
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

    /** Whether a variable is empty because the {@code set} directives for it have not run. */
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
     * Reports an {@code if} of the server that tests a map of the path, if the map has a row for the target of an
     * internal redirect. nginx keeps the value for the first path, and Headgate looks the new one up.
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
