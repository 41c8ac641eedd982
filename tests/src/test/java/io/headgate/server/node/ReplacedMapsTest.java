package io.headgate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.model.ObjectKind;
import io.headgate.server.testing.RunningNode;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.lang.ref.WeakReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that no component keeps the maps of a replaced configuration in memory. */
@Tag("slow")
final class ReplacedMapsTest {
    @AutoClose
    private final RunningNode node = new RunningNode();

    private WeakReference<Object> applyAndObserveMap(String release) throws IOException {
        String yaml = """
                listeners: { web: { bind: "127.0.0.1:80" } }
                maps: { release: { key: "${path}", entries: { /: %s } } }
                hosts:
                  "*":
                    headers: { response: { set: { x-release: { template: "${map.release}" } } } }
                    routes:
                      - { match: { path: /failed }, respond: { status: 500 } }
                      - { match: { path: /rejected }, access: { allow: [192.0.2.0/24] }, respond: { status: 200 } }
                      - { respond: { status: 200 } }
                """.formatted(release);
        return new WeakReference<>(
                node.apply(yaml, /* adminBind= */ null).all(ObjectKind.MAPS).getFirst());
    }

    @Test
    void neitherRecordedRequestsNorTheAutoscalerRetainThem() throws Exception {
        WeakReference<Object> old = applyAndObserveMap("old");
        assertThat(node.request("web", "/").headers().firstValue("x-release")).hasValue("old");
        assertThat(node.request("web", "/failed").statusCode()).isEqualTo(500);
        assertThat(node.request("web", "/rejected").statusCode()).isEqualTo(403);
        node.client.close();

        applyAndObserveMap("new");

        Await.until("the old map is collected", () -> {
            System.gc();
            return old.refersTo(null);
        });
    }
}
