package io.headgate.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;

/**
 * A P-256 key and its certificate, made by {@code openssl}, that can issue further certificates and CRLs. The files are
 * {@code NAME.pem} and {@code NAME.key}. Certificates are valid for ten days and have only the extensions asked for.
 */
public record OpenSslCa(Path directory, String name) {
    /** The extension of a certificate that may issue others. */
    public static final String CA = "basicConstraints=critical,CA:true";

    private static final String P_256 = "ec -pkeyopt ec_paramgen_curve:P-256";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    /** Creates a self-signed certificate. Extensions have the syntax of {@code -addext}. */
    public static OpenSslCa selfSigned(Path directory, String name, String... extensions) {
        return new OpenSslCa(directory, name).create(P_256, List.of(), extensions);
    }

    public OpenSslCa issue(String subject, String... extensions) {
        return issueWithKey(P_256, subject, extensions);
    }

    /** Issues a certificate for another type of key, which has the syntax of {@code -newkey}. */
    public OpenSslCa issueWithKey(String keyType, String subject, String... extensions) {
        return new OpenSslCa(directory, subject)
                .create(keyType, List.of("-CA", certificate().toString(), "-CAkey", key().toString()), extensions);
    }

    private OpenSslCa create(String keyType, List<String> signer, String... extensions) {
        Counterparts.require("openssl");
        List<String> command = words("req -x509 -config /dev/null -newkey " + keyType + " -noenc"
                + " -days 10 -subj /CN=%1$s -set_serial 0x%2$s -keyout %1$s.key -out %1$s.pem"
                        .formatted(name, serial()));
        command.addAll(signer);
        for (String extension : extensions) {
            command.addAll(List.of("-addext", extension));
        }
        run(command);
        return this;
    }

    public Path certificate() {
        return directory.resolve(name + ".pem");
    }

    public Path key() {
        return directory.resolve(name + ".key");
    }

    /** Returns a CRL as PEM. */
    public String crl(Instant nextUpdate, OpenSslCa... revoked) throws IOException {
        return crl(nextUpdate, "", revoked);
    }

    /** Returns a CRL with extensions, given as lines of OpenSSL's configuration. */
    public String crl(Instant nextUpdate, String extensions, OpenSslCa... revoked) throws IOException {
        var index = new StringBuilder();
        for (OpenSslCa entry : revoked) {
            index.append("R\t491231000000Z\t200101000000Z\t" + entry.serial() + "\tunknown\t/CN=" + entry.name + "\n");
        }
        Files.writeString(directory.resolve("index.txt"), index);
        Files.writeString(directory.resolve("ca.cnf"), """
                [ca]
                default_ca = own
                [own]
                database = index.txt
                default_md = sha256
                crl_extensions = extensions
                [extensions]
                authorityKeyIdentifier = issuer:always
                """ + extensions + "\n");
        run(words(("ca -gencrl -config ca.cnf -cert %1$s.pem -keyfile %1$s.key -out crl.out"
                        + " -crl_lastupdate 20200101000000Z -crl_nextupdate %2$s")
                .formatted(name, TIME.format(nextUpdate))));
        return Files.readString(directory.resolve("crl.out"));
    }

    private String serial() {
        return "10%08X".formatted(name.hashCode());
    }

    private static List<String> words(String arguments) {
        return new ArrayList<>(List.of(("openssl " + arguments).split(" ", -1)));
    }

    private void run(List<String> command) {
        try {
            Process process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new AssertionError(command + " failed: " + output);
            }
        } catch (IOException e) {
            throw new AssertionError(command + " failed", e);
        }
    }
}
