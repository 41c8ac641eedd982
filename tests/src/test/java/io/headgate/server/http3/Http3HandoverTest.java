package io.headgate.server.http3;

import static io.headgate.server.http3.ContentBackend.CONTENT;
import static io.headgate.server.http3.ContentBackend.TEXT;
import static io.headgate.server.http3.Http3Node.gatewayTo;
import static io.headgate.server.http3.Http3Node.url;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.UdpForwarder;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what curl and ngtcp2's client see over HTTP/3 while the node's process is replaced. */
@Tag("system-node")
class Http3HandoverTest {
    @AutoClose
    private final Http3Node node;

    Http3HandoverTest(@TempDir Path directory) throws IOException {
        Counterparts.require("curl-http3", "gtlsclient");
        node = new Http3Node(directory);
    }

    private void handOver() {
        NodeProcess.Answer answer = node.process().handOver();
        assertThat(answer.exitCode()).as(answer.err() + node.process().said()).isZero();
    }

    private void finish(ClientLoad load) throws Exception {
        load.finish();
        node.process().awaitEndOfThoseBefore();
        assertThat(node.process().said()).doesNotContain("Exception");
    }

    private void handOverUnderLoad(int times) throws Exception {
        node.start();
        try (var load = new ClientLoad(node)) {
            for (int i = 0; i < times; i++) {
                load.startDownloads();
                load.awaitProgress();
                handOver();
            }
            finish(load);
        }
    }

    @Test
    void aHandoverFailsNoRequest() throws Exception {
        handOverUnderLoad(1);
    }

    @Test
    @Tag("exhaustive")
    void tenHandoversFailNoRequest() throws Exception {
        handOverUnderLoad(10);
    }

    @Test
    @Tag("exhaustive")
    void handoversThatChangeTheNumberOfWorkersFailNoRequest() throws Exception {
        node.start();
        try (var load = new ClientLoad(node)) {
            for (int workers : new int[] {2, 6}) {
                load.startDownloads();
                load.awaitProgress();
                node.useWorkers(workers);
                handOver();
                assertThat(node.admin("/status")).containsPattern("\"workers\" *: *" + workers);
            }
            finish(load);
        }
    }

    @Test
    @Tag("exhaustive")
    void aFailedHandoverFailsNoRequestAndCanBeRepeated() throws Exception {
        node.start();
        try (var load = new ClientLoad(node)) {
            load.startDownloads();
            load.awaitProgress();
            node.configure("hosts: { nonsense");
            assertThat(node.process().handOver().err()).contains("the new process refused to take over");
            load.awaitProgress();
            node.configure(Http3Node.PLAIN_HOSTS);
            handOver();
            finish(load);
        }
    }

    @Test
    @Tag("exhaustive")
    void aClientOfThePreviousProcessCanChangeItsAddress() throws Exception {
        node.start();
        ContentBackend.PacedDownload download = node.backend.newDownload();
        try (UdpForwarder path = gatewayTo(node.port, /* loss= */ 0)) {
            ClientProgram client = node.gtlsclient(path.port(), "-q", "--timeout=10m", url(download.path));
            Http3Node.awaitStart(download, client);
            handOver();
            path.rebindAfter(CONTENT.length / 3, "127.0.0.2");
            download.finish();
            client.awaitSuccess();
            node.assertSavedContent(download.name);
        }
        node.process().awaitEndOfThoseBefore();
    }

    @Test
    @Tag("exhaustive")
    void aClientOfAKilledNodeGetsAStatelessResetAfterTheRestart() throws Exception {
        node.start();
        try (UdpForwarder path = gatewayTo(node.port, /* loss= */ 0)) {
            // The client keeps repeating the part of its upload that is cut off.
            path.cutAfter(CONTENT.length / 30);
            ClientProgram client =
                    node.gtlsclient(path.port(), "--timeout=10m", "--http-method=POST", "--data=content", url("/echo"));
            Await.until(client::toString, path::isCut);

            node.start();
            path.cutAfter(Long.MAX_VALUE);

            var _ = client.awaitExit();
            assertThat(client.output().lines()).as(client::toString).anyMatch(line -> line.contains(" SR token="));
        }
        assertThat(node.curl(node.port, url("/")).awaitSuccess()).isEqualTo(TEXT);
    }
}
