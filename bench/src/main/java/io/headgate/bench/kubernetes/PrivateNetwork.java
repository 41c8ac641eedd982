package io.headgate.bench.kubernetes;

import io.headgate.bench.process.ExternalCommand;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A network namespace for the whole benchmark. The API server rejects loopback addresses in EndpointSlices, so the
 * backend needs another address, which should not be added to the machine's own network.
 */
final class PrivateNetwork {
    static final String POD_ADDRESS = "10.244.0.2";

    private static final String ENTERED = "headgate.bench.private-network";

    private PrivateNetwork() {}

    static boolean isEntered() {
        return Boolean.getBoolean(ENTERED);
    }

    /** Runs a main class in a new namespace, with the options of this JVM, and returns its exit code. */
    static int run(Class<?> main, List<String> arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("unshare", "--net"));
        if (!System.getProperty("user.name").equals("root")) {
            command.add("--map-root-user");
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-D" + ENTERED + "=true", "-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        var builder = new ProcessBuilder(command).inheritIO();
        // With these variables, a controller would use the service account of the pod that runs the benchmark.
        builder.environment().keySet().removeIf(name -> name.startsWith("KUBERNETES_"));
        Process process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "stop-benchmark"));
        return process.waitFor();
    }

    /** Sets up the addresses of the namespace that this process has entered. */
    static void configure() throws IOException, InterruptedException {
        ExternalCommand.output("ip", "link", "set", "lo", "up");
        ExternalCommand.output("ip", "address", "add", POD_ADDRESS + "/32", "dev", "lo");
    }
}
