package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.OutsideLinks;
import io.headgate.importer.source.UnsetVariables;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The directive order, named routes and pools that a Caddyfile's sites share. Confined to one import. */
public final class SiteContext {
    private final Path file;
    private final DirectiveOrder order;
    private final OutputConfig output;
    private final UnsetVariables unset;
    private final Map<Ledger.Entry, String> weakened;
    private final Map<String, List<SiteHandler>> namedRoutes = new HashMap<>();
    private final Map<OutputMap, String> pools = new HashMap<>();

    private final Map<List<Object>, String> limits = new HashMap<>();
    private final Map<String, Optional<String>> outsideLinks = new HashMap<>();
    private final List<CaddyDirective> globalLogs;

    /**
     * @param globalLogs the global options {@code log}, which need not have been read yet
     * @param weakened the directives that need an unset variable to restrict requests, with its name
     */
    public SiteContext(
            Path file,
            DirectiveOrder order,
            List<CaddyDirective> globalLogs,
            UnsetVariables unset,
            Map<Ledger.Entry, String> weakened,
            OutputConfig output) {
        this.weakened = weakened;
        this.unset = unset;
        this.globalLogs = globalLogs;
        this.file = file.toAbsolutePath().normalize();
        this.order = order;
        this.output = output;
    }

    /** Defines the route {@code &(NAME)}. */
    public void addNamedRoute(CaddyDirective block) {
        block.entry().translated();
        namedRoutes.put(block.name(), SiteHandler.of(block, Map.of(), order));
    }

    List<SiteHandler> namedRoute(CaddyDirective invoke) {
        List<SiteHandler> route = namedRoutes.get("&(" + invoke.arg(0) + ")");
        if (route == null) {
            throw invoke.invalid("the named route " + invoke.arg(0) + " is not defined");
        }
        return route;
    }

    /** Returns an unset variable without which a handler would restrict or hide less. */
    Optional<String> missingVariable(CaddyDirective handler) {
        return Optional.ofNullable(weakened.get(handler.entry()));
    }

    Path file() {
        return file;
    }

    /** Returns the absolute form of a directive's root. Caddy's working directory is taken to be the Caddyfile's. */
    String absoluteRoot(String root, CaddyDirective directive) {
        if (root.startsWith("/")) {
            return root;
        }
        String absolute = file.resolveSibling(root).normalize().toString();
        directive
                .entry()
                .differs("Its root is relative to Caddy's working directory. Check that " + absolute + " is right.");
        return absolute;
    }

    /** Returns an address as the stem of a generated name, which cannot come from the environment. */
    public String named(String address) {
        return unset.named(address);
    }

    DirectiveOrder order() {
        return order;
    }

    OutputConfig output() {
        return output;
    }

    /** Returns the file for the accounts of a {@code basic_auth}, whose hashes must not appear in the output. */
    String usersFile(CaddyDirective basicAuth) {
        List<List<String>> accounts =
                basicAuth.children().stream().map(CaddyDirective::words).toList();
        return output.usersFile(file.resolveSibling(""), "users", accounts);
    }

    /** Returns the name of the pool with these settings, which is added if it is new. */
    String pool(String preferredName, OutputMap pool) {
        return pools.computeIfAbsent(pool, _ -> output.addPool(named(preferredName), pool));
    }

    boolean hasHealthChecks(String pool) {
        return output.document().map("pools").get(pool) instanceof OutputMap settings && settings.has("health");
    }

    /** Returns the name of a limit, which is added if it is new. */
    String limit(String zone, OutputMap limit) {
        return limits.computeIfAbsent(List.of(zone, limit), _ -> output.addLimit(zone, limit));
    }

    /** Returns the report's message for a root with links that lead out of it. */
    Optional<String> outsideLinks(String root) {
        return outsideLinks.computeIfAbsent(
                root, _ -> root.matches("/+|.*\\x00.*") ? Optional.empty() : OutsideLinks.describe(Path.of(root)));
    }

    List<CaddyDirective> globalLogs() {
        return globalLogs;
    }
}
