package io.headgate.fleet.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import io.headgate.base.Sha256;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.file.AllowedDirectories;
import io.headgate.configuration.file.ExposurePolicy;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigDiff;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.read.ReferencedFiles;
import io.headgate.configuration.read.TopLevelReader.Scope;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.dns.wire.IpAddress;
import io.headgate.fleet.NodeOverrides;
import io.headgate.fleet.SharedConfigReader;
import io.headgate.fleet.carry.CarriedFile;
import io.headgate.fleet.carry.CarriedFileDirectory;
import io.headgate.fleet.carry.SealingRecipient;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigEditor.Outcome;
import io.headgate.fleet.config.ConfigRepository.Difference;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.store.EphemeralMember;
import io.headgate.store.MemberStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Carried files from the operator's editor, through a store, to the reader of a node. */
@Tag("slow")
final class CarriedFilesTest {
    private static final Attribution SIGNATURE = new Attribution("2026-12-18T00:00:00Z", "me@here", "");
    private static final String SECRET = "correct-horse-battery-staple-0123456789";
    private static final String ZONE = "$TTL 60\n@ SOA ns.example.net. me 1 1h 1h 1w 60\n@ NS ns.example.net.\n";
    private static final String BASE = """
            sites: { east: { addresses: [192.0.2.1] }, west: { addresses: [192.0.2.2] } }
            listeners: { web: { bind: "127.0.0.1:8080" } }
            hosts: { "*": { routes: [{ pool: api }] } }
            pools: { api: { endpoints: { east: ["127.0.0.1:1"], west: ["127.0.0.1:2"] } } }
            """;
    private static final String JWT =
            "authenticators: { a: { jwt: { issuer: me, audience: any, secret-file: secret } } }";
    private static final String SCALING = "scaling: { api: { pool: api, max-replicas: 2, %s } }";

    private final EphemeralMember member = new EphemeralMember();
    private final MemberStore store = new MemberStore(member, Duration.ofSeconds(20));
    private final ConfigRepository repository = new ConfigRepository(store);

    @TempDir
    private Path directory = Path.of("");

    /** The node's file, which allows the shared configuration to read and expose anything. */
    private record Node(@Nullable SealingKeys sealingKeys) implements NodeOverrides {
        @Override
        public AllowedDirectories files() {
            return new AllowedDirectories(List.of(Path.of("/")), "node.yaml");
        }

        @Override
        public ExposurePolicy exposure() {
            return new ExposurePolicy(files(), List.of(), List.of(), null);
        }

        @Override
        public List<IpAddress> addresses() {
            return List.of();
        }

        @Override
        public Mapping over(Mapping shared) {
            return shared;
        }
    }

    @BeforeEach
    void start() throws IOException {
        SealingKeys.append(keyFile());
        report("edge", keys());
        write("secret", SECRET);
        write("page.html", "sorry");
        apply(BASE);
    }

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    @Test
    void otherEditsKeepTheFilesUntilNothingNamesThem() throws IOException {
        write("zone", ZONE + "$INCLUDE more/hosts\n");
        write("more/hosts", "www A 192.0.2.1\n");
        write("networks", "10.0.0.0/8 east\n");
        carry("dns: { bind: [\"127.0.0.1:53\"], maps: { m: { file:"
                + " networks } }, zones: { a.test: { file: ./zone } } }");
        var elsewhere = new ConfigEditor(repository, ConfigFiles.elsewhere(directory.resolve("nowhere")));

        elsewhere.apply(List.of(new ConfigChange.Drain("east", SiteDrain.part(50))), false, SIGNATURE);
        Outcome pruned = elsewhere.apply(
                new EditRequest(
                        ConfigObjects.split(elsewhere.document(repository.newest(), Set.of())),
                        Set.of(),
                        true,
                        null,
                        false),
                SIGNATURE);

        assertThat(pruned.diffs()).isEmpty();
        assertThat(pruned.warnings()).noneMatch(warning -> warning.kind() == ConfigProblem.Kind.FILE);
        assertThat(fileIds()).containsExactly("files/more/hosts", "files/networks", "files/zone");
        assertThat(problemsOnNode()).isEmpty();
        assertThat(ConfigDiff.text(remove("dns").diffs())).contains("- files/more/hosts");
        assertThat(fileIds()).isEmpty();
    }

