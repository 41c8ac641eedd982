package io.headgate.proxy.http2;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.Http2ProxyFixture;
import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a rejected upload with the real curl, which treats even RST_STREAM(NO_ERROR) as a failure if it arrives while
 * curl is sending.
 */
@Tag("system-proxy")
class Http2RefusedUploadTest {
    private static final int UPLOAD_BYTES = 16 << 20;

    @Test
    void curlReadsTheAnswerToAnUploadThatIsRefused(@TempDir Path folder) throws Exception {
        Path upload = Files.write(folder.resolve("upload"), new byte[UPLOAD_BYTES]);
        try (Http2Endpoint endpoint = Http2Endpoint.clearText();
                Http2ProxyFixture gate = new Http2ProxyFixture()) {
            gate.serve(endpoint.address());
            String url = "http://127.0.0.1:" + gate.address().getPort() + "/early";
            for (String way : List.of("--upload-file", "--data-binary")) {
                String file = way.equals("--data-binary") ? "@" + upload : upload.toString();
                assertThat(curl("--http2-prior-knowledge", way, file, url))
                        .as(way)
                        .isEqualTo("413 0 ");
            }
        }
    }

    /** Status, exit code and message; skipped when {@code verify} could not install it. */
    private static String curl(String... arguments) throws IOException, InterruptedException {
        Counterparts.require("curl");
        List<String> command = new ArrayList<>(
                List.of("curl", "-s", "-m", "20", "-o", "/dev/null", "-w", "%{http_code} %{exitcode} %{errormsg}"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return said;
    }
}
