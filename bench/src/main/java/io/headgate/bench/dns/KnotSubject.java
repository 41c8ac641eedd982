package io.headgate.bench.dns;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Starts Knot DNS as a DNS server under test. It is the fastest of the peers that serve only static zones. */
record KnotSubject() implements DnsSubject {

    @Override
    public String name() {
        return "knot";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output("knotd", "--version").strip();
    }

    @Override
    public boolean serves(DnsScenario row) {
        return row.content() instanceof DnsDataset.Names;
    }

    @Override
    public ServerLaunch configure(Path folder, int port, DnsDataset content) throws IOException {
        content.writeZone(folder.resolve("zone"), "");
        var file = Files.writeString(folder.resolve("knot.conf"), """
                server:
                    rundir: "%1$s"
                    pidfile: "%1$s/pid"
                    listen: 127.0.0.1@%2$d
                    udp-workers: 1
                    tcp-workers: 1
                    background-workers: 1
                    edns-client-subnet: on
                log:
                  - target: stderr
                    any: warning
                database:
                    storage: "%1$s"
                zone:
                  - domain: %3$s
                    storage: "%1$s"
                    file: zone
                    journal-content: none
                """.formatted(folder, port, DnsDataset.ZONE));
        return ServerLaunch.of("knotd", "-c", file.toString());
    }
}
