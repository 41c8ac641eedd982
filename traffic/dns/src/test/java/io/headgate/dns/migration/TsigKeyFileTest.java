package io.headgate.dns.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.headgate.dns.transfer.TsigAlgorithm;
import io.headgate.dns.transfer.TsigKey;
import io.headgate.dns.wire.DnsName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TsigKeyFileTest {
    /** Has the characters that begin a comment. */
    private static final String SECRET = "//79/Pv6+fj39vX08/Lx8A==";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key \"xfr.example\" {\n\talgorithm hmac-sha256;\n\tsecret \"%s\";\n};\n",
                "# a\r\nkey xfr.example. { // b\r\n secret \"%s\"; /* c\n d */ algorithm \"HMAC-SHA256\";};",
                "hmac-sha256:xfr.example:%s\n",
                "\uFEFFxfr.example:%s\r\n",
                "xfr.example:%s"
            })
    void theFormatsOfBindAndKnotAreRead(String format) {
        assertThat(TsigKeyFile.parse(format.formatted(SECRET)))
                .isEqualTo(TsigKey.ofBase64(DnsName.parse("xfr.example"), TsigAlgorithm.HMAC_SHA256, SECRET));
    }

    @Test
    void aSecretMayBeWrapped() {
        var wrapped = SECRET.substring(0, 8) + "\r\n" + SECRET.substring(8) + "\n";

        assertThat(TsigKey.ofBase64(DnsName.ROOT, TsigAlgorithm.DEFAULT, wrapped))
                .isEqualTo(TsigKey.ofBase64(DnsName.ROOT, TsigAlgorithm.DEFAULT, SECRET));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s",
                "%s:name",
                "%s:name:hmac-sha256",
                "hmac-sha256:%s:name",
                "hmac-md5:name:%s",
                "name:%s!",
                "key a { algorithm %s; secret hmac-sha256; };",
                "key a { algorithm hmac-sha1; secret %1$s; }; key b { algorithm hmac-sha1; secret %1$s; };"
            })
    void anErrorDoesNotQuoteTheSecret(String format) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TsigKeyFile.parse(format.formatted("c2VjcmV0IQ==")))
                .withMessageNotContaining("c2VjcmV0");
    }
}
