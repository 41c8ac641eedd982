package io.headgate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeContext;
import io.headgate.component.OutboundProxyComponent;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.telemetry.EventLog;
import io.headgate.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SessionTicketComponentTest {
    private static final String HTTPS = """
            listeners:
              web:
                bind: "127.0.0.1:8443"
                protocol: https
                certificates:
                  - cert: ../../control/configuration/src/test/resources/io/headgate/configuration/shop-with-key.pem
            hosts: { "*": { routes: [{ respond: {} }] } }
            """;

    private final PersistenceSecretSource secrets = PersistenceSecretSource.lasting(new byte[32]);
    private final TaskSupervisor tasks = new TaskSupervisor();

    @AutoClose
    private final Proxy proxy = new Proxy(1, IoTransport.NIO, _ -> {});

    private volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");

    private NodeContext context(Path data) {
        return new NodeContext(
                data.resolve("front.yaml"),
                /* workers= */ 1,
                /* site= */ null,
                data,
                /* node= */ null,
                /* nodeFile= */ null,
                /* store= */ null,
                /* shared= */ null,
                /* member= */ null,
                /* isSuccessor= */ false,
                /* isRehearsal= */ false,
                secrets,
                proxy,
                tasks,
                new OutboundProxyComponent(/* nodeFile= */ null),
                new EventLog(InstantSource.system()));
    }

    private static List<String> keys(SessionTicketComponent component) {
        return List.of(String.join(" ", component.keysForHandover().values()).split(" ", -1));
    }

    @Test
    void keysExpireOnScheduleDuringADrain(@TempDir Path data) throws Exception {
        Configuration configuration = ((ConfigResult.Valid) ConfigReader.read("front.yaml", HTTPS)).configuration();
        try (var component = new SessionTicketComponent(context(data), () -> now)) {
            component
                    .prepare(configuration, new SnapshotCompiler("", secrets).compile(configuration, 1))
                    .commit();
            List<String> first = keys(component);
            assertThat(first).hasSize(2);
            assertThat(tasks.status()).isEmpty();

            component.beginDrain();

            now = now.plus(Duration.ofHours(2));
            Await.until("the first key expires", () -> !keys(component).contains(first.getFirst()));
            assertThat(keys(component)).contains(first.getLast());
            now = now.plus(Duration.ofHours(1));
            Await.until("the second key expires", () -> !keys(component).contains(first.getLast()));
        }
        assertThat(tasks.status()).isEmpty();
    }
}
