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
        return row.content() instanceof DnsDataset.Names || row.content() instanceof DnsDataset.Signed;
    }

    @Override
    public ServerLaunch configure(Path folder, int port, DnsDataset content) throws IOException {
        content.writeZone(folder.resolve("zone"), "");
        var file = Files.writeString(
                folder.resolve("knot.conf"), """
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
                    %4$s
                """.formatted(folder, port, DnsDataset.ZONE, signing(content)));
        return ServerLaunch.of("knotd", "-c", file.toString());
    }

    /** Knot signs the whole zone when it loads it, unless there are denials: those it signs for each query. */
    private static String signing(DnsDataset content) {
        if (content instanceof DnsDataset.Signed signed) {
            return signed.existingPercent() == 100 ? "dnssec-signing: on" : "module: mod-onlinesign";
        }
        return "";
    }
}
