package io.headgate.bench.dns;

import io.headgate.bench.harness.Headgate;
import io.headgate.bench.process.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Headgate with a DNS listener, and one for HTTP, which nobody asks. */
record HeadgateDns(Headgate headgate) implements DnsSubject {

    @Override
    public String name() {
        return headgate.name();
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return headgate.version();
    }

    @Override
    public int warmUpSeconds() {
        return headgate.warmUpSeconds();
    }

    @Override
    public boolean isPeer() {
        return false;
    }

    @Override
    public boolean serves(DnsRow row) {
        return true;
    }

    @Override
    public Launch configure(Path folder, int port, DnsContent content) throws IOException {
        var file = folder.resolve("front.yaml");
        boolean readsZoneFiles = readsZoneFiles();
        try (var out = Files.newBufferedWriter(file)) {
            out.write("""
                    sites: { east: { addresses: ["%s"] }, west: { addresses: ["%s"] } }
                    %sdns:
                      bind: ["127.0.0.1:%d"]
                      rate-limit: off
                    %s  zones:
                        %s:
                    """.formatted(
                            DnsContent.EAST, DnsContent.WEST, host(content), port, map(content), DnsContent.ZONE));
            out.write(readsZoneFiles ? "      file: zone\n" : """
                          name-servers: [ns1]
                          ttl: %ds
                          records:
                            ns1: { A: "127.0.0.1" }
                    """.formatted(DnsContent.TTL));
            for (int name = 0; name < content.names() && !readsZoneFiles; name++) {
                out.write("        " + DnsContent.label(name) + ": { A: \"" + DnsContent.text(DnsContent.address(name))
                        + "\" }\n");
            }
        }
        if (readsZoneFiles) {
            content.writeZone(folder.resolve("zone"), "");
        }
        return headgate.launch(file);
    }

    /** A variant may be an older checkout, whose records all stand in the configuration. */
    private boolean readsZoneFiles() {
        return Files.exists(headgate.root().resolve("traffic/dns/src/main/java/io/headgate/dns/zone/ZoneFile.java"));
    }

    /** The host with its policy, and a pool that has an endpoint at each site. */
    private static String host(DnsContent content) {
        var policy = switch (content) {
            case DnsContent.Names _ -> "";
            case DnsContent.Weighted _ ->
                "policy: weighted, weights: { east: %d, west: %d }"
                        .formatted(DnsContent.Weighted.EAST_WEIGHT, DnsContent.Weighted.WEST_WEIGHT);
            case DnsContent.Nearest _ -> "policy: nearest, map: near";
        };
        return policy.isEmpty() ? "" : """
                hosts:
                  %s.%s:
                    dns: { %s, ttl: %ds }
                    pools: [web]
                pools: { web: { endpoints: { east: ["127.0.0.1:1"], west: ["127.0.0.1:2"] } } }
                """.formatted(DnsContent.HOST, DnsContent.ZONE, policy, DnsContent.TTL);
    }

    private static String map(DnsContent content) {
        if (!(content instanceof DnsContent.Nearest nearest)) {
            return "";
        }
        var map = new StringBuilder("  maps:\n    near:\n      networks:\n");
        for (int number = 0; number < nearest.networks(); number++) {
            map.append("        \"")
                    .append(DnsContent.network(number))
                    .append(DnsContent.Nearest.isEast(number) ? "\": [east, west]\n" : "\": [west, east]\n");
        }
        return map.toString();
    }
}
