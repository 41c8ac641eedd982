package io.headgate.bench.proxy;

import io.headgate.bench.process.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The certificate that every proxy under test presents: ECDSA P-256, self-signed, for {@code 127.0.0.1}.
 *
 * @param chain PEM certificate
 * @param key PEM private key
 * @param both chain and key in one PEM, as HAProxy wants it
 */
public record BenchCertificate(Path chain, Path key, Path both) {
    /** The client's certificate and key, beside {@code chain}. */
    static final String CLIENT_FILE = "client.pem";

    /** Makes a new one in {@code folder} with the {@code openssl} command. */
    public static BenchCertificate create(Path folder) throws IOException, InterruptedException {
        var chain = folder.resolve("chain.pem");
        var key = folder.resolve("key.pem");
        generate(chain, key, "-subj", "/CN=localhost", "-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost");
        var both = folder.resolve("both.pem");
        Files.writeString(both, Files.readString(chain) + Files.readString(key));
        return new BenchCertificate(chain, key, both);
    }

    /** Signs a client certificate with this one. Subjects that start afterwards have a listener that requires it. */
    void issueClient() throws IOException, InterruptedException {
        Path client = chain.resolveSibling(CLIENT_FILE);
        generate(client, client, "-subj", "/CN=client", "-addext", "basicConstraints=CA:FALSE", "-CA", both.toString());
    }

    boolean hasClient() {
        return Files.exists(chain.resolveSibling(CLIENT_FILE));
    }

    private static void generate(Path certificate, Path key, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("openssl", "req", "-x509", "-nodes", "-days", "30"));
        command.addAll(List.of("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"));
        command.addAll(List.of("-out", certificate.toString(), "-keyout", key.toString()));
        command.addAll(List.of(options));
        ExternalCommand.output(command.toArray(String[]::new));
    }
}
