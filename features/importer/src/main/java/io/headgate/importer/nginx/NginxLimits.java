package io.headgate.importer.nginx;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates {@code limit_req} and {@code limit_conn} into limits. Confined to one import. */
final class NginxLimits {
    private static final Pattern RATE = Pattern.compile("([1-9][0-9]{0,8})r/([sm])");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)}?");
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private static final String SERVER_NAME = "$server_name";

    /**
     * The counters of a zone that a location uses.
     *
     * @param server the value of {@code $server_name} if the zone's key has it, and otherwise empty
     */
    private record Counters(NginxDirective zone, String server) {}

    private final OutputConfig output;
    private final NginxScope top;
    private final Map<Counters, Map<OutputMap, String>> names = new HashMap<>();

    NginxLimits(OutputConfig output, NginxScope top) {
        this.output = output;
        this.top = top;
    }

    /** Returns Headgate's name for the key that a variable of nginx stands for. */
    static Optional<String> key(String variable) {
        if (variable.matches("\\$(binary_)?remote_addr")) {
            return Optional.of("client");
        } else if (variable.matches("\\$(server_name|host|http_host)")) {
            return Optional.of("host");
        } else if (variable.matches("\\$http_\\w+")) {
            return Optional.of("header:" + variable.substring("$http_".length()).replace('_', '-'));
        }
        return variable.matches("\\$cookie_\\w+")
                ? Optional.of("cookie:" + variable.substring("$cookie_".length()))
                : Optional.empty();
    }

    void addTo(OutputMap route, SymbolicRequest request) {
        NginxScope scope = request.scope;
        if (route.get("files") instanceof OutputMap files && files.has("found")) {
            // The route that forwards the request has the limits.
            return;
        }
        for (NginxDirective use : Stream.concat(scope.all("limit_req").stream(), scope.all("limit_conn").stream())
                .toList()) {
            ResponseFilters.attempt(() -> {
                if (mayRedirect(route) && isLeftToEndpointRoute(use, request)) {
                    return;
                }
                boolean isRate = use.name().equals("limit_req");
                String name =
                        isRate ? use.option("zone").orElseThrow(() -> use.invalid("zone= is missing")) : use.arg(0);
                NginxDirective zone = top.own(use.name() + "_zone").stream()
                        .filter(each -> each.option("zone")
                                .filter(text -> text.startsWith(name + ":"))
                                .isPresent())
                        .findFirst()
                        .orElseThrow(
                                () -> new UntranslatableException(use, "Import the file that defines the zone too."));
                OutputMap limit = isRate ? rate(use, zone) : concurrency(use);
                if (variables(zone).stream().allMatch(variable -> isKeyPart(variable, request))) {
                    addKey(limit, zone, keyParts(use, zone, request));
                } else if (!addMapKey(limit, name, use, zone, request)) {
                    use.use();
                    return;
                }
                addRejection(limit, use, route, request);
                use.use();
                Map<OutputMap, String> limits = names.computeIfAbsent(counters(zone, request), _ -> new HashMap<>());
                if (!limits.isEmpty() && !limits.containsKey(limit)) {
                    use.entry().differs("Locations that use the zone with other parameters count separately.");
                }
                route.add(
                        "limits",
                        limits.computeIfAbsent(
                                limit,
                                _ -> output.addLimit(
                                        name, limit.source(zone.use().entry()))));
            });
        }
    }

    /** {@code $server_name} is the server's first name, whichever host the client requests. */
    private static Counters counters(NginxDirective zone, SymbolicRequest request) {
        List<NginxDirective> serverNames = request.server.scope.own("server_name");
        return new Counters(
                zone,
                variables(zone).contains(SERVER_NAME) && !serverNames.isEmpty()
                        ? serverNames.getFirst().arg(0)
                        : "");
    }

    private static List<String> variables(NginxDirective zone) {
        return VARIABLE.matcher(zone.arg(0))
                .results()
                .map(found -> "$" + found.group(1))
                .toList();
    }

    private static boolean mayRedirect(OutputMap route) {
        if (route.has("internal-redirect")) {
            return true;
        }
        return route.get("files") instanceof OutputMap files
                && (files.has("index-redirect")
                        || files.has("no-index")
                        || (files.has("fallback") && !(files.get("fallback") instanceof Long)));
    }

    /**
     * nginx counts a request once, and Headgate on each route that names the limit. If the locations that forward
     * inherit the limit too, only they get it, so that a request for a script does not count twice.
     */
    private static boolean isLeftToEndpointRoute(NginxDirective use, SymbolicRequest request) {
        boolean isLeft = !request.location().block().children().contains(use) && request.server.hasEndpoints();
        use.entry()
                .differs((isLeft
                                ? "Files in a location that may redirect internally are not limited."
                                : "A request counts again after an internal redirect.")
                        + " A limit in the host's limits counts every request once.");
        return isLeft;
    }

    private static OutputMap rate(NginxDirective use, NginxDirective zone) {
        Matcher rate = RATE.matcher(zone.option("rate").orElse("1r/s"));
        if (!rate.matches()) {
            throw zone.invalid("the rate is malformed (expected: a rate such as 10r/s)");
        }
        int burst = NginxValues.number(use, use.option("burst").orElse("0"));
        int undelayed = use.args().contains("nodelay")
                ? burst
                : Math.min(burst, NginxValues.number(use, use.option("delay").orElse("0")));
        OutputMap limit =
                OutputMap.of("rate", rate.group(1) + "/" + rate.group(2)).put("burst", undelayed + 1);
        if (burst > undelayed) {
            Duration wait = (rate.group(2).equals("s") ? Duration.ofSeconds(1) : Duration.ofMinutes(1))
                    .multipliedBy(burst - undelayed)
                    .dividedBy(Long.parseLong(rate.group(1)));
            if (wait.compareTo(MAX_WAIT) > 0) {
                use.entry().differs("Headgate rejects requests that would wait for more than a minute.");
            }
            limit.put("max-wait", Duration.ofMillis(Math.clamp(wait.toMillis(), 1, MAX_WAIT.toMillis())));
        }
        return limit;
    }

    private static OutputMap concurrency(NginxDirective use) {
        return OutputMap.of("concurrency", NginxValues.number(use, use.arg(1)));
    }

    private static boolean isKeyPart(String variable, SymbolicRequest request) {
        if (variable.endsWith("remote_addr") && request.server.translation.realIp.isLookedUp(request.scope)) {
            return false;
        }
        return variable.matches("\\$arg_\\w{1,128}")
                || key(variable).isPresent()
                || (variable.equals("$remote_user") && request.identity.containsKey(PathCaptures.unknown(variable)));
    }

    /** Makes a map supply the whole key. Returns false if the key is empty, and so exempt, for all these requests. */
    private static boolean addMapKey(
            OutputMap limit, String name, NginxDirective use, NginxDirective zone, SymbolicRequest request) {
        Lookups lookups = request.server.translation.lookups;
        ValueTemplate key = request.expand(zone, zone.arg(0));
        if (key.isLiteral()) {
            addKey(limit, zone, List.of());
            return !key.text().isEmpty();
        }
        String map = TextConditions.variable(lookups.declared(use, lookups.whole(zone, name, key), request.identity));
        limit.put("key", "map:" + map.substring("map.".length())).put("missing", "skip");
        return true;
    }

    /** Returns a part for each variable in a zone's key that a request can change. Other text only separates them. */
    private static List<String> keyParts(NginxDirective use, NginxDirective zone, SymbolicRequest request) {
        List<String> parts = new ArrayList<>();
        for (String variable : variables(zone)) {
            if (variable.equals("$remote_user") && request.identity.containsKey(PathCaptures.unknown(variable))) {
                use.entry().differs("Headgate counts only requests whose password is correct.");
                parts.add("user");
            } else if (variable.startsWith("$arg_")) {
                use.entry().differs("Headgate decodes the parameter, and counts each value if it is repeated.");
                parts.add("query:" + variable.substring("$arg_".length()));
            } else if (!variable.equals(SERVER_NAME)) {
                parts.add(key(variable).orElseThrow());
            }
        }
        return parts.stream().distinct().toList();
    }

    /** nginx does not limit a request whose key is empty. A concurrency limit without a key is shared by all. */
    private static void addKey(OutputMap limit, NginxDirective zone, List<String> parts) {
        if (parts.size() > 1) {
            limit.put("key", parts);
        } else if (parts.size() == 1) {
            limit.put("key", parts.getFirst());
            if (!parts.getFirst().matches("client|host")
                    && VARIABLE.matcher(zone.arg(0)).matches()) {
                limit.put("missing", "skip");
            }
        } else if (limit.has("rate")) {
            limit.put("key", "all");
        }
    }

    /** Returns the status with which all limits of a route reject, if an error page can send it in place of 429. */
    static Optional<Integer> rejectionStatus(OutputMap route, SymbolicRequest request) {
        NginxScope scope = request.scope;
        List<String> statuses = Stream.of("limit_req", "limit_conn")
                .filter(kind -> !scope.all(kind).isEmpty() && !scope.isOn(kind + "_dry_run"))
                .map(kind -> scope.value(kind + "_status", "503"))
                .distinct()
                .toList();
        boolean takesPages = !request.isErrorPage
                && !route.has("respond")
                && request.location().own("grpc_pass").isEmpty();
        return takesPages && statuses.size() == 1 && statuses.getFirst().matches("(?!429|444|49[4-9])[45][0-9]{2}")
                ? Optional.of(Integer.parseInt(statuses.getFirst()))
                : Optional.empty();
    }

    private static void addRejection(OutputMap limit, NginxDirective use, OutputMap route, SymbolicRequest request) {
        NginxScope scope = request.scope;
        if (scope.isOn(use.name() + "_dry_run")) {
            limit.put("shadow", true);
        }
        String wanted = scope.value(use.name() + "_status", "503");
        String status = limit.has("key") ? "429" : "503";
        boolean isReplaced = limit.has("key") && rejectionStatus(route, request).isPresent();
        if (!wanted.equals(status) && !isReplaced) {
            use.entry().differs("Headgate rejects requests with " + status + ", not " + wanted + ".");
        }
    }
}
