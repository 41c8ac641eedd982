package io.headgate.dns.rollover;

import static io.headgate.dns.rollover.FakeKeys.APEX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.rollover.KeyFiles.Source;
import io.headgate.testkit.Counterparts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyFilesTest {
    private static final SigningKey KEY = SigningKey.generate(DnsKey.SECURE_ENTRY_POINT);

    private static Source file(String name, String text) {
        return new Source(name, text.getBytes(StandardCharsets.UTF_8));
    }

    private static Source file(Path path) throws Exception {
        return new Source(path.getFileName().toString(), Files.readAllBytes(path));
    }

    private static String pem(SigningKey key) {
        return "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key.pkcs8())
                + "\n-----END PRIVATE KEY-----\n";
    }

    private static String run(Path directory, String command) throws Exception {
        Process process = new ProcessBuilder(command.split(" +", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }

    /** Requires a KSK and a ZSK with their private halves, which survive the stored form. */
    private static void assertImportable(List<ImportedKey> keys, int algorithm) throws Exception {
        assertThat(keys).extracting(key -> key.key().flags()).containsExactlyInAnyOrder(256, 257);
        assertThat(keys).allMatch(key -> key.privateKey() != null && key.key().algorithm() == algorithm);
        KeyRing ring = KeyRequests.importKeys(null, APEX, RolloverSettings.DEFAULT, keys, 0, KeyRollover::generateKey);
        KeyRing opened = KeyRing.open(ring.state(), ring.secret());
        for (SigningKey key : opened.privateKeys()) {
            List<Source> again =
                    List.of(file("a", pem(key)), file("b", key.key().toString()));
            assertThat(KeyFiles.parse(APEX, again)).containsExactly(new ImportedKey(key.key(), key));
        }
    }

    @Test
    @Tag("slow")
    void allFilesOfBindsKeyPolicyCanBeGiven(@TempDir Path directory) throws Exception {
        Counterparts.require("dnssec-keygen");
        String name = run(directory, "dnssec-keygen -q -k default example.com");
        List<Source> files = new ArrayList<>();
        for (String suffix : List.of(".key", ".private", ".state")) {
            files.add(file(directory.resolve(name + suffix)));
        }

        assertThat(KeyFiles.parse(APEX, files)).singleElement().matches(key -> key.privateKey() != null);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {8, 10, 13, 14, 15})
    void bindsFilesAreRead(int algorithm, @TempDir Path directory) throws Exception {
        Counterparts.require("dnssec-keygen");
        List<Source> files = new ArrayList<>();
        List<Integer> tags = new ArrayList<>();
        for (String kind : List.of("-f KSK", "")) {
            String name = run(directory, "dnssec-keygen -q -b 1024 -a " + algorithm + " " + kind + " example.com");
            files.add(file(directory.resolve(name + ".private")));
            files.add(file(directory.resolve(name + ".key")));
            tags.add(Integer.parseInt(name.substring(name.lastIndexOf('+') + 1)));
        }
        List<ImportedKey> keys = KeyFiles.parse(APEX, files);
        assertThat(keys).extracting(key -> key.key().tag()).isEqualTo(tags);
        assertImportable(keys, algorithm);
        assertThatThrownBy(() -> KeyFiles.parse(APEX, List.of(files.getFirst(), files.getLast())))
                .hasMessageContaining(".private: the private key belongs to none");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {8, 10, 13, 14, 15})
    void knotsFilesAreRead(int algorithm, @TempDir Path directory) throws Exception {
        Counterparts.require("keymgr");
        String keymgr = "keymgr -D " + directory + " example.com ";
        var records = new StringBuilder();
        for (String kind : List.of("ksk=yes", "ksk=no")) {
            String size = algorithm < 13 ? " size=1024" : "";
            String id = run(directory, keymgr + "generate algorithm=" + algorithm + " " + kind + size);
            records.append(run(directory, keymgr + "dnskey " + id)).append('\n');
        }
        List<Source> files = new ArrayList<>(List.of(file("dnskeys", records.toString())));
        try (Stream<Path> pems = Files.list(directory.resolve("keys"))) {
            for (Path pem : pems.toList()) {
                files.add(file(pem));
            }
        }
        assertImportable(KeyFiles.parse(APEX, files), algorithm);
    }

    @Test
    void filesFromWindowsAndTheOutputOfDigAreRead() throws KeyRequestException {
        DnsKey other = SigningKey.generate(DnsKey.ZONE).key();
        String text = KEY.key().toString();
        String dig = "\uFEFF; <<>> DiG\r\nExample.COM. 3600 IN DNSKEY " + text.substring(0, 9) + "(\r\n "
                + text.substring(9, 30) + "\r\n " + text.substring(30) + " ) ; KSK\r\n"
                + "example.com. 3600 IN RRSIG DNSKEY 13 2 3600 1 1 1 example.com. AAAA\r\n"
                + "DNSKEY 13 2 3600 20270101000000 20261201000000 1 example.com. AAAA\r\n"
                + other + "\r\n";
        List<Source> files = List.of(file("a.pem", "\uFEFF" + pem(KEY).replace("\n", "\r\n")), file("dig", dig));
        assertThat(KeyFiles.parse(APEX, files))
                .containsExactly(new ImportedKey(KEY.key(), KEY), new ImportedKey(other, null));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ;~example.org. DNSKEY 257 3 13 AAAA  | f:2: the key belongs to example.org. (expected: example.com.)
            @ DNSKEY 385 3 13 AAAA               | f:1: flags: 385 (expected: 256 or 257)
            @ DNSKEY 257 2 13 AAAA               | f:1: protocol: 2 (expected: 3)
            @ DNSKEY 257 3 x AAAA                | f:1: algorithm: x (expected: 1..255)
            @ DNSKEY 257 3 13                    | f:1: the DNSKEY record is incomplete
            @ DNSKEY 257 3 13 A!AA               | f:1: the public key is malformed (expected: Base64)
            @ DNSKEY 257 3 13 AAAA               | f:1: the public key is not one of algorithm 13
            @ DNSKEY 257 3 8 AP//AQ==            | f:1: the public key is not one of algorithm 8
            ~@ DNSKEY ( 257                      | f:2: unclosed parenthesis
            example.com. DS 1 13 2 AB            | f: no key found (expected: DNSKEY records
            Private-key-format: v1.3~Algorithm: 7 (NSEC3RSASHA1) | f:2: algorithm: 7 (expected: 8, 10, 13, 14 or 15)
            Private-key-format: v1.3~Algorithm: 13                    | f: the field PrivateKey is missing
            Private-key-format: v1.3~Algorithm: 13~PrivateKey: SECRET! | f:3: the key is malformed (expected: Base64)
            Private-key-format: v1.3~Algorithm: 15~PrivateKey: SECRET | f:2: the key is not a valid one of algorithm 15
            Private-key-format: v1.3~Algorithm: 13~Label: pkcs11      | f:3: the key is in a hardware module
            Private-key-format: v1.3~Private-key-format: v1.3         | f:2: a second key starts here
            -----BEGIN ENCRYPTED PRIVATE KEY-----~SECRET              | f:1: this is not an unencrypted PKCS #8 key
            -----BEGIN PRIVATE KEY-----~SECRET                        | f:1: the key is incomplete
            -----BEGIN PRIVATE KEY-----~SECRET~-----END PRIVATE KEY----- | f:1: the key is damaged or of another type
            """)
    void anErrorNamesTheFileAndTheLineButNoSecret(String text, String message) {
        assertThatThrownBy(() -> KeyFiles.parse(APEX, List.of(file("f", text.replace('~', '\n')))))
                .isInstanceOf(KeyRequestException.class)
                .hasMessageStartingWith(message)
                .hasMessageNotContaining("SECRET");
    }
}