    @Test
    void theFileOfAHeaderIsSealedAndAPasswordFileCannotBecomeOne() throws IOException {
        String edits = "{ set: { x-key: { file: secret } } }";
        carry("hosts: { b.test: { routes: [{ pool: api, headers: { request: " + edits + " } }] } }");
        assertThat(text("files/secret")).doesNotContain(SECRET).contains("hosts value-file");
        assertThat(problemsOnNode()).isEmpty();

        write("users", "ada:{PLAIN}secret");
        carry("authenticators: { staff: { basic: { file: users } } }");
        String sending = "authenticators: { f: { forward: { pool: api, path: /, request-headers:"
                + " { set: { x-key: { file: users } } } } } }";
        assertThatThrownBy(() -> apply(sending)).hasMessageContaining("carried for another use");
    }

    @Test
    void aRemovedFileIsExpectedOnTheNodeAgain() throws IOException {
        carry(page("page.html"));
        assertThat(problemsOnNode()).isEmpty();
        remove("files/page.html");
        assertThat(problemsOnNode()).contains("page.html does not exist");
    }

    @Test
    void aFileThatChangedAfterTheBaseRevisionIsNotOverwritten() throws IOException {
        long base = carry(page("page.html")).after().number();
        write("page.html", "theirs");
        assertThat(ConfigDiff.text(carry(page("page.html")).diffs())).contains("~ files/page.html", "bytes: 5 -> 6");
        write("page.html", "mine");
        var request = new EditRequest(ConfigFiles.objects("a.yaml", page("page.html")), Set.of(), false, base, false);
        assertThatThrownBy(() -> editor().apply(request.carrying(() -> new byte[1]), SIGNATURE))
                .hasMessageContaining("files/page.html: changed at revision 3");
    }

    @Test
    void aSecretIsStoredSealedAndLeavesNothingToTestAGuessAgainst() throws IOException {
        carry(JWT);
        String stored = text("files/secret");
        assertThat(stored)
                .doesNotContain(SECRET, HexFormat.of().formatHex(Sha256.of(SECRET)))
                .doesNotContain(Base64.getEncoder().encodeToString(SECRET.getBytes(UTF_8)));
        assertThat(carry(JWT).diffs()).isEmpty();

        // Without the first operator's key, the right content is not recognised.
        Outcome other = editor().apply(request(JWT).carrying(() -> new byte[] {2}), SIGNATURE);
        assertThat(ConfigDiff.text(other.diffs())).isEqualTo("~ files/secret\n");

        write("secret", SECRET + "longer");
        assertThat(ConfigDiff.text(carry(JWT).diffs())).isEqualTo("~ files/secret\n");
        assertThat(text("files/secret")).hasSameSizeAs(stored);
        assertThat(problemsOnNode()).isEmpty();
        assertThat(Files.readString(unpacked("secret"))).isEqualTo(SECRET + "longer");
        assertThat(PrivateFiles.isPrivate(unpacked("secret"))).isTrue();
    }

    @Test
    void aLaterRevisionCannotServeQuoteOrSendASecret() throws IOException {
        long good = carry(JWT).after().number();
        assertThat(problemsOnNode()).isEmpty();
        Path unpacked = unpacked("secret");
        for (String name : List.of("secret", "x/../secret", unpacked.toString())) {
            for (String yaml : List.of(
                    page(name),
                    zone(name),
                    "maps: { m: { key: \"${host}\", file: " + name + " } }",
                    "dns: { bind: [\"127.0.0.1:53\"], maps: { m: { file: " + name
                            + " } }, zones: { a.test: { name-servers: [ns.b.test.] } } }",
                    "hosts: { b.test: { routes: [{ files: { root: " + name + " } }] } }",
                    prometheus(name))) {
                if (!name.startsWith("/")) {
                    assertThatThrownBy(() -> apply(yaml)).as(yaml).hasMessageContaining("carried");
                }
                force(yaml);
                assertThat(problemsOnNode()).as(yaml).contains("carried").doesNotContain("horse");
                editor().rollback(good, true, SIGNATURE);
            }
        }
        assertThatThrownBy(() -> carry(page("secret"))).hasMessageContaining("never served or quoted");
        assertThatThrownBy(() -> carry(prometheus("secret") + "\n" + page("secret")))
                .hasMessageContaining("holds a private key or credentials");
    }

