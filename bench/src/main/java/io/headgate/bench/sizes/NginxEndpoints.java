package io.headgate.bench.sizes;

import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ServerProcess;
import io.headgate.bench.proxy.NginxHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Many upstream servers on loopback addresses that respond to every request with 200. They are divided among several
 * nginx processes, because one may have too few descriptors for a socket and a connection per endpoint.
 */
final class NginxEndpoints implements AutoCloseable {
    private static final int OF_ONE_SERVER = 2_000;

    private final List<String> addresses;
    private final List<ServerProcess> servers = new ArrayList<>();

    private NginxEndpoints(List<String> addresses) {
        this.addresses = addresses;
    }

    /** Starts {@code 1..60000} of them; all answer when this returns. */
    static NginxEndpoints start(Path folder, int count) throws IOException, InterruptedException {
        int port = BenchPorts.free(1).getFirst();
        var endpoints = new NginxEndpoints(IntStream.range(0, count)
                .mapToObj(number -> "127.1." + number / 250 + "." + (1 + number % 250) + ":" + port)
                .toList());
        try {
            for (int from = 0; from < count; from += OF_ONE_SERVER) {
                endpoints.serve(
                        Files.createDirectory(folder.resolve("endpoints-" + from)),
                        endpoints.addresses.subList(from, Math.min(count, from + OF_ONE_SERVER)));
            }
            return endpoints;
        } catch (IOException | InterruptedException | RuntimeException failure) {
            endpoints.close();
            throw failure;
        }
    }

    private void serve(Path folder, List<String> some) throws IOException, InterruptedException {
        var launch = NginxHttp.foreground(folder, 4 * OF_ONE_SERVER, """
                  large_client_header_buffers 4 16k;
                  server { %s return 200; }
                """.formatted(
                some.stream().map(address -> "listen " + address + ";\n").collect(Collectors.joining())));
        var server = ServerProcess.start("endpoints", launch, folder.resolve("log"));
        servers.add(server);
        // It writes this file when it has all its sockets.
        server.await("its sockets", ServerProcess.START_LIMIT, () -> Files.exists(folder.resolve("nginx.pid")));
    }

    /** Each with its port. */
    List<String> addresses() {
        return addresses;
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::close);
    }
}
