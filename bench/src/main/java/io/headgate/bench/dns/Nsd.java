package io.headgate.bench.dns;

import io.headgate.bench.process.Command;
import io.headgate.bench.process.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** NSD, without the limit on answers that it has by default. It does not know the client's network. */
record Nsd() implements DnsSubject {

    @Override
    public String name() {
        return "nsd";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return Command.output("nsd", "-v").lines().findFirst().orElse("");
    }

    @Override
    public boolean serves(DnsRow row) {
        return row.content() instanceof DnsContent.Names && !row.subnet();
    }

    @Override
    public Launch configure(Path folder, int port, DnsContent content) throws IOException {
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
                """.formatted(folder, port, DnsContent.ZONE));
        return Launch.of("nsd", "-d", "-c", file.toString());
    }
}