    @Test
    void noZoneFileIncludesASecretAndACarriedOneIncludesNoFileOfTheNode() throws IOException {
        carry(JWT);
        assertThat(problemsOnNode()).isEmpty();
        Path own =
                Files.writeString(directory.resolve("node/own.zone"), ZONE + "$INCLUDE " + unpacked("secret") + "\n");
        force(zone(own.toString()));
        assertThat(problemsOnNode()).contains("cannot be included").doesNotContain("horse");

        for (String name : List.of("secret", own.toString(), "../own.zone")) {
            String zone = ZONE + "$INCLUDE " + name + "\n";
            write("zone", zone);
            assertThatThrownBy(() -> carry(zone("zone"))).isInstanceOf(ConfigRejectedException.class);

            // The same content, as an error page, is not parsed by the editor.
            apply(zone("missing"));
            carry(page("zone"));
            force(zone("zone"));
            assertThat(problemsOnNode()).contains("carried").doesNotContain("horse");
        }
    }

    @Test
    void aSecretDoesNotOpenUnderAnotherNameOrForOtherUses() throws IOException {
        carry(JWT);
        String stored = text("files/secret");
        force(prometheus("token"));
        commit(Map.of("files/token", stored.replace("authenticators secret-file", "scaling token-file")));
        assertThat(problemsOnNode()).contains("token is damaged");
        force(prometheus("secret"));
        commit(Map.of("files/secret", stored.replace("\"uses\":[", "\"uses\":[\"scaling token-file\",")));
        assertThat(problemsOnNode()).contains("secret is damaged");
    }

    @Test
    void anObjectInTheStoreSelectsNoFileOfTheOperatorAndGainsNoUse() throws IOException {
        force(page("secret"));
        carry(BASE);
        assertThat(fileIds()).isEmpty();
        remove("hosts/b.test");

        force(prometheus("secret"));
        assertThatThrownBy(() -> carry(JWT)).hasMessageContaining("carried for another use");
    }

    @Test
    void aCarriedFileStaysInItsOwnNamespace() throws IOException {
        Path outside = Files.writeString(directory.resolve("outside"), "private");
        Files.createSymbolicLink(directory.resolve("work/link"), outside);
        assertThatThrownBy(() -> carry(page("../outside"))).hasMessageContaining("cannot be carried");
        assertThatThrownBy(() -> carry(page("link"))).hasMessageContaining("link to a file outside");
        assertThatThrownBy(() -> carry(page("absent"))).hasMessageContaining("does not exist");
        assertThat(carry(page(outside.toString())).warnings().toString()).contains("never carried");
        assertThat(fileIds()).isEmpty();

        write("keys", "not the node's");
        String own = Files.readString(keyFile());
        carry(page("keys"));
        commit(Map.of("files/../../../keys", text("files/keys"), "files/" + outside, text("files/keys")));
        assertThat(problemsOnNode()).isEmpty();
        force(page(outside.toString()));
        assertThat(problemsOnNode()).isEmpty();
        assertThat(keyFile()).hasContent(own);
        assertThat(outside).hasContent("private");
    }

    @Test
    void theNodeFileNeverNamesACarriedFile() throws IOException {
        carry(page("page.html"));
        // The name of the source is what marks a value as the node owner's.
        var own = ConfigObjects.join(
                SourcePosition.wholeFile("node.yaml"),
                ConfigFiles.objects(
                        "node.yaml",
                        BASE.replace(
                                "hosts: { \"*\": {",
                                "hosts: { \"*\": { error-pages: [{ status: [503], file: page.html }],")));
        var carried = new CarriedFileDirectory(directory.resolve("node/data"), objects(), _ -> Optional.empty(), null);
        ConfigResult result = ConfigReader.read(
                own,
                ReferencedFiles.beside(directory.resolve("node/node.yaml"), _ -> {})
                        .exposing(new Node(null).exposure())
                        .carrying(carried));
        assertThat(result.toString()).contains("page.html does not exist");
    }

    @Test
    void programsAndKubeconfigsAreNeverCarried() throws IOException {
        Files.setPosixFilePermissions(write("tool", "#!/bin/sh\n"), PosixFilePermissions.fromString("rwx------"));
        for (String actuator :
                List.of("exec: { command: [./tool] }", "kubernetes: { deployment: a, kubeconfig: tool }")) {
            String yaml = SCALING.formatted("replica: { requests: 1 }, actuator: { " + actuator + " }");
            assertThat(carry(yaml).warnings().toString()).contains("is never carried");
            assertThat(fileIds()).isEmpty();
            assertThatThrownBy(() -> carry(page("tool")))
                    .hasMessageMatching("(?s).*(cannot be a program|credentials).*");

            remove("scaling/api");
            carry(page("tool"));
            force(yaml);
            assertThat(problemsOnNode()).contains("tool is a carried file, so it cannot be");
            remove("hosts/b.test");
        }
    }

