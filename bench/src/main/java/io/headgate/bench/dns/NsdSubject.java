package io.headgate.bench.dns;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Starts NSD as a DNS server under test, with its default response rate limit turned off. It cannot select answers by
 * client network.
 */
record NsdSubject() implements DnsSubject {

    @Override
    public String name() {
        return "nsd";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output("nsd", "-v").lines().findFirst().orElse("");
    }

    @Override
    public boolean serves(DnsScenario row) {
        return row.content() instanceof DnsDataset.Names && !row.subnet();
    }

    @Override
    public ServerLaunch configure(Path folder, int port, DnsDataset content) throws IOException {
        content.writeZone(folder.resolve("zone"), "");
        var file = Files.writeString(folder.resolve("nsd.conf"), """
                server:
                    ip-address: 127.0.0.1@%2$d
                    server-count: 1
                    username: ""
                    chroot: ""
                    zonesdir: "%1$s"
                    database: ""
                    zonelistfile: "%1$s/zone.list"
                    xfrdfile: "%1$s/xfrd.state"
                    xfrdir: "%1$s"
                    pidfile: "%1$s/pid"
                    minimal-responses: yes
                    rrl-ratelimit: 0
                    rrl-whitelist-ratelimit: 0
                remote-control:
                    control-enable: no
                zone:
                    name: %3$s
                    zonefile: zone
                """.formatted(folder, port, DnsDataset.ZONE));
        return ServerLaunch.of("nsd", "-d", "-c", file.toString());
    }
}
