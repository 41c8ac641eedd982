package io.headgate.bench.kubernetes;

import io.headgate.bench.kubernetes.ControllerSubject.Placement;
import io.headgate.bench.process.BlockingHttpConnection;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;

/** A running controller with its own GatewayClass, namespace, Gateway, Services and routes. */
final class RunningGateway implements AutoCloseable {
    private static final Duration SERVING_LIMIT = Duration.ofMinutes(2);
    private static final BenchRoute FIRST_ROUTE = new BenchRoute(0);

    private final ControlPlane cluster;
    private final ControllerSubject subject;
    private final Placement placement;
    private final ServerProcess server;

    /** Routes are numbered from 0. Only the benchmark's main thread adds any. */
    private int routes;

    /** Creates the objects and the first route, and starts the controller without waiting for it. */
    RunningGateway(ControlPlane cluster, ControllerSubject subject, Placement placement, int backendPort)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        this.subject = subject;
        this.placement = placement;
        createGateway();
        for (int index = 0; index < BenchRoute.SERVICES; index++) {
            createService(BenchRoute.serviceName(index), backendPort);
        }
        create(nextRoute());
        server = ServerProcess.start(
                subject.name(), subject.configure(placement), placement.folder().resolve("log"));
    }

    private void createGateway() throws IOException, InterruptedException {
        String name = placement.namespace();
        cluster.create("/api/v1/namespaces", "metadata: {name: " + name + "}");
        cluster.create(GatewayApiCrds.API + "/gatewayclasses", """
                apiVersion: gateway.networking.k8s.io/v1
                kind: GatewayClass
                metadata: {name: %s}
                spec: {controllerName: %s}
                """.formatted(name, subject.controllerName(placement)));
        cluster.create(path(GatewayApiCrds.API, "gateways"), """
                apiVersion: gateway.networking.k8s.io/v1
                kind: Gateway
                metadata: {name: web}
                spec:
                  gatewayClassName: %s
                  listeners: [{name: http, protocol: HTTP, port: %d}]
                """.formatted(name, placement.port()));
    }

    private void createService(String name, int backendPort) throws IOException, InterruptedException {
        cluster.create(path("/api/v1", "services"), """
                metadata: {name: %s}
                spec: {ports: [{name: http, port: 80}]}
                """.formatted(name));
        cluster.create(path("/apis/discovery.k8s.io/v1", "endpointslices"), """
                metadata: {name: %s, labels: {kubernetes.io/service-name: %s}}
                addressType: IPv4
                ports: [{name: http, port: %d}]
                endpoints: [{addresses: [%s], conditions: {ready: true, serving: true, terminating: false}}]
                """.formatted(
                        name, name, backendPort, PrivateNetwork.POD_ADDRESS));
    }

    private String path(String api, String resource) {
        return api + "/namespaces/" + placement.namespace() + "/" + resource;
    }

    private String path(BenchRoute route) {
        return path(GatewayApiCrds.API, "httproutes/" + route.name());
    }

    private String etcdKey(BenchRoute route) {
        return "/registry/gateway.networking.k8s.io/httproutes/" + placement.namespace() + "/" + route.name();
    }

    ControllerSubject subject() {
        return subject;
    }

    ServerProcess server() {
        return server;
    }

    int routes() {
        return routes;
    }

    URI url(BenchRoute route) {
        return URI.create("http://" + route.host() + ":" + placement.port() + "/");
    }

    BlockingHttpConnection connect() throws IOException {
        return new BlockingHttpConnection(placement.port());
    }

    /** Waits until the first route is served and has a status. */
    void awaitStart() throws IOException, InterruptedException {
        server.await("a response from " + url(FIRST_ROUTE), SERVING_LIMIT, () -> {
            try (var connection = connect()) {
                return serves(connection, FIRST_ROUTE, /* version= */ 0);
            } catch (IOException _) {
                return false;
            }
        });
        cluster.await(path(FIRST_ROUTE), "ResolvedRefs");
    }

    BenchRoute nextRoute() {
        return new BenchRoute(routes++);
    }

    void create(BenchRoute route) throws IOException, InterruptedException {
        cluster.create(path(GatewayApiCrds.API, "httproutes"), route.manifest());
    }

    void change(BenchRoute route, int version) throws IOException, InterruptedException {
        cluster.patch(path(route), BenchRoute.patch(version));
    }

    /**
     * Adds routes until there are so many, and checks the response of each. They are copies of the first route, with
     * its status, and go directly into etcd: Traefik writes five statuses a second and applies nothing meanwhile, so it
     * would need 17 minutes for 5,000 new routes.
     */
    void fill(int count) throws IOException, InterruptedException {
        String original = cluster.stored(etcdKey(FIRST_ROUTE));
        while (routes < count) {
            BenchRoute route = nextRoute();
            cluster.store(etcdKey(route), route.copyOf(FIRST_ROUTE, original));
        }
        try (var connection = connect()) {
            for (int number = routes - 1; number >= 0; number--) {
                awaitServed(connection, new BenchRoute(number), /* version= */ 0);
            }
        }
    }

    /** Repeats a request until this version of the route serves it. */
    void awaitServed(BlockingHttpConnection connection, BenchRoute route, int version)
            throws IOException, InterruptedException {
        try {
            server.await("the response '" + route.expectedBody(version) + "'", SERVING_LIMIT, () -> {
                try {
                    return serves(connection, route, version);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
        } catch (UncheckedIOException failure) {
            throw new IOException(subject.name() + ", " + route.host() + ": " + failure.getMessage(), failure);
        }
    }

    private static boolean serves(BlockingHttpConnection connection, BenchRoute route, int version) throws IOException {
        var response = connection.get(route.host(), "/");
        return response.status() == 200 && response.body().equals(route.expectedBody(version));
    }

    @Override
    public void close() {
        server.close();
    }
}