    @Test
    void aPrivateKeyIsSealedWhereverItIsNamed() throws Exception {
        CertifiedKey key = CertificateIssuer.selfSigned("a", List.of("a.test"), Instant.now(), Duration.ofDays(90));
        write("both.pem", key.certificatesPem() + key.keyPem());
        write("ca.pem", key.certificatesPem());
        String pool = "pools: { b: { endpoints: [\"127.0.0.1:1\"], tls: { ca: %s } } }";
        assertThatThrownBy(() -> carry(page("both.pem"))).hasMessageContaining("never served");
        carry(pool.formatted("both.pem"));
        assertThat(CarriedFile.summary(text("files/both.pem"))).containsKey("secret");
        carry(pool.formatted("ca.pem, cert: both.pem"));
        assertThat(CarriedFile.summary(text("files/ca.pem"))).containsKey("bytes");
        assertThat(problemsOnNode()).isEmpty();
    }

    @Test
    void theAutoscalerGetsThePathOfACarriedToken() throws IOException {
        carry(prometheus("secret"));
        var scaling = ((ConfigResult.Valid) readOnNode(keys()))
                .configuration()
                .all(ObjectKind.SCALING)
                .getFirst();
        assertThat(Objects.requireNonNull(scaling.metrics()).tokenFile())
                .isEqualTo(unpacked("secret").toString());
    }

    @Test
    void secretsMoveToTheNewestKeyThatEveryNodeHas() throws IOException {
        SealingKeys old = keys();
        long first = carry(JWT).after().number();
        report("slow", old);
        String added = SealingKeys.append(keyFile());
        report("edge", keys());
        assertThat(carry(JWT).diffs()).isEmpty();

        report("slow", keys());
        assertThat(ConfigDiff.text(carry(JWT).diffs())).contains("sealing-key", added);
        assertThat(readOnNode(old).toString()).contains("sealed with the key " + added + ", which this node lacks");
        assertThat(editor().previewRollback(first, null, /* force= */ true).diffs())
                .hasSize(1);

        Files.writeString(keyFile(), Files.readAllLines(keyFile()).getLast());
        report("edge", keys());
        assertThatThrownBy(() -> editor().rollback(first, true, SIGNATURE))
                .hasMessageContaining("these nodes lack: edge");
        assertThat(problemsOnNode()).isEmpty();
    }

    @Test
    void secretsNeedAPublicKeyOnWhichAllNodesAgree() throws IOException {
        report("bare", null);
        assertThatThrownBy(() -> carry(JWT)).hasMessageContaining("bare has none");
        carry(page("page.html"));

        SealingKeys.append(directory.resolve("other"));
        String publicKey = SealingKeys.read(directory.resolve("other"))
                .recipients()
                .getFirst()
                .publicKey();
        var substitute = new SealingRecipient(keys().ids().getFirst(), publicKey);
        put(NodeReport.builder("bare", "id")
                .sealingPublicKeys(List.of(substitute))
                .build());
        assertThatThrownBy(() -> carry(JWT)).hasMessageContaining("no sealing key in common");

        store.delete(NodeReport.KEYS);
        assertThatThrownBy(() -> carry(JWT)).hasMessageContaining("no running node");
    }

    @Test
    void nothingIsCarriedWhileANodeRunsAnEarlierRelease() {
        put(NodeReport.builder("old", "id").featureLevel(2).build());
        for (String yaml : List.of(page("page.html"), JWT)) {
            assertThatThrownBy(() -> carry(yaml)).hasMessageContaining("earlier release: old");
        }
        assertThat(repository.number()).isEqualTo(1);
    }

    @Test
    void sizesAreBoundedForEachFileAndInTotal() throws IOException {
        var maps = new StringBuilder("authenticators:\n");
        var random = new Random(1);
        for (int i = 0; i < 7; i++) {
            byte[] noise = new byte[330 << 10];
            random.nextBytes(noise);
            write("users" + i, "# " + HexFormat.of().formatHex(noise) + "\nann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=\n");
            maps.append("  a%d: { basic: { file: users%1$d } }\n".formatted(i));
            if (i == 2) {
                // This needs several transactions.
                carry(maps.toString());
                assertThat(problemsOnNode()).isEmpty();
            }
        }
        assertThatThrownBy(() -> carry(maps.toString())).hasMessageContaining("4 MiB after compression");
        write("users0", "# " + "x".repeat(710 << 10) + "\nann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=\n");
        assertThatThrownBy(() -> carry(maps.toString())).hasMessageContaining("users0 is too large to carry");
        assertThat(fileIds()).hasSize(3);
    }

