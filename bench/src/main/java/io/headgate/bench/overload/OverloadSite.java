package io.headgate.bench.overload;

import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.proxy.BenchCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * The files and loopback ports of one run.
 *
 * @param tlsPort for TCP and QUIC
 * @param backendPorts the pool's endpoints, then the mirror and the trace collector
 */
record OverloadSite(
        Path directory,
        BenchCertificate certificate,
        int clients,
        int httpPort,
        int tlsPort,
        int tcpPort,
        int dnsPort,
        int adminPort,
        List<Integer> backendPorts) {

    static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private static final int ENDPOINTS = 8;

    /** Writes the certificate, and the static files into {@code www/static}. */
    static OverloadSite create(Path directory, int clients) throws IOException, InterruptedException {
        Path files = Files.createDirectories(directory.resolve("www/static"));
        for (int number = 0; number < RequestPlan.STATIC_FILES; number++) {
            SeededBody.numbered(number).writeTo(files.resolve(Integer.toString(number)));
        }
        List<Integer> ports = BenchPorts.free(5 + ENDPOINTS + 2);
        return new OverloadSite(
                directory,
                BenchCertificate.create(directory),
                clients,
                ports.get(0),
                ports.get(1),
                ports.get(2),
                ports.get(3),
                ports.get(4),
                ports.subList(5, ports.size()));
    }

    /** Formats the port of each endpoint. */
    String endpoints(IntFunction<String> format, String separator) {
        return backendPorts.stream().limit(ENDPOINTS).map(format::apply).collect(Collectors.joining(separator));
    }

    int mirrorPort() {
        return backendPorts.get(ENDPOINTS);
    }

    int collectorPort() {
        return backendPorts.get(ENDPOINTS + 1);
    }
}
