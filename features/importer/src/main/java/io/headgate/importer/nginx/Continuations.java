package io.headgate.importer.nginx;

import io.headgate.importer.match.BranchExplorer;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The places in the scripts of a server at which requests continue after an internal redirect. Routes can test only the
 * current path, and a plain internal redirect would start the server's script again. So the redirect carries a mark,
 * and the routes for that mark translate what remains. Confined to the translation of one server.
 */
final class Continuations {
    /** Each one adds routes, and a script that appends to a variable in a loop would need ever more. */
    private static final int MAX_MARKS = 64;

    /** A few copies of a route are easier to follow than a mark, and save an internal redirect. */
    private static final int MAX_COPIES = 3;

    /** @param step the index of the next directive in the scope's block */
    record Continuation(
            String mark, NginxScope scope, int step, SymbolicRequest from, Map<String, ValueTemplate> variables) {
        /** Returns the request as it arrives at the routes of the mark. */
        SymbolicRequest request(BranchExplorer run) {
            var request = new SymbolicRequest(from.server, run, scope);
            request.variables.putAll(variables);
            request.denial = from.denial;
            request.isLocated = !scope.block().name().equals("server");
            return request;
        }
    }

    private record Key(
            NginxDirective block,
            int step,
            Map<String, ValueTemplate> variables,
            SymbolicRequest.@Nullable Denial denial) {}

    private final Map<Key, String> marks = new HashMap<>();
    private final Queue<Continuation> untranslated = new ArrayDeque<>();

    /** Returns the mark with which a request continues at a step. After a server's last step come its locations. */
    String mark(SymbolicRequest request, NginxDirective cause, NginxScope scope, int step) {
        var key = new Key(scope.block(), step, lasting(request, cause, scope, step), request.denial);
        if (!marks.containsKey(key) && marks.size() == MAX_MARKS) {
            throw new UntranslatableException(cause, "Too many rewrites test the results of others. Add last to them.");
        }
        return marks.computeIfAbsent(key, _ -> {
            boolean isAtEnd = step == scope.block().children().size();
            String mark = request.server.routes.mark(isAtEnd ? "locations" : "rewritten");
            untranslated.add(new Continuation(mark, scope, step, request.copy(request.branches), key.variables()));
            return mark;
        });
    }

    /**
     * Whether a rewritten request should reach its location by a mark, although the location is known. Otherwise each
     * rewrite gets a copy of the location's route.
     */
    static boolean isShorterThanCopy(SymbolicRequest request, NginxScope location) {
        ServerVariables variables = request.server.variables;
        return variables.internalRewrites() > MAX_COPIES
                && LocationTranslator.pass(location).isPresent()
                && !request.uri.equals(SymbolicRequest.PATH)
                && !request.uriHasQuery
                && !variables.passesOnVariables(request)
                && request.variables.keySet().stream().noneMatch(name -> isNeededCapture(request, location, name));
    }

    /** Whether a variable is a capture that a location might read. A mark does not keep those. */
    private static boolean isNeededCapture(SymbolicRequest request, NginxScope location, String name) {
        ServerTranslator server = request.server;
        return name.matches("[1-9]")
                ? server.variables.isReadIn(location, name)
                : !server.variables.sets(name)
                        && !server.hostCaptures.containsKey(name)
                        && server.translation.table(name).isEmpty();
    }

    /** Removes a continuation that has no routes yet. Translating it may add others. */
    Optional<Continuation> next() {
        return Optional.ofNullable(untranslated.poll());
    }

    /**
     * Returns the variables that the remaining steps may read. Those that derive from the old path or query are taken
     * from the target that the client sent. Requests that differ only in other variables share a mark.
     */
    private static Map<String, ValueTemplate> lasting(
            SymbolicRequest request, NginxDirective cause, NginxScope scope, int step) {
        ServerTranslator server = request.server;
        Lookups lookups = server.translation.lookups;
        Map<String, ValueTemplate> lasting = new HashMap<>(server.hostCaptures);
        lasting.keySet().removeIf(LookupTable::isGroup);
        boolean isInServerScript = scope.block().name().equals("server")
                && step < scope.block().children().size();
        new TreeMap<>(request.variables).forEach((name, value) -> {
            boolean changes = lookups.dependsOnTarget(value);
            if (LookupTable.isGroup(name)) {
                if (step < scope.block().children().size()) {
                    lasting.put(name, PathCaptures.unknown("a capture from before a rewrite"));
                }
            } else if (server.variables.sets(name)
                    ? server.translation.isRead("$" + name)
                            && (isInServerScript || server.translation.isReadAfterServerScript(name))
                    : changes
                            && server.variables.isReadInLocations(name)
                            && server.translation.table(name).isPresent()) {
                lasting.put(name, changes ? lookups.fromSentTarget(cause, value) : value);
            }
        });
        return lasting;
    }
}
