package io.headgate.server.certificates;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.sealed.EntryNamespace;
import io.headgate.fleet.sealed.FleetStorage;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.secrets.Secret;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import io.headgate.pki.PemFile;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Searches text for a fleet's private keys and its sealing key, as raw bytes and in the usual encodings. Immutable. */
final class PrivateKeySearch {
    private static final int START_LENGTH = 4;

    /** The encodings by their starts. A fleet has thousands, too many to search its files for each in turn. */
    private final Map<String, List<String>> encodings = new HashMap<>();

    /**
     * Unseals the keys as a fourth node would.
     *
     * @param scratch a directory for that node's copy
     * @param awaited the start of an entry's key, for each kind of entry that must be among them
     */
    PrivateKeySearch(CertificateFleet fleet, Path scratch, String... awaited) throws Exception {
        var address = new StoreConnectionSettings(
                List.of(StoreEndpoint.parse(fleet.storeEndpoint()).orElseThrow()), /* tls= */ null);
        SealingKeys keys = SealingKeys.read(fleet.sealingKeys());
        Map<String, Secret> secrets = new ConcurrentHashMap<>();
        try (var storage = new FleetStorage(
                EntryNamespace.CERTIFICATES,
                "reader",
                new TaskSupervisor(),
                address,
                scratch,
                () -> keys,
                new EventLog(InstantSource.system()))) {
            storage.start((written, _) -> written.forEach((key, entry) -> {
                Secret secret = entry.secret();
                if (secret != null) {
                    secrets.put(key, secret);
                }
            }));
            for (String prefix : awaited) {
                fleet.await(
                        "the key of " + prefix,
                        () -> secrets.keySet().stream().anyMatch(key -> key.startsWith(prefix)));
            }
        }
        addEncoding("PRIVATE KEY");
        for (Secret secret : secrets.values()) {
            add(secret);
        }
        for (String line : Files.readAllLines(fleet.sealingKeys())) {
            String key = line.replaceFirst("#.*", "").strip();
            if (!key.isEmpty()) {
                encodingsOf(Base64.getDecoder().decode(key)).forEach(this::addEncoding);
            }
        }
    }

    /** Takes only the private scalar, because the rest of a key is also in its certificate. */
    private void add(Secret secret) throws IOException {
        var key = (ECPrivateKey) new PemFile(Path.of("key"), secret.pem()).privateKey();
        byte[] signed = key.getS().toByteArray();
        encodingsOf(Arrays.copyOfRange(signed, 1, signed.length)).forEach(this::addEncoding);
        addEncoding(key.getS().toString());
        assertThat(isFoundIn(secret.pem().replace("PRIVATE KEY", "")))
                .as("the search finds a key in its PEM form")
                .isTrue();
    }

    private void addEncoding(String encoding) {
        encodings
                .computeIfAbsent(encoding.substring(0, START_LENGTH), _ -> new ArrayList<>())
                .add(encoding);
    }

    private boolean isFoundIn(String wrapped) {
        String text = unwrap(wrapped);
        for (int at = 0; at + START_LENGTH <= text.length(); at++) {
            for (String encoding : encodings.getOrDefault(text.substring(at, at + START_LENGTH), List.of())) {
                if (text.startsWith(encoding, at)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<String> encodingsOf(byte[] secret) {
        List<String> all = new ArrayList<>();
        all.add(unwrap(new String(secret, ISO_8859_1)));
        all.add(HexFormat.of().formatHex(secret));
        all.add(HexFormat.of().withUpperCase().formatHex(secret));
        // Base64 encodes groups of three bytes, and the secret can start anywhere in a group.
        for (int skipped = 0; skipped < 3; skipped++) {
            byte[] groups = Arrays.copyOfRange(secret, skipped, skipped + 24);
            all.add(Base64.getEncoder().encodeToString(groups));
            all.add(Base64.getUrlEncoder().encodeToString(groups));
        }
        return all;
    }

    /** Removes line breaks, also those in a JSON string. */
    private static String unwrap(String text) {
        return text.replace("\n", "").replace("\\n", "");
    }

    void assertAbsentFrom(String place, String text) {
        assertThat(isFoundIn(text)).as("a private key is in " + place).isFalse();
    }
}
