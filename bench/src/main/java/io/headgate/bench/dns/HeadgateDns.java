package io.headgate.bench.dns;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Starts Headgate as a DNS server under test. It also has an HTTP listener, which receives no requests. */
record HeadgateDns(HeadgateBuild headgate) implements DnsSubject {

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
    public boolean serves(DnsScenario row) {
        return !(row.content() instanceof DnsDataset.Signed) || headgate.documents("guides/dnssec.md");
    }

    @Override
    public ServerLaunch configure(Path folder, int port, DnsDataset content) throws IOException {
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
                            DnsDataset.EAST, DnsDataset.WEST, host(content), port, map(content), DnsDataset.ZONE));
            out.write(readsZoneFiles ? "      file: zone\n" : """
                          name-servers: [ns1]
                          ttl: %ds
                          records:
                            ns1: { A: "127.0.0.1" }
                    """.formatted(DnsDataset.TTL));
            if (content instanceof DnsDataset.Signed) {
                // With these settings, the checks of the delegation query no other machine.
                out.write("      dnssec: { parent: none, name-servers: [\"127.0.0.1:%d\"] }\n".formatted(port));
            }
            for (int name = 0; name < content.names() && !readsZoneFiles; name++) {
                out.write("        " + DnsDataset.label(name) + ": { A: \"" + DnsDataset.text(DnsDataset.address(name))
                        + "\" }\n");
            }
        }
        if (readsZoneFiles) {
            content.writeZone(folder.resolve("zone"), "");
        }
        if (content instanceof DnsDataset.Nearest(int networks, boolean isMeasured) && isMeasured) {
            Path data = folder.resolve("data");
            MeasuredMapCopy.write(data, file, "near", networks);
            return headgate.launch(
                    List.of(file.toString(), "--workers", "1", "--data", data.toString(), "--site", "east"));
        }
        if (content instanceof DnsDataset.Signed) {
            return headgate.launch(List.of(
                    file.toString(),
                    "--workers",
                    "1",
                    "--data",
                    folder.resolve("data").toString()));
        }
        return headgate.launch(file);
    }

    /** The first release, which also has no rate limits, takes records only from its configuration file. */
    private boolean readsZoneFiles() {
        return headgate.documents("examples/limits.yaml");
    }

    /** The host with its policy, and a pool that has an endpoint at each site. */
    private static String host(DnsDataset content) {
        var policy = switch (content) {
            case DnsDataset.Names _, DnsDataset.Signed _ -> "";
            case DnsDataset.Weighted _ ->
                "policy: weighted, weights: { east: %d, west: %d }"
                        .formatted(DnsDataset.Weighted.EAST_WEIGHT, DnsDataset.Weighted.WEST_WEIGHT);
            case DnsDataset.Nearest _ -> "policy: nearest, map: near";
        };
        return policy.isEmpty() ? "" : """
                hosts:
                  %s.%s:
                    dns: { %s, ttl: %ds }
                    pools: [web]
                pools: { web: { endpoints: { east: ["127.0.0.1:1"], west: ["127.0.0.1:2"] } } }
                """.formatted(DnsDataset.HOST, DnsDataset.ZONE, policy, DnsDataset.TTL);
    }

    private static String map(DnsDataset content) {
        if (!(content instanceof DnsDataset.Nearest nearest)) {
            return "";
        }
        if (nearest.isMeasured()) {
            return "  maps: { near: { measured: {} } }\n";
        }
        var map = new StringBuilder("  maps:\n    near:\n      networks:\n");
        for (int number = 0; number < nearest.networks(); number++) {
            map.append("        \"")
                    .append(DnsDataset.network(number))
                    .append(DnsDataset.Nearest.isEast(number) ? "\": [east, west]\n" : "\": [west, east]\n");
        }
        return map.toString();
    }
}
