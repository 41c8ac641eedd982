package io.headgate.bench.kubernetes;

import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One replica of Headgate, with the JVM options and the memory limit of this checkout's Helm chart. */
record HeadgateController(HeadgateBuild build) implements ControllerSubject {
    @Override
    public String name() {
        return build.name();
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return (build.version() + " " + String.join(" ", chartOptions())).strip();
    }

    @Override
    public int warmUpSeconds() {
        return build.warmUpSeconds();
    }

    @Override
    public boolean isPeer() {
        return false;
    }

    @Override
    public String controllerName(Placement placement) {
        return "headgate.io/" + placement.namespace();
    }

    @Override
    public ServerLaunch configure(Placement placement) throws IOException {
        List<Integer> ports = BenchPorts.free(4);
        Path file = Files.writeString(
                placement.folder().resolve("headgate.yaml"), "admin: {bind: \"127.0.0.1:" + ports.get(0) + "\"}\n");
        ServerLaunch launch = build.launch(List.of(
                "--kubernetes",
                file.toString(),
                "--data=" + placement.folder().resolve("data"),
                "--kubeconfig=" + placement.kubeconfig(),
                "--controller-name=" + controllerName(placement),
                "--controller-namespace=" + placement.namespace(),
                "--bind-address=127.0.0.1",
                "--publish-address=" + PrivateNetwork.POD_ADDRESS,
                "--http-port=" + ports.get(1),
                "--https-port=" + ports.get(2),
                "--probe-port=" + ports.get(3),
                "--gateway-ports=" + placement.port() + "-" + placement.port()));
        // The last occurrence of an option counts, so the command line overrides the chart.
        var options = new ArrayList<>(chartOptions());
        options.add(launch.environment().getOrDefault("HEADGATE_OPTS", ""));
        return new ServerLaunch(launch.command(), Map.of("HEADGATE_OPTS", String.join(" ", options)));
    }

    private static List<String> chartOptions() throws IOException {
        return ChartValues.javaOptions(Files.readString(BenchOutput.root().resolve(ChartValues.FILE)));
    }
}
