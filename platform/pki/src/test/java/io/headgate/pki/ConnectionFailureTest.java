package io.headgate.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.cert.CertificateExpiredException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConnectionFailureTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:9001       | Connection refused
            finishConnect(..) failed with error(-111): Connection refused: east.example/[::1]:80 | Connection refused
            recvAddress(..) failed with error(-104): Connection reset by peer                    | Connection reset by peer
            error:10000415:SSL routines:OPENSSL_internal:SSLV3_ALERT_CERTIFICATE_EXPIRED         | SSLV3_ALERT_CERTIFICATE_EXPIRED
            10.0.0.1:2379: no answer (expected: https://10.0.0.1:2379)                           | 10.0.0.1:2379: no answer (expected: https://10.0.0.1:2379)
            """)
    void theWordsThatMatterAreLeft(String message, String words) {
        assertThat(ConnectionFailure.words(new IOException(message))).isEqualTo(words);
    }

    @Test
    void theFirstCauseIsTold() {
        var expired = new CertificateExpiredException("NotAfter: Fri Dec 11 00:29:57 UTC 2026");
        assertThat(ConnectionFailure.root(new IOException("io exception", new IOException("handshake", expired))))
                .isEqualTo("a certificate has expired, or a clock is wrong: NotAfter: Fri Dec 11 00:29:57 UTC 2026");
        assertThat(ConnectionFailure.root(new IOException())).isEqualTo("java.io.IOException");
    }
}
