package io.headgate.configuration.compile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.balance.EndpointSpec;
import io.headgate.balance.NewWorkPolicy;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.upstream.Pool;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles successive configurations as a node at the site west does. */
class SnapshotCompilerTest {
    private final SnapshotCompiler compiler =
            new SnapshotCompiler("west", PersistenceSecretSource.lasting(new byte[32]));

    private Pool compile(String sites) throws IOException {
        String text = """
            sites: { %s }
            listeners: { web: { bind: "127.0.0.1:1" } }
            hosts: { "*": { routes: [{ pool: api }] } }
            pools: { api: { endpoints: { east: ["127.0.0.1:1"], west: ["127.0.0.1:2", { address: "127.0.0.1:3", drain: true }] } } }
            """.formatted(sites);
        return compiler.compile(TestConfigurations.valid(text).configuration(), 1)
                .pools()
                .getFirst();
    }

    @Test
    void aNameIsAnEndpointWhateverItStandsForNow(@TempDir Path folder) throws IOException {
        Path hosts = Files.writeString(folder.resolve("hosts"), "192.0.2.1 here.test\n192.0.2.2 here.test\n");
        Path resolver = Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
        // Nobody answers on this port.
        var named = new SnapshotCompiler(
                "", PersistenceSecretSource.lasting(new byte[32]), List.of(), new HostNameResolver(hosts, resolver, 1));
        String text = """
            listeners: { web: { bind: "127.0.0.1:1" } }
            hosts: { "*": { routes: [{ pool: api }] } }
            pools: { api: { endpoints: ["here.test:80", "nowhere.invalid:80"] } }
            """;
        Pool pool = named.compile(TestConfigurations.valid(text).configuration(), 1)
                .pools()
                .getFirst();
        assertThat(pool.plan().endpoints())
                .extracting(EndpointSpec::id)
                .containsExactly("here.test:80", "nowhere.invalid:80");
        assertThat(pool.endpoints())
                .extracting(endpoint -> endpoint.destination().addresses().size())
                .containsExactly(2, 0);
        assertThat(((InetSocketAddress) pool.endpoints().getFirst().address()).getHostString())
                .isEqualTo("here.test");
    }

    /** Files may change after they were read. */
    @Test
    void whatCannotBeServedHasItsPlace(@TempDir Path folder) throws IOException {
        Path authority = Files.copy(TestConfigurations.FOLDER.resolve("shop.pem"), folder.resolve("ca.pem"));
        String text = """
            listeners: { web: { bind: "127.0.0.1:1" } }
            hosts: { "*": { routes: [{ pool: api }] } }
            pools:
              api: { endpoints: ["name.invalid:1"], persistence: { cookie: a }, tls: { ca: ca.pem } }
            """;
        var valid = (ConfigResult.Valid) ConfigReader.read("front.yaml", text, folder, TestConfigurations.NOW);
        assertThat(SnapshotCompiler.refusal(valid.configuration())).isNull();
        Files.writeString(authority, "something else");
        ConfigProblem refusal = SnapshotCompiler.refusal(valid.configuration());
        assertThat(refusal).asString().startsWith("front.yaml:4:3 pools.api: ").contains("ca.pem");
        assertThatExceptionOfType(ConfigCompileException.class)
                .isThrownBy(() -> compiler.compile(valid.configuration(), 1))
                .withMessage(String.valueOf(refusal));
    }

    private static List<NewWorkPolicy> newWork(Pool pool) {
        return pool.plan().endpoints().stream().map(EndpointSpec::newWork).toList();
    }

    @Test
    void aDrainedSiteHelpsOnlyInNeedButServesItsOwnNodes() throws IOException {
        assertThat(newWork(compile("east: {}, west: {}")))
                .containsExactly(NewWorkPolicy.ALWAYS, NewWorkPolicy.ALWAYS, NewWorkPolicy.NEVER);
        assertThat(newWork(compile("east: { drain: true }, west: {}")))
                .containsExactly(NewWorkPolicy.IN_NEED, NewWorkPolicy.ALWAYS, NewWorkPolicy.NEVER);
        assertThat(newWork(compile("east: {}, west: { drain: true }")))
                .containsExactly(NewWorkPolicy.ALWAYS, NewWorkPolicy.ALWAYS, NewWorkPolicy.NEVER);
    }
}
