package io.headgate.server.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.process.SelfCommand;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests a rehearsal run by a user without permission to create namespaces. */
@Tag("system-drill")
class ProxyRehearsalTest {
    /** Root of a namespace that may have no others in it, and without the rights of root. */
    private static final List<String> WITHOUT_RIGHTS = List.of(
            "unshare",
            "--user",
            "--map-root-user",
            "sh",
            "-c",
            "echo 0 >/proc/sys/user/max_user_namespaces && exec setpriv --bounding-set -all --inh-caps -all \"$@\"",
            "sh");

    @TempDir
    private Path folder;

    @Test
    void withoutNamespacesTheFrontDoorIsRehearsedAlone() throws Exception {
        Files.writeString(folder.resolve("front.yaml"), """
                sites: { east: { addresses: ["192.0.2.1"] }, west: { addresses: ["192.0.2.2"] } }
                listeners: { web: { bind: "192.0.2.2:80" } }
                hosts:
                  shop.example.com:
                    routes:
                      - { match: { path: /old }, redirect: { path: /new } }
                      - { match: { path: /closed }, respond: { status: 403 } }
                      - { pool: shop }
                pools: { shop: { endpoints: { east: ["192.0.2.1:9000"], west: ["192.0.2.2:9000"] } } }
                """);
        Path plan = Files.writeString(folder.resolve("shop.yaml"), """
                from: east
                to: west
                configuration: front.yaml
                journeys:
                  moved: [{ get: "http://shop.example.com/old", expect: { status: 302, headers: { location: /new } } }]
                  shut: [{ get: "http://shop.example.com/closed", expect: { status: 200 } }]
                  buy: [{ name: order, post: "http://shop.example.com/orders" }]
                steps: { look: { verify: [moved, shut, buy] } }
                """);
        List<String> command = new ArrayList<>(WITHOUT_RIGHTS);
        command.addAll(SelfCommand.words());
        Path own = folder.resolve("own");
        command.addAll(List.of("drill", "rehearse", plan.toString(), "--folder", own.toString(), "-o", "json"));
        Process rehearsal = new ProcessBuilder(command)
                .redirectError(folder.resolve("errors").toFile())
                .start();
        String said = new String(rehearsal.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(said).as(Files.readString(folder.resolve("errors"))).startsWith("{");
        JsonNode report = new JsonMapper().readTree(said);
        assertThat(report.path("notes").toString())
                .contains("Only the proxy was rehearsed")
                .contains("buy: order: the request is routed to pool shop");
        assertThat(report.path("journeys").values().stream()
                        .map(journey -> Map.entry(
                                journey.path("journey").asString(""),
                                journey.at("/steps/0/outcome").asString("")))
                        .toList())
                .containsExactly(
                        Map.entry("moved", "PASSED"), Map.entry("shut", "FAILED"), Map.entry("buy", "NOT_RUN"));
        assertThat(report.path("findings").toString()).contains("no-namespaces", "journeys.shut");
        try (var left = Files.list(own)) {
            assertThat(left.map(path -> path.getFileName().toString()))
                    .as(said)
                    .noneMatch(name -> name.startsWith("front-door"));
        }
    }
}
