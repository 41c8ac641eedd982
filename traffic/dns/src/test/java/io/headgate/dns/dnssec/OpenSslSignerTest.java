package io.headgate.dns.dnssec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.util.HexFormat;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OpenSslSignerTest {
    @Test
    void theJdkVerifiesWhatSeveralThreadsSignWithOneKey() throws Exception {
        assumeTrue(
                Stream.of("lib/x86_64-linux-gnu", "lib/aarch64-linux-gnu", "lib64")
                        .anyMatch(directory -> Files.exists(Path.of("/usr", directory, "libcrypto.so.3"))),
                "no OpenSSL 3");
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair pair = generator.generateKeyPair();
        OpenSslSigner signer = OpenSslSigner.of(pair.getPrivate().getEncoded()).orElseThrow();

        assertThat(IntStream.range(0, 100).parallel().filter(i -> verifies(signer, pair, (byte) i)))
                .hasSize(100);
    }

    private static boolean verifies(OpenSslSigner signer, KeyPair pair, byte... data) {
        try {
            Signature verifier = Signature.getInstance("SHA256withECDSAinP1363Format");
            verifier.initVerify(pair.getPublic());
            verifier.update(data);
            return verifier.verify(
                    signer.sign(MessageDigest.getInstance("SHA-256").digest(data)));
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void anInvalidKeyHasNoSigner() {
        assertThat(OpenSslSigner.of(new byte[] {0x30, 3, 2, 1, 0})).isEmpty();
    }

    @Test
    void shortNumbersArePaddedAndSignOctetsAreDropped() {
        String high = "80" + "11".repeat(31);
        String low = "22".repeat(30);

        assertThat(fixedWidth("3043" + "022100" + high + "021e" + low)).isEqualTo(high + "0000" + low);
        assertThat(fixedWidth("3043" + "021e" + low + "022100" + high)).isEqualTo("0000" + low + high);
    }

    private static String fixedWidth(String der) {
        return HexFormat.of().formatHex(OpenSslSigner.fixedWidth(HexFormat.of().parseHex(der)));
    }
}
