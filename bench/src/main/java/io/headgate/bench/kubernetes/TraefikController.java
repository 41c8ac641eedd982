package io.headgate.bench.kubernetes;

import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.proxy.TraefikHttp;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Traefik with its defaults, except that it ignores the other subjects' namespaces and looks for no updates. */
record TraefikController() implements ControllerSubject {
    @Override
    public String name() {
        return "traefik";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return new TraefikHttp().version();
    }

    @Override
    public int warmUpSeconds() {
        return 3;
    }

    @Override
    public boolean isPeer() {
        return true;
    }

    @Override
    public String controllerName(Placement placement) {
        return "traefik.io/gateway-controller";
    }

    @Override
    public ServerLaunch configure(Placement placement) {
        return new ServerLaunch(
                List.of(
                        "traefik",
                        "--global.checkNewVersion=false",
                        "--entryPoints.web.address=127.0.0.1:" + placement.port(),
                        "--providers.kubernetesGateway.namespaces=" + placement.namespace()),
                Map.of("KUBECONFIG", placement.kubeconfig().toString()));
    }
}
