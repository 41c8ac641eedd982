package io.headgate.bench.dns;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Starts gdnsd as a DNS server under test. Like Headgate, it selects addresses by weight and by client network. */
record GdnsdSubject() implements DnsSubject {

    @Override
    public String name() {
        return "gdnsd";
    }

    /** It has no option that only tells its version; its package knows. */
    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output("dpkg-query", "--show", "--showformat=gdnsd ${Version}", "gdnsd");
    }

    @Override
    public boolean serves(DnsScenario row) {
        return !(row.content() instanceof DnsDataset.Signed);
    }

    @Override
    public ServerLaunch configure(Path folder, int port, DnsDataset content) throws IOException {
        var zones = Files.createDirectory(folder.resolve("zones"));
        content.writeZone(
                zones.resolve(DnsDataset.ZONE),
                switch (content) {
                    case DnsDataset.Names _, DnsDataset.Signed _ -> "";
                    case DnsDataset.Weighted _ -> DnsDataset.HOST + " DYNA weighted!" + DnsDataset.HOST + "\n";
                    case DnsDataset.Nearest _ -> DnsDataset.HOST + " DYNA geoip!" + DnsDataset.HOST + "\n";
                });
        Files.writeString(folder.resolve("config"), """
                options => {
                  listen => 127.0.0.1:%d
                  udp_threads => 1
                  tcp_threads => 1
                  run_dir => "%s"
                  state_dir => "%s"
                }
                plugins => { %s }
                """.formatted(
                        port, folder.resolve("run"), folder.resolve("state"), plugin(folder, content)));
        return ServerLaunch.of("gdnsd", "-c", folder.toString(), "start");
    }

    private static String plugin(Path folder, DnsDataset content) throws IOException {
        return switch (content) {
            case DnsDataset.Names _, DnsDataset.Signed _ -> "";
            case DnsDataset.Weighted _ ->
                """
                    weighted => { %s => { east => [ %s, %d ], west => [ %s, %d ] } }""".formatted(
                                DnsDataset.HOST,
                                DnsDataset.EAST,
                                DnsDataset.Weighted.EAST_WEIGHT,
                                DnsDataset.WEST,
                                DnsDataset.Weighted.WEST_WEIGHT);
            case DnsDataset.Nearest nearest ->
                """
                    geoip => {
                      maps => { near => { datacenters => [ east, west ], nets => "%s" } }
                      resources => { %s => { map => near, dcmap => { east => %s, west => %s } } }
                    }""".formatted(
                        writeNetworks(folder, nearest.networks()), DnsDataset.HOST, DnsDataset.EAST, DnsDataset.WEST);
        };
    }

    private static Path writeNetworks(Path folder, int networks) throws IOException {
        var text = new StringBuilder();
        for (int number = 0; number < networks; number++) {
            text.append(DnsDataset.network(number))
                    .append(DnsDataset.Nearest.isEast(number) ? " => [ east, west ]\n" : " => [ west, east ]\n");
        }
        return Files.writeString(folder.resolve("networks"), text);
    }
}
