package io.headgate.configuration.ties;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.Balancer;
import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.model.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WriterTiesTest {
    private static Configuration withHost(String keys) {
        return TestConfigurations.valid("""
            sites: { east: { addresses: [192.0.2.1] } }
            data-stores: { a: { initial-writer: east }, b: { initial-writer: east } }
            listeners: { web: { bind: "127.0.0.1:8080" } }
            hosts: { shop.test: { dns: { policy: failover, sites: [east] }, %s } }
            pools:
              free: { endpoints: { east: ["127.0.0.1:1"] } }
              of-a: { follows: a, endpoints: { east: ["127.0.0.1:1"] } }
              of-b: { follows: b, endpoints: { east: ["127.0.0.1:1"] } }
              strict: { follows: { data-store: b, elsewhere: reject }, endpoints: { east: ["127.0.0.1:1"] } }
            """.formatted(keys)).configuration();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # host                                                                      | DNS | all | untied
            routes: [{ pool: free, mirror: of-a }]                                      | ''  | ''  | free
            follows: a, routes: [{ pool: free }]                                        | a   | a   | ''
            follows: a, pools: [free]                                                   | a   | a   | free
            pools: [of-a]                                                               | a   | a   | ''
            pools: [of-a, of-b]                                                         | ''  | a b | ''
            pools: [of-a, strict, free]                                                 | b   | a b | free
            routes: [{ match: { path: /x }, follows: a, pool: free }, { pool: free }]   | ''  | a   | free
            routes: [{ match: { path: /x }, follows: b, pool: strict }, { pool: free }] | b   | b   | free
            routes: [{ match: { path: /x }, respond: { body: x } }, { pool: of-a }]     | a   | a   | ''
            routes: [{ split: { of-a: 1, free: 0 } }]                                   | a   | a   | ''
            """)
    void aHostFollowsTheDataStoresOfItsTraffic(String keys, String dns, String all, String untied) {
        Configuration configuration = withHost(keys);
        var ties = new WriterTies(configuration);
        var host = configuration.hosts().getFirst();
        assertThat(ties.dnsDataStore(host).orElse("")).isEqualTo(dns);
        assertThat(String.join(" ", ties.dataStores(host))).isEqualTo(all);
        assertThat(String.join(" ", ties.untiedPools(host))).isEqualTo(untied);
    }

    @Test
    void anUnchangedPoolIsCompiledAgainWhenARouteTiesIt() throws Exception {
        var compiler = new SnapshotCompiler("east", PersistenceSecretSource.lasting(new byte[32]));
        Configuration before = withHost("routes: [{ pool: free }]");
        compiler.compile(before, /* revision= */ 1);
        Configuration after = withHost("routes: [{ follows: a, pool: free }]").with(before.pools());
        var plan = compiler.compile(after, /* revision= */ 2).pools().getFirst().plan();
        assertThat(new Balancer(plan, /* nowNanos= */ 0).at("east").contains(0)).isTrue();
    }
}
