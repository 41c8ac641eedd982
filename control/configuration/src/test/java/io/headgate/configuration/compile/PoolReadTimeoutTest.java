package io.headgate.configuration.compile;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.TestConfigurations;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.upstream.Pool;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PoolReadTimeoutTest {
    @ParameterizedTest
    @CsvSource({"'', 0, 0", "read: none, 0, 0", "read: 5s, 5, 5", "read: per-try, 60, 7"})
    void onlyPerTryFollowsTheRoute(String timeouts, long seconds, long secondsWithPerTry) throws Exception {
        String text = """
                listeners: { web: { bind: "127.0.0.1:8080" } }
                hosts: { "*": { routes: [{ pool: app }] } }
                pools: { app: { endpoints: ["127.0.0.1:9000"], timeouts: { %s } } }
                """.formatted(timeouts);
        ProxySnapshot snapshot = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]))
                .compile(TestConfigurations.valid(text).configuration(), 1);

        Pool.Timeouts compiled = snapshot.pools().getFirst().timeouts();
        assertThat(Duration.ofNanos(compiled.readNanos(0))).hasSeconds(seconds);
        assertThat(Duration.ofNanos(compiled.readNanos(Duration.ofSeconds(7).toNanos())))
                .hasSeconds(secondsWithPerTry);
    }
}
