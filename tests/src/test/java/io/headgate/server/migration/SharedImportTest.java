package io.headgate.server.migration;

import static io.headgate.server.testing.RunningStore.headgate;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies the output of {@code headgate import} to a shared configuration that has another import. */
@Tag("slow")
final class SharedImportTest {
    private static final String SHOP = "server { listen 8601; deny 10.0.0.1; return 204; }";
    private static final String ADMIN = "server { listen 127.0.0.1:8080; server_name admin.test; return 204; }";

    @TempDir
    private Path directory = Path.of("");

    private RunningStore store;

    @BeforeEach
    void start() throws IOException {
        store = RunningStore.in(directory.resolve("store"));
    }

    @AfterEach
    void stop() {
        store.close();
    }

    private String imported(String format, String source) throws IOException {
        return headgate(
                        "import",
                        format,
                        Files.writeString(directory.resolve("source"), source).toString())
                .out();
    }

    private Run apply(String yaml, String... options) throws IOException {
        // As PowerShell saves redirected output.
        Path file = Files.writeString(directory.resolve("out.yaml"), yaml, UTF_16);
        Stream<String> command = Stream.of("apply", file.toString(), "--wait", "0s", "--endpoints", store.endpoint);
        return headgate(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    private void accepted(String yaml, String... options) throws IOException {
        Run run = apply(yaml, options);
        assertThat(run.exitCode()).as(run.toString()).isZero();
    }

    private String rejected(String yaml, String... options) throws IOException {
        String before = stored();
        Run run = apply(yaml, options);
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(1);
        assertThat(stored()).isEqualTo(before);
        return run.err();
    }

    private String stored() {
        return headgate("get", "--endpoints", store.endpoint).out();
    }

    @Test
    void anotherServerReplacesTheFirstOnlyWithPruneOrForce() throws IOException {
        accepted(imported("nginx", SHOP));
        String otherPort = imported("nginx", "server { listen 8602; return 200; }");
        String otherName = imported("nginx", "server { listen 8601; } server { listen 8601; server_name wiki.test; }");

        assertThat(rejected(otherPort)).contains("of another server", "replace hosts/*", "--prune");
        assertThat(rejected(otherName, "--dry-run")).contains("of another server", "replace hosts/*");

        accepted(otherName, "--force");
        accepted(otherPort, "--prune");
        assertThat(stored()).contains("8602").doesNotContain("8601", "wiki.test");
    }

    @Test
    void aNewVersionOfTheSameServerIsApplied() throws IOException {
        String named = SHOP.replace("deny", "server_name shop.test; deny");
        accepted(imported("nginx", named));
        String next = imported("nginx", named.replace("204", "410") + "server { listen 8602; server_name new.test; }");

        accepted(next);
        accepted(next.replace(":8601", ":80").replace(":8602", ":81"));

        assertThat(stored()).contains("410", "new.test", ":80").doesNotContain(":8601");
    }

    @Test
    void listenersWithTheSameNameAreToldApartByAddressesAndBackends() throws IOException {
        String source = """
            frontend web
              mode http
              bind %s:80
              default_backend %s
            backend %2$s
              mode http
              server one 10.0.0.1:80
            """;
        accepted(imported("haproxy", source.formatted("10.0.1.1", "shop")));

        assertThat(rejected(imported("haproxy", source.formatted("10.0.1.2", "wiki"))))
                .contains("replace listeners/");
    }

    @Test
    void sitesThatReplaceNothingAreAddedUnlessTheyWouldShareListeners() throws IOException {
        accepted(imported("caddy", "shop.test {\n respond shop\n}"));

        accepted(imported("caddy", "wiki.test {\n respond wiki\n}"));

        assertThat(stored()).contains("shop.test", "wiki.test");
        assertThat(rejected("""
                    # Imported from Caddyfile.
                    listeners: { private: { bind: "127.0.0.1:8602" } }
                    hosts: { admin.test: { routes: [{ respond: { status: 204 } }] } }
                    """)).contains("serve hosts/admin.test on listeners/http, listeners/https");
    }

    @Test
    void aPrivateSiteIsNotServedOnAListenerThatTheNewVersionLacks() throws IOException {
        accepted(imported("nginx", ADMIN + "server { listen 80; server_name www.test; return 200; }"));
        String next = imported("nginx", ADMIN);

        assertThat(rejected(next)).contains("would mix", "on listeners/http.");

        accepted(next, "--prune");
    }

    @Test
    void aPrivateSiteThatTheNewVersionLacksIsNotServedOnItsNewListener() throws IOException {
        accepted(imported("nginx", ADMIN + "server { listen 127.0.0.1:8080; server_name db.test; return 200; }"));
        accepted(imported("nginx", "keepalive_timeout 9s; " + ADMIN));
        String next = imported("nginx", ADMIN.replace("listen", "listen 80; listen"));

        assertThat(rejected(next)).contains("serve hosts/db.test on listeners/http.");

        accepted(next, "--remove", "hosts/db.test");
    }

    @Test
    void aFileThatIsNoImportReplacesAnyObject() throws IOException {
        accepted(imported("nginx", SHOP));

        accepted("""
            listeners: { private: { bind: "127.0.0.1:8602" } }
            hosts: { "*": { routes: [{ respond: { status: 418 } }] } }
            """);

        assertThat(stored()).contains("418");
    }
}
