package io.headgate.steering.node;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.base.ErrorText;
import io.headgate.configuration.model.AdminRole;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.steering.status.SteeringRoutes;
import io.headgate.steering.status.SteeringRoutes.MapActionResult;
import io.headgate.steering.status.SteeringRoutes.MapEntryPage;
import io.headgate.steering.status.SteeringRoutes.MapVersionList;
import io.headgate.steering.status.SteeringRoutes.MeasuredMapList;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The admin routes of measured maps, in a fleet and on a standalone node. Thread-safe. */
final class SteeringApi {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 10_000;

    private static final Parameter NAME = Parameter.required("name", Form.TEXT, "Name of the measured map.");

    private final Supplier<@Nullable SteeringRuntime> runtime;

    /** @param runtime supplies null while the node has no measured map */
    SteeringApi(Supplier<@Nullable SteeringRuntime> runtime) {
        this.runtime = runtime;
    }

    List<AdminRoute> routes() {
        return List.of(
                AdminRoute.get(
                        SteeringRoutes.MAPS,
                        AdminRole.READ,
                        "Show the measured DNS maps, with the load and capacity of their sites",
                        MeasuredMapList.class,
                        this::maps,
                        Parameter.optional("name", Form.TEXT, "Name of the measured map (default: all).")),
                AdminRoute.get(
                        SteeringRoutes.HISTORY,
                        AdminRole.READ,
                        "List the retained versions of a measured map",
                        MapVersionList.class,
                        request -> respond(
                                request,
                                (running, map) -> new MapVersionList(
                                        running.history(map.scope().name()))),
                        NAME),
                AdminRoute.get(
                        SteeringRoutes.ENTRIES,
                        AdminRole.READ,
                        "List the networks and regions of a measured map, the greatest demand first",
                        MapEntryPage.class,
                        request -> respond(request, (_, map) -> entries(map, request)),
                        NAME,
                        Parameter.optional("network", Form.TEXT, "Only networks that overlap this address or prefix."),
                        Parameter.optional("site", Form.TEXT, "Only entries that send clients to this site."),
                        Parameter.optional("reason", Form.TEXT, "Only entries with this reason, such as full."),
                        Parameter.optional("moved", Form.FLAG, "Only entries that differ from the fallback map."),
                        Parameter.optional("offset", Form.NUMBER, "Entries to skip (default: 0)."),
                        Parameter.optional("limit", Form.NUMBER, "Entries to return, at most 10000 (default: 100).")),
                AdminRoute.post(
                        SteeringRoutes.FREEZE,
                        AdminRole.OPERATE,
                        "Keep a measured map at its current version",
                        MapActionResult.class,
                        request -> change(request, actions -> actions.setFrozen(true)),
                        NAME),
                AdminRoute.post(
                        SteeringRoutes.UNFREEZE,
                        AdminRole.OPERATE,
                        "Let a frozen map follow its measurements again",
                        MapActionResult.class,
                        request -> change(request, actions -> actions.setFrozen(false)),
                        NAME),
                AdminRoute.post(
                        SteeringRoutes.ROLLBACK,
                        AdminRole.OPERATE,
                        "Publish an earlier version of a measured map again, and freeze it",
                        MapActionResult.class,
                        request -> change(request, actions -> actions.rollBack(request.number("version"))),
                        NAME,
                        Parameter.optional(
                                "version",
                                Form.NUMBER,
                                "The version; 0 for the fallback map (default: the previous).")));
    }

    private Answer maps(Request request) throws InterruptedException {
        if (!request.parameter("name").isEmpty()) {
            return respond(request, (running, map) -> new MeasuredMapList(List.of(running.row(map))));
        }
        SteeringRuntime running = runtime.get();
        return Answer.json(200, new MeasuredMapList(running == null ? List.of() : running.rows()));
    }

    private Answer change(Request request, Function<MapActions, MapActionResult> action) throws InterruptedException {
        return respond(request, (running, map) -> {
            if (!running.isRunning()) {
                throw new Refused(503, "this process cannot change maps during a handover or a rehearsal", List.of());
            }
            return running.change(map, request.by(), action);
        });
    }

    @FunctionalInterface
    private interface MapWork {
        Record run(SteeringRuntime running, ServedMap map) throws IOException, InterruptedException;
    }

    private Answer respond(Request request, MapWork work) throws InterruptedException {
        String name = request.parameter("name");
        SteeringRuntime running = runtime.get();
        ServedMap map = running == null ? null : running.served().get(name);
        if (running == null || map == null) {
            throw new Refused(
                    404,
                    "no measured map is named " + name,
                    running == null
                            ? List.of("a map with the key measured in dns.maps")
                            : List.copyOf(running.served().all().keySet()));
        }
        try {
            return Answer.json(200, work.run(running, map));
        } catch (Unavailable | AbortedException | RefusedException | IOException failed) {
            throw new Refused(503, ErrorText.of(failed), List.of());
        }
    }

    private static MapEntryPage entries(ServedMap map, Request request) {
        long offset = Objects.requireNonNullElse(request.number("offset"), 0L);
        long limit = Objects.requireNonNullElse(request.number("limit"), (long) DEFAULT_LIMIT);
        if (limit > MAX_LIMIT) {
            throw new Refused(400, "limit: " + limit, List.of("0.." + MAX_LIMIT));
        }
        String site = oneOf(request, "site", map.scope().hosts().sites());
        String reason = oneOf(request, "reason", MapEntryListing.REASONS);
        IpPrefix network = network(request.parameter("network"));
        boolean onlyMoved = request.flag("moved");
        List<MapEntryListing.Listed> found = MapEntryListing.of(map.scope(), map.shownMap())
                .filter(each -> network == null || overlaps(network, each.network()))
                .filter(each -> reason.isEmpty() || each.reason().equals(reason))
                .filter(each -> site.isEmpty() || each.percents().containsKey(site))
                .filter(each -> !onlyMoved || each.isMoved())
                .sorted(Comparator.comparingDouble(MapEntryListing.Listed::demand)
                        .reversed())
                .toList();
        long version = map.shownVersion().number();
        return new MapEntryPage(
                map.scope().name(),
                version,
                map.scope().config().isShadow(),
                found.size(),
                offset,
                found.stream()
                        .skip(offset)
                        .limit(limit)
                        .map(each -> each.row(version))
                        .toList());
    }

    private static String oneOf(Request request, String parameter, List<String> accepted) {
        String value = request.parameter(parameter);
        if (!value.isEmpty() && !accepted.contains(value)) {
            throw new Refused(400, parameter + ": " + value, accepted);
        }
        return value;
    }

    private static @Nullable IpPrefix network(String text) {
        try {
            if (text.isEmpty() || text.contains("/")) {
                return text.isEmpty() ? null : IpPrefix.parse(text);
            }
            IpAddress address = IpAddress.parse(text);
            return IpPrefix.around(address, address instanceof IpAddress.V4 ? 32 : 128);
        } catch (IllegalArgumentException _) {
            throw new Refused(400, "network: " + text, List.of("an IP address, or a prefix such as 192.0.2.0/24"));
        }
    }

    private static boolean overlaps(IpPrefix one, @Nullable IpPrefix other) {
        if (other == null || one.address().type() != other.address().type()) {
            return false;
        }
        int length = Math.min(one.length(), other.length());
        return IpPrefix.around(one.address(), length).equals(IpPrefix.around(other.address(), length));
    }
}
