package io.headgate.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ErrorTextTest {
    private static String thrownBy(ThrowingCallable call) {
        return ErrorText.of(catchThrowable(call));
    }

    private static IOException ofLibrary(String message, Throwable cause) {
        var failure = new IOException(message, cause);
        failure.setStackTrace(new StackTraceElement[] {new StackTraceElement("org.example.Client", "call", "", 1)});
        return failure;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:9001 | Connection refused
            connect(..) failed: Connection refused: east.example/[::1]:80       | Connection refused
            connection timed out after 1000 ms: /127.0.0.1:9001                 | Connection timed out
            error:10000415:SSL routines:OPENSSL_internal:TLSV1_ALERT_UNKNOWN_CA | the peer sent the TLS alert unknown_ca
            (unknown_ca) Received fatal alert: unknown_ca                       | the peer sent the TLS alert unknown_ca
            not an SSL/TLS record: 48545450                                     | the peer does not speak TLS
            No subject alternative DNS name matching a.test found.     | the certificate is not valid for a.test
            No subject alternative names matching IP address ::1 found | the certificate is not valid for ::1
            Unable to initialize, java.io.IOException: Too short                | Unable to initialize, Too short
            a:2379: no response (expected: https://a:2379)     | a:2379: no response (expected: https://a:2379)
            """)
    void theWordingOfLibrariesIsRewritten(String message, String words) {
        assertThat(ErrorText.of(new ConnectException(message))).isEqualTo(words);
    }

    @Test
    void aFileErrorHasItsPathOnceAndItsReason(@TempDir Path directory) {
        Path file = directory.resolve("gone");
        assertThat(ErrorText.of(file, new AccessDeniedException(file.toString())))
                .isEqualTo("Permission denied");
        assertThat(ErrorText.of(file, new NoSuchFileException("/a"))).isEqualTo("/a: No such file or directory");
        assertThat(ErrorText.of(new DirectoryNotEmptyException("/a"))).isEqualTo("/a: directory not empty");
        assertThat(thrownBy(() -> new FileInputStream(file.toFile()).close()))
                .isEqualTo(file + ": No such file or directory");
        assertThat(thrownBy(() -> new ProcessBuilder(file.toString()).start()))
                .isEqualTo("cannot run " + file + ": No such file or directory");
    }

    @Test
    void wrappersAreSkipped() {
        var full = new ExecutionException(new UncheckedIOException(new IOException("No space left on device")));
        assertThat(ErrorText.of(new CompletionException(full))).isEqualTo("No space left on device");
        assertThat(ErrorText.isBug(new IllegalStateException(full))).isFalse();
        assertThat(ErrorText.of(ofLibrary("PKIX path building failed", new CertPathBuilderException("no path"))))
                .isEqualTo("the certificate is not signed by a trusted CA");
        assertThat(ErrorText.of(ofLibrary("handshake", new CertificateExpiredException("NotAfter: 2020"))))
                .isEqualTo("a certificate has expired, or a clock is wrong: NotAfter: 2020");
    }

    @Test
    void headgatesOwnMessageIsKeptWithItsLines() {
        String message = "cannot load a.yaml\nCheck /etc/a.yaml:14";
        assertThat(ErrorText.of(new IOException(message, new NoSuchFileException("a.yaml"))))
                .isEqualTo(message);
    }

    @Test
    void aMissingOrCrypticMessageIsReplaced() {
        assertThat(ErrorText.of(new IOException())).isEqualTo("I/O error");
        assertThat(ErrorText.of(new FileNotFoundException())).isEqualTo("No such file or directory");
        assertThat(ErrorText.of(new TimeoutException())).isEqualTo("timed out");
        assertThat(ErrorText.of(new UnknownHostException("a.test"))).isEqualTo("cannot resolve a.test");
        assertThat(ErrorText.of(new ConnectException().initCause(new ClosedChannelException())))
                .isEqualTo("the connection was refused, or there is no route");
        assertThat(thrownBy(() -> Integer.parseInt("ten"))).isEqualTo("\"ten\" is not a valid number");
    }

    @Test
    void whatAPeerControlsIsBounded() {
        assertThat(ErrorText.of(ofLibrary("handshake", new IOException("x".repeat(5000)))))
                .hasSizeLessThan(500);
    }

    @Test
    void aBugKeepsItsClassAndFrameEvenWhenItIsQuoted() {
        Throwable bug = new CompletionException(catchThrowable(() -> List.of().getFirst()));
        String text = ErrorText.of(bug);
        assertThat(ErrorText.isBug(bug)).isTrue();
        assertThat(text)
                .startsWith("internal error: java.util.NoSuchElementException at ")
                .contains("ErrorTextTest");
        String quoted = "cannot start: " + ErrorText.of(new NullPointerException("pool"));
        assertThat(ErrorText.of(new IOException(quoted))).isEqualTo(quoted).contains("NullPointerException");
    }

    @Test
    void aCycleOfCausesEnds() {
        var first = new IOException();
        first.initCause(new IOException(first));
        assertThat(ErrorText.of(first)).isNotEmpty();
    }
}
