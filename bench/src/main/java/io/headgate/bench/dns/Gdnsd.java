package io.headgate.bench.dns;

import io.headgate.bench.process.Command;
import io.headgate.bench.process.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** gdnsd, which chooses addresses by weights and by networks as Headgate does. */
record Gdnsd() implements DnsSubject {

    @Override
    public String name() {
        return "gdnsd";
    }

    /** It has no option that only tells its version; its package knows. */
    @Override
    public String version() throws IOException, InterruptedException {
        return Command.output("dpkg-query", "--show", "--showformat=gdnsd ${Version}", "gdnsd");
    }

    @Override
    public boolean serves(DnsRow row) {
        return true;
    }

    @Override
    public Launch configure(Path folder, int port, DnsContent content) throws IOException {
        var zones = Files.createDirectory(folder.resolve("zones"));
        content.writeZone(
                zones.resolve(DnsContent.ZONE),
                switch (content) {
                    case DnsContent.Names _ -> "";
                    case DnsContent.Weighted _ -> DnsContent.HOST + " DYNA weighted!" + DnsContent.HOST + "\n";
                    case DnsContent.Nearest _ -> DnsContent.HOST + " DYNA geoip!" + DnsContent.HOST + "\n";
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
        return Launch.of("gdnsd", "-c", folder.toString(), "start");
    }

    private static String plugin(Path folder, DnsContent content) throws IOException {
        return switch (content) {
            case DnsContent.Names _ -> "";
            case DnsContent.Weighted _ ->
                """
                    weighted => { %s => { east => [ %s, %d ], west => [ %s, %d ] } }""".formatted(
                                DnsContent.HOST,
                                DnsContent.EAST,
                                DnsContent.Weighted.EAST_WEIGHT,
                                DnsContent.WEST,
                                DnsContent.Weighted.WEST_WEIGHT);
            case DnsContent.Nearest nearest ->
                """
                    geoip => {
                      maps => { near => { datacenters => [ east, west ], nets => "%s" } }
                      resources => { %s => { map => near, dcmap => { east => %s, west => %s } } }
                    }""".formatted(
                        writeNetworks(folder, nearest.networks()), DnsContent.HOST, DnsContent.EAST, DnsContent.WEST);
        };
    }

    private static Path writeNetworks(Path folder, int networks) throws IOException {
        var text = new StringBuilder();
        for (int number = 0; number < networks; number++) {
            text.append(DnsContent.network(number))
                    .append(DnsContent.Nearest.isEast(number) ? " => [ east, west ]\n" : " => [ west, east ]\n");
        }
        return Files.writeString(folder.resolve("networks"), text);
    }
}
