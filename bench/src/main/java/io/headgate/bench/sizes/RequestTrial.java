package io.headgate.bench.sizes;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.BlockingHttpConnection;
import io.headgate.bench.sizes.SizeMetric.Work;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures a thousand sequential requests against a configuration of a given size. */
record RequestTrial(SizeScenario row, List<Integer> sizes, Growing growing) implements SizeTrial {
    private static final int REQUESTS = 1_000;
    private static final int WARM_UP_REQUESTS = 30_000;
    private static final int WITHOUT_COUNT = 1;

    /** What there is more and more of. */
    enum Growing {
        ROUTES,
        ENDPOINTS,
        CONNECTIONS,
        LISTENERS,
        OCTETS,
        /** As {@link #OCTETS}, and each request is logged. */
        LOGGED_OCTETS
    }

    static List<SizeTrial> all() {
        return List.of(
                new RequestTrial(
                        SizeScenario.of(
                                "request-routes",
                                "routes of a host, 1,000 requests for the last",
                                Work.CONSTANT,
                                Work.LINEAR),
                        List.of(1, 100, 1_000, 10_000),
                        Growing.ROUTES),
                new RequestTrial(
                        SizeScenario.of(
                                "request-endpoints", "endpoints of a pool, 1,000 requests", Work.CONSTANT, Work.LINEAR),
                        List.of(1, 10, 1_000, 10_000),
                        Growing.ENDPOINTS),
                new RequestTrial(
                        SizeScenario.of(
                                "request-connections",
                                "connections used in turn, 1,000 requests",
                                Work.CONSTANT,
                                Work.LINEAR),
                        List.of(1, 100, 3_000, 9_000),
                        Growing.CONNECTIONS),
                new RequestTrial(
                        SizeScenario.of(
                                "request-listeners",
                                "listeners used in turn, 1,000 requests",
                                Work.CONSTANT,
                                Work.LINEAR),
                        List.of(1, 4, 40, 400),
                        Growing.LISTENERS),
                new RequestTrial(
                        SizeScenario.linear("request-octets", "bytes in a request head, 1,000 requests"),
                        List.of(1, 200, 2_000, 8_000),
                        Growing.OCTETS),
                new RequestTrial(
                        SizeScenario.linear("request-logged", "the same with an access log"),
                        List.of(1, 200, 2_000, 8_000),
                        Growing.LOGGED_OCTETS));
    }

    @Override
    public List<SizeScenario> rows() {
        return List.of(row);
    }

    @Override
    public List<SizeCost> measure(int size, SizeTrialContext bench) throws IOException, InterruptedException {
        try (var endpoints = NginxEndpoints.start(bench.newFolder(), countOf(Growing.ENDPOINTS, size))) {
            var listeners = BenchPorts.free(countOf(Growing.LISTENERS, size));
            var file = Files.writeString(
                    bench.newFolder().resolve("front.yaml"), configuration(size, listeners, endpoints.addresses()));
            try (var node = bench.start("run", file.toString())) {
                node.awaitAnswer(listeners.getFirst());
                var open = new ArrayList<BlockingHttpConnection>();
                try {
                    while (open.size() < Math.max(countOf(Growing.CONNECTIONS, size), listeners.size())) {
                        open.add(new BlockingHttpConnection(listeners.get(open.size() % listeners.size())));
                    }
                    return List.of(SizeCost.of(REQUESTS * secondsEach(node, open, size), node.residentMebibytes()));
                } finally {
                    for (var connection : open) {
                        connection.close();
                    }
                }
            }
        }
    }

    private int countOf(Growing what, int size) {
        return growing == what ? size : WITHOUT_COUNT;
    }

    private String configuration(int size, List<Integer> listeners, List<String> endpoints) {
        var routes = IntStream.range(1, countOf(Growing.ROUTES, size))
                .mapToObj(route -> "      - { match: { path: { prefix: /" + route + " } }, pool: p }\n")
                .collect(Collectors.joining());
        return """
                listeners:
                %shosts:
                  "*":
                    routes:
                %s      - { pool: p }
                pools: { p: { policy: round-robin, endpoints: [%s] } }
                %s
                """.formatted(
                        listeners.stream()
                                .map(port -> "  web-" + port + ": { bind: \"127.0.0.1:" + port
                                        + "\", limits: { connections: 20000, head: 16KiB, request-line: 16KiB } }\n")
                                .collect(Collectors.joining()),
                        routes,
                        endpoints.stream().map(address -> '"' + address + '"').collect(Collectors.joining(", ")),
                        growing == Growing.LOGGED_OCTETS ? "access-log: { path: access.log }" : "");
    }

    private double secondsEach(MeasuredServer node, List<BlockingHttpConnection> open, int size)
            throws IOException, InterruptedException {
        var path = switch (growing) {
            case ROUTES -> "/" + Math.max(1, size - 1) + "/";
            case OCTETS, LOGGED_OCTETS -> "/?" + "a".repeat(size);
            case ENDPOINTS, CONNECTIONS, LISTENERS -> "/";
        };
        var asked = new int[1];
        MeasuredServer.Call request = () -> {
            int status = open.get(asked[0]++ % open.size()).get(path).status();
            if (status != 200) {
                throw new BenchFailure(row.title() + " " + size + ": " + status + " (expected: 200)");
            }
        };
        // Until there is a connection to each endpoint, and java has compiled what is done.
        while (asked[0] < WARM_UP_REQUESTS) {
            request.make();
        }
        return node.secondsEach(request);
    }
}
