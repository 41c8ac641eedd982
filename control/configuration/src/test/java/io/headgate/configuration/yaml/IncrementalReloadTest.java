package io.headgate.configuration.yaml;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.ReferencedFiles;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.route.VirtualHost;
import io.headgate.proxy.upstream.Pool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Checks that a node reads and compiles only the changed parts of a configuration, with no observable difference in the
 * result.
 */
class IncrementalReloadTest {
    private static final List<String> ROUTES = List.of(
            "{\"routes\":[{\"pool\":\"p0\"}]}",
            "{\"routes\":[{\"name\":\"a\",\"match\":{\"path\":\"/a\"},"
                    + "\"pool\":\"p1\"},{\"respond\":{\"status\":204}}]}",
            "{\"routes\":[{\"split\":{\"p0\":1,\"p1\":0}}]}",
            "{\"routes\":[{\"pool\":\"p0\"},{\"pool\":\"p1\"}]}",
            "{\"dns\":{\"sites\":[\"east\"]},\"routes\":[{\"pool\":\"p0\"}]}",
            "{\"mirror\":\"p1\",\"routes\":[{\"pool\":\"p0\"}]}",
            "{\"mirror\":\"p1\",\"headers\":{},\"routes\":[{\"pool\":\"p0\",\"mirror\":false}]}",
            "{\"routes\":[{\"pool\":\"p0\",\"mirror\":\"p1\"}]}",
            "{\"aliases\":[\"c.example\"],"
                    + "\"routes\":[{\"listeners\":[\"www\"],\"pool\":\"p1\"},{\"pool\":\"p0\"}]}",
            "{\"routes\":[]}");
    private static final List<String> POOLS = List.of(
            "{\"endpoints\":{\"east\":[\"127.0.0.1:1\"],\"west\":[\"127.0.0.1:2\"]}}",
            "{\"endpoints\":[\"127.0.0.1:3\"]}",
            "{\"endpoints\":[]}");
    private static final List<String> SITES =
            List.of("{\"addresses\":[\"192.0.2.1\"]}", "{\"addresses\":[\"192.0.2.1\"],\"drain\":true}", "{}");
    private static final Map<String, List<String>> TEXTS = Map.of(
            "hosts/a.example", ROUTES,
            "hosts/b.example", ROUTES,
            "listeners/www", List.of("{\"bind\":\"127.0.0.1:81\"}"),
            "pools/p0", POOLS,
            "pools/p1", POOLS,
            "sites/east", SITES,
            "sites/west", SITES);

    private final ConfigCache before = new ConfigCache();
    private final SnapshotCompiler compiler =
            new SnapshotCompiler("east", PersistenceSecretSource.lasting(new byte[32]));

    private static ConfigResult read(SortedMap<ConfigObjectId, Member> objects, ConfigCache accepted) {
        return ConfigReader.read(
                ConfigObjects.join(SourcePosition.wholeFile("shared"), objects),
                new ReferencedFiles(Path.of("/"), Instant.EPOCH, _ -> {}, accepted));
    }

    @HegelTest(testCases = 300)
    void whatIsKeptOfTheLastConfigurationMakesNoDifference(TestCase tc) throws IOException {
        SortedMap<ConfigObjectId, Member> objects = new TreeMap<>();
        put(objects, "listeners/web", "{\"bind\":\"127.0.0.1:80\"}");
        TEXTS.forEach((id, texts) -> put(objects, id, texts.getFirst()));
        for (int changes = tc.draw(integers(1, 12), "changes"); changes > 0; changes--) {
            String id = tc.draw(sampledFrom(TEXTS.keySet().stream().sorted().toList()), "object");
            if (tc.draw(booleans(0.2), "is removed")) {
                objects.remove(ConfigObjectId.parse(id));
            } else {
                put(objects, id, tc.draw(sampledFrom(TEXTS.getOrDefault(id, List.of())), "text"));
            }
            ConfigResult read = read(objects, before);
            assertThat(read).isEqualTo(read(objects, new ConfigCache()));
            if (read instanceof ConfigResult.Valid(var configuration, var _)) {
                ProxySnapshot kept = compiler.compile(configuration, 1);
                ProxySnapshot anew = new SnapshotCompiler("east", PersistenceSecretSource.lasting(new byte[32]))
                        .compile(configuration, 1);
                assertThat(shown(kept)).isEqualTo(shown(anew));
            }
        }
    }

    private static void put(SortedMap<ConfigObjectId, Member> objects, String id, String text) {
        objects.put(ConfigObjectId.parse(id), ConfigObjects.member(id, text));
    }

    /** Every route with where it leads, and that the pool there is the one that is served. */
    private static List<String> shown(ProxySnapshot snapshot) {
        Map<String, Pool> pools = new HashMap<>();
        snapshot.pools().forEach(pool -> pools.put(pool.name(), pool));
        List<String> shown = new ArrayList<>();
        for (VirtualHost host :
                ((HttpListener) snapshot.listeners().getFirst()).hosts().all()) {
            for (Route route : host.routes().all()) {
                List<String> named = switch (route.action()) {
                    case RouteAction.ToPool(var pool) -> List.of(pool);
                    case RouteAction.Split split -> split.pools();
                    default -> List.of();
                };
                assertThat(pools.keySet()).containsAll(named);
                shown.add(host.name() + " " + route.name() + " "
                        + named.stream()
                                .map(pools::get)
                                .map(pool -> pool.plan().endpoints().toString())
                                .toList());
            }
        }
        return shown;
    }

    @Test
    void whatHasNotChangedIsNotCompiledAgain() throws IOException {
        SortedMap<ConfigObjectId, Member> objects = new TreeMap<>();
        put(objects, "listeners/web", "{\"bind\":\"127.0.0.1:80\"}");
        TEXTS.forEach((id, texts) -> put(objects, id, texts.getFirst()));
        VirtualHost first = host(objects, "a.example");
        put(objects, "hosts/b.example", ROUTES.get(1));
        assertThat(host(objects, "a.example")).isSameAs(first);
        put(objects, "pools/p0", POOLS.get(1));
        assertThat(host(objects, "a.example")).isSameAs(first);
        put(objects, "pools/p0", "{\"protocol\":\"uwsgi\",\"endpoints\":[\"127.0.0.1:3\"]}");
        assertThat(host(objects, "a.example")).isNotSameAs(first);
    }

    private VirtualHost host(SortedMap<ConfigObjectId, Member> objects, String name) throws IOException {
        var valid = (ConfigResult.Valid) read(objects, before);
        var listener = (HttpListener)
                compiler.compile(valid.configuration(), 1).listeners().getFirst();
        return listener.hosts().all().stream()
                .filter(host -> host.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
