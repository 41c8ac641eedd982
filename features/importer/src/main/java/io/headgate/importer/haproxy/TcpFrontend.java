package io.headgate.importer.haproxy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.source.Ledger;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Translates a frontend in TCP mode. A {@code tcp} listener chooses a pool by the TLS server name alone, so the rules
 * are run once for each name that they mention, and once for all other connections.
 */
record TcpFrontend(HaproxyFile file, RuleActions actions, RequestBranch start) {

    /**
     * Completes the listener. If it cannot be a {@code tcp} listener, it stays an HTTP listener, and the result is a
     * route that closes its connections.
     */
    List<PlannedRoute> addTo(OutputMap listener) {
        Ledger.Entry header = start.frontend().header().entry();
        Optional<String> confinement = start.bind().confinement();
        if (confinement.isPresent()) {
            return closed(start.bind().line().entry()::denied, confinement.get());
        }
        BindCertificates certificates = start.certificates();
        Optional<String> obstacle = certificates
                .obstacle()
                .or(() -> Optional.of("A tcp listener verifies all clients alike.")
                        .filter(_ -> !certificates.exceptions().isEmpty()));
        if (obstacle.isPresent()) {
            return closed(start.bind().line().entry()::denied, obstacle.get());
        }
        ServerNameRules rules = ServerNameRules.of(file, actions, start, backends());
        Set<String> names = rules.names();
        if (!names.stream().allMatch(name -> TextRule.HOST.accepts(name.replaceFirst("^\\*\\.", "")))) {
            return closed(header::denied, "A tcp listener matches only whole server names and their subdomains.");
        }
        Optional<TcpAccess.Outcome> otherwise = plan(new FetchedSample.Absent(), rules.forName(""));
        Optional<String> defaultPool = otherwise.flatMap(TcpAccess.Outcome::pool);
        Set<OutputMap> accesses = new HashSet<>();
        defaultPool.ifPresent(_ -> accesses.add(otherwise.orElseThrow().access()));
        var byName = new OutputMap();
        boolean isExpressible = otherwise.isPresent();
        for (String name : names) {
            // A wildcard stands for a subdomain that no other pattern names.
            Optional<TcpAccess.Outcome> outcome = plan(FetchedSample.constant(name), rules.forName(name));
            Optional<String> pool = outcome.flatMap(TcpAccess.Outcome::pool);
            if (pool.isPresent()) {
                byName.put(name, pool.get());
                accesses.add(outcome.get().access());
            }
            isExpressible &= outcome.isPresent()
                    && (pool.isPresent()
                            || (defaultPool.isEmpty() && names.stream().noneMatch(other -> covers(other, name))));
        }
        if (!isExpressible || accesses.size() > 1) {
            return closed(
                    header::denied,
                    "A tcp listener selects a pool only by server name, and has one list of clients for all names.");
        }
        if (defaultPool.isEmpty() && byName.isEmpty()) {
            return closed(header::differs, "No connection reaches a server.");
        }
        listener.put("protocol", "tcp");
        if (start.bind().isTls()) {
            new BindTls(file, start.bind()).addTo(listener, certificates, /* isTcp= */ true);
        }
        accesses.forEach(listener.map("access")::putAll);
        defaultPool.ifPresent(pool -> listener.put("pool", pool));
        listener.map("sni").putAll(byName);
        idleTimeout(listener);
        return List.of();
    }

    private static boolean covers(String wildcard, String name) {
        return wildcard.startsWith("*") && !wildcard.equals(name) && name.endsWith(wildcard.substring(1));
    }

    private Optional<TcpAccess.Outcome> plan(FetchedSample serverName, List<ProxyRule> rules) {
        RequestBranch branch = start.copy();
        branch.continueWith(rules);
        branch.setVariable(RequestBranch.SERVER_NAME, serverName);
        return TcpAccess.of(RoutePlanner.plan(file, actions, branch));
    }

    private static List<PlannedRoute> closed(Consumer<String> verdict, String reason) {
        String message = reason + " The listener closes all connections.";
        verdict.accept(message);
        return List.of(new PlannedRoute(
                "closed",
                List.of(),
                OutputMap.of("drop", true).put("access-log", "off").comment(message),
                List.of()));
    }

    private List<HaproxySection> backends() {
        return ProxyRule.ofFrontend(file, start.frontend()).stream()
                .filter(rule -> rule.action().is("use_backend"))
                .flatMap(rule -> file.backend(rule.action().word(1)).stream())
                .distinct()
                .toList();
    }

    /** The listener has one timeout for all backends, so it takes the longest. */
    private void idleTimeout(OutputMap listener) {
        Duration none = Duration.ofDays(365);
        FrontendTranslator.putTimeout(
                listener,
                "idle",
                backends().stream()
                        .map(backend -> BackendForwarding.tunnelTimeout(start.frontend(), backend)
                                .orElse(none))
                        .max(Comparator.naturalOrder()));
    }
}
