package io.headgate.sandbox;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.pki.CertifiedKey;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes programs in a sandbox trust the egress stub's CA in addition to this machine's CAs. The trust stores of the
 * system and of its Java installations are replaced by copies with that CA added, so programs need no special
 * configuration. Environment variables cover programs that bundle their own CA list.
 *
 * @param replaced the files of this machine, without links, and what stands for them
 * @param environment for who runs inside
 */
record SandboxTrustStores(Map<Path, Path> replaced, Map<String, String> environment) {
    private static final List<String> OWN_LISTS = List.of(
            "SSL_CERT_FILE",
            "CURL_CA_BUNDLE",
            "REQUESTS_CA_BUNDLE",
            "NODE_EXTRA_CA_CERTS",
            "GIT_SSL_CAINFO",
            "AWS_CA_BUNDLE",
            "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH");

    /** Every Java has it for its list, in which nothing is secret. */
    private static final char[] PASSWORD = "changeit".toCharArray();

    private static final Path JAVAS = Path.of("/usr/lib/jvm");

    /** Writes the files into a folder that everybody may read. */
    static SandboxTrustStores prepare(Path folder, CertifiedKey authority)
            throws IOException, GeneralSecurityException {
        Files.createDirectories(folder);
        Map<Path, Path> replaced = new LinkedHashMap<>();
        Path bundle = Files.writeString(folder.resolve("authorities.pem"), authority.certificatesPem());
        for (Path file : TrustedCas.systemFiles()) {
            if (Files.isRegularFile(file) && !replaced.containsKey(file.toRealPath())) {
                Path own = folder.resolve("authorities-" + replaced.size() + ".pem");
                String text = Files.readString(file, ISO_8859_1) + "\n" + authority.certificatesPem();
                replaced.put(file.toRealPath(), Files.writeString(own, text, ISO_8859_1));
                bundle = file;
            }
        }
        for (Path store : javaStores()) {
            Path own = folder.resolve("java-" + replaced.size());
            try {
                addTo(store, authority, own);
                replaced.put(store, own);
            } catch (IOException | GeneralSecurityException _) {
                // Somebody has given it another password. That Java distrusts the sink, and is found when it does.
            }
        }
        Map<String, String> environment = new LinkedHashMap<>();
        for (String variable : OWN_LISTS) {
            environment.put(variable, bundle.toString());
        }
        return new SandboxTrustStores(replaced, environment);
    }

    private static List<Path> javaStores() throws IOException {
        List<Path> homes = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"))));
        if (Files.isDirectory(JAVAS)) {
            try (DirectoryStream<Path> installed = Files.newDirectoryStream(JAVAS)) {
                installed.forEach(homes::add);
            }
        }
        List<Path> stores = new ArrayList<>();
        for (Path home : homes) {
            for (String place : List.of("lib/security/cacerts", "jre/lib/security/cacerts")) {
                Path store = home.resolve(place);
                if (Files.isRegularFile(store) && !stores.contains(store.toRealPath())) {
                    stores.add(store.toRealPath());
                }
            }
        }
        return stores;
    }

    /** In the old format, which every Java reads, and which has nothing to decrypt. */
    private static void addTo(Path store, CertifiedKey authority, Path own)
            throws IOException, GeneralSecurityException {
        KeyStore theirs = KeyStore.getInstance(store.toFile(), PASSWORD);
        KeyStore all = KeyStore.getInstance("JKS");
        all.load(null, null);
        for (String alias : Collections.list(theirs.aliases())) {
            if (theirs.isCertificateEntry(alias)) {
                all.setCertificateEntry(alias, theirs.getCertificate(alias));
            }
        }
        all.setCertificateEntry("headgate-rehearsal", authority.leaf());
        try (OutputStream out = Files.newOutputStream(own)) {
            all.store(out, PASSWORD);
        }
    }
}