    @Test
    void oldVersionsArePrunedWithTheirRevisions() throws IOException {
        var small = new ConfigRepository(store, new RevisionLimits(2, 1, 256, 256 << 10, 512 << 10, 100));
        for (int version = 0; version < 5; version++) {
            write("page.html", "version " + version);
            small.collectGarbage(carry(page("page.html")).after());
        }
        assertThat(store.range(ConfigStoreKeys.FILES, 0)).hasSize(2);
        assertThat(problemsOnNode()).isEmpty();
    }

    private static String page(String file) {
        return "hosts: { b.test: { error-pages: [{ status: [503], file: " + file + " }], routes: [{ pool: api }] } }";
    }

    private static String zone(String file) {
        return "dns: { bind: [\"127.0.0.1:53\"], zones: { a.test: { file: " + file + " } } }";
    }

    private static String prometheus(String tokenFile) {
        return SCALING.formatted(
                "replica: { cpu: 1 }, metrics: { prometheus: \"http://127.0.0.1:1\", cpu: up, token-file: " + tokenFile
                        + " }");
    }

    private Path write(String name, String text) throws IOException {
        Path file = directory.resolve("work").resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private Path keyFile() {
        return directory.resolve("node/keys");
    }

    private SealingKeys keys() throws IOException {
        return SealingKeys.read(keyFile());
    }

    private void report(String node, @Nullable SealingKeys keys) {
        put(NodeReport.builder(node, "id").build().sealingWith(keys));
    }

    private void put(NodeReport report) {
        store.put(report.key(), report.value());
    }

    private ConfigEditor editor() {
        return new ConfigEditor(repository, ConfigFiles.elsewhere(directory.resolve("work")));
    }

    private static EditRequest request(String yaml) {
        return new EditRequest(ConfigFiles.objects("a.yaml", yaml), Set.of(), false, null, false);
    }

    /** Applies on a machine that has no files. */
    private void apply(String yaml) {
        new ConfigEditor(repository, ConfigFiles.elsewhere(directory.resolve("nowhere")))
                .apply(request(yaml), SIGNATURE);
    }

    private Outcome carry(String yaml) {
        return editor().apply(request(yaml).carrying(() -> new byte[] {1}), SIGNATURE);
    }

    private Outcome remove(String id) {
        return editor().apply(
                        new EditRequest(new TreeMap<>(), Set.of(ConfigObjectId.parse(id)), false, null, false),
                        SIGNATURE);
    }

    /** Commits objects without the editor's checks, as any writer of the store can. */
    private void force(String yaml) {
        Map<String, String> texts = new HashMap<>();
        ConfigFiles.objects("a.yaml", yaml)
                .forEach((id, object) -> texts.put(id.toString(), ConfigObjects.text(object.value())));
        commit(texts);
    }

    private void commit(Map<String, String> texts) {
        SortedMap<ConfigObjectId, String> written = new TreeMap<>();
        texts.forEach((id, text) -> written.put(ConfigObjectId.parse(id), text));
        repository.commit(SIGNATURE.time(), "other", "", _ -> new Difference(written, Set.of()));
    }

    private SortedMap<String, String> objects() {
        ConfigRevision newest = repository.newest();
        SortedMap<String, String> objects = new TreeMap<>();
        repository.texts(newest, newest.ids()).forEach((id, text) -> objects.put(id.toString(), text));
        return objects;
    }

    private String text(String id) {
        return Objects.requireNonNull(objects().get(id));
    }

    private List<String> fileIds() {
        return CarriedFileEdit.ids(repository.newest()).stream()
                .map(ConfigObjectId::toString)
                .toList();
    }

    private ConfigResult readOnNode(SealingKeys keys) throws IOException {
        Path data = Files.createDirectories(directory.resolve("node/data"));
        var copy = LocalConfigCopy.of(repository.newest(), objects(), FleetSecrets.first("00".repeat(32)));
        Files.writeString(data.resolve("shared-configuration.json"), Json.line(copy));
        return new SharedConfigReader(() -> new Node(keys), Scope.COMPLETE, directory.resolve("node/node.yaml"), data)
                .readLocalCopy()
                .orElseThrow();
    }

    private String problemsOnNode() throws IOException {
        return readOnNode(keys()) instanceof ConfigResult.Invalid(var problems) ? problems.toString() : "";
    }

    private Path unpacked(String name) throws IOException {
        try (var files = Files.walk(directory.resolve("node/data/carried"))) {
            return files.filter(file -> file.endsWith(name)).findFirst().orElseThrow();
        }
    }
}
