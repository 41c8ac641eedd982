package io.headgate.drill.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.drill.plan.PlanReader;
import io.headgate.drill.plan.PlanResult;
import io.headgate.telemetry.ReadinessFinding;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the version check with a shop application at each of two sites, one of which missed a release. */
class VersionCheckTest {
    private final StubBackend east = shop("2.1");
    private final StubBackend west = shop("2.0");

    private static StubBackend shop(String version) {
        String body = "{\"api\": 3, \"version\": \"" + version + "\"}";
        return StubBackend.start("/version", _ -> Reply.of(200, body).header("Server", "shop/" + version));
    }

    @AfterEach
    void stop() {
        east.close();
        west.close();
    }

    private List<ReadinessFinding> found(String versions) throws InterruptedException {
        String front = """
                sites: { east: {}, west: {} }
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ pool: shop }] } }
                pools: { shop: { endpoints: { east: ["127.0.0.1:%d"], west: ["127.0.0.1:%d"] } } }
                """.formatted(east.port(), west.port());
        String plan = """
                from: east
                to: west
                steps: { wait: { wait: 1s } }
                versions: { it: %s }
                """.formatted(versions);
        var door = ((ConfigResult.Valid) ConfigReader.read("front.yaml", front)).configuration();
        var its = ((PlanResult.Valid) PlanReader.read("shop.yaml", plan, Path.of("/"))).plan();
        return VersionCheck.at(its, "east", "west", door);
    }

    private void isOther(String versions, String message) throws InterruptedException {
        assertThat(found(versions)).singleElement().satisfies(finding -> {
            assertThat(finding.id()).isEqualTo("version-other");
            assertThat(finding.message()).isEqualTo(message);
        });
    }

    @Test
    @Tag("slow")
    void anotherVersionIsFoundHoweverItIsTold() throws InterruptedException {
        String message = "the version is 2.1 at east and 2.0 at west";
        isOther("{ pool: shop, path: /version, take: { json: /version } }", message);
        isOther("{ pool: shop, path: /version, take: { header: server, after: shop/ } }", message);
        isOther(
                "{ command: [sh, -c, 'echo of $HEADGATE_SITE'] }",
                "the version is of east at east and of west at west");
        assertThat(found("{ pool: shop, path: /version, take: { json: /api } }"))
                .isEmpty();
        assertThat(found("{ command: [echo, '15'] }")).isEmpty();
    }

    @Test
    void whoDoesNotSayIsNamed() throws InterruptedException {
        for (String silent :
                List.of("{ pool: shop, path: /none }", "{ pool: other }", "{ command: [sh, -c, 'echo no; exit 1'] }")) {
            assertThat(found(silent)).extracting(ReadinessFinding::id).containsExactly("version-unknown");
        }
    }
}
