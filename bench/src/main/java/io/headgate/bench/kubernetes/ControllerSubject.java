package io.headgate.bench.kubernetes;

import io.headgate.bench.harness.BenchSubject;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Path;

/** A Gateway API controller that also proxies the traffic. */
interface ControllerSubject extends BenchSubject {
    /**
     * The directory, cluster and port of one run of a controller.
     *
     * @param folder an empty directory
     * @param namespace the Kubernetes namespace of its Gateway and routes
     * @param port the loopback port on which it must serve the Gateway
     */
    record Placement(Path folder, Path kubeconfig, String namespace, int port) {}

    /** The {@code controllerName} of its GatewayClass. */
    String controllerName(Placement placement);

    ServerLaunch configure(Placement placement) throws IOException;
}
