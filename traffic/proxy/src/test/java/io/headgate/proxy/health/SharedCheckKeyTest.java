package io.headgate.proxy.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.HealthPolicy;
import io.headgate.proxy.script.MysqlScript;
import io.headgate.proxy.script.PostgresqlScript;
import io.headgate.proxy.script.RedisScript;
import io.headgate.proxy.script.SendExpectScript;
import io.headgate.proxy.script.SendExpectScript.Step;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.Pool.HealthCheck;
import io.headgate.proxy.upstream.Pool.HealthCheck.Probe;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SharedCheckKeyTest {
    @Test
    void nodesWithDifferentScriptsDoNotShareResults() {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 5432);
        Pool pool = Layer4Snapshot.to(address).nothing().pools().getFirst();
        var policy = new HealthPolicy(Duration.ofSeconds(1), Duration.ofSeconds(1), 1, 1, 0);
        List<Probe> probes = List.of(
                new Probe.Tcp(),
                new Probe.Script(new RedisScript()),
                new Probe.Script(new MysqlScript("a")),
                new Probe.Script(new PostgresqlScript("a")),
                new Probe.Script(new PostgresqlScript("b")),
                new Probe.Script(new SendExpectScript(List.of(new Step("0102", "")))),
                new Probe.Script(new SendExpectScript(List.of(new Step("01", "02")))),
                new Probe.Script(new SendExpectScript(List.of(new Step("01", ""), new Step("02", "")))));

        assertThat(probes)
                .map(probe -> SharedCheckKey.of(pool, pool.endpoints().getFirst(), new HealthCheck(policy, probe)))
                .doesNotHaveDuplicates();
    }
}
