package io.headgate.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.etcd.EtcdStore;
import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.torture.StoreLoopback;
import io.headgate.server.torture.StoreMemberProcess;
import io.headgate.server.torture.StorePrograms;
import io.headgate.store.Bytes;
import io.headgate.store.RefusedException;
import io.headgate.testkit.Await;
import io.headgate.testkit.PackedClassPath;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member with a low limit on open file descriptors. */
@Tag("system-store")
class StoreDescriptorsTest {
    /** Clients may take half. The other half must cover the open jars of the class path and the member's files. */
    private static final int ALLOWED = 2 * (PackedClassPath.get().split(File.pathSeparator, -1).length + 50);

    /** More than the current file of the log and the one that is ready have room for. */
    private static final int MOST_PUTS = 200;

    private static final Bytes KEY = Bytes.of("a");
    private static final Bytes LARGE = Bytes.wrap(new byte[1 << 20]);

    @TempDir
    private Path folder = Path.of("");

    private final StoreLoopback network = StoreLoopback.of(1);
    private final InetSocketAddress address = network.client(0);
    private final URI client = URI.create("http://127.0.0.1:" + address.getPort());
    private StoreMemberProcess member = new StoreMemberProcess("none", List.of(), Path.of(""));

    @BeforeEach
    void start() throws Exception {
        member = new StoreMemberProcess(
                "member",
                QuickJava.behind(
                        List.of("sh", "-c", "ulimit -Sn " + ALLOWED + "; exec \"$0\" -XX:-MaxFDLimit \"$@\""),
                        "store",
                        "serve",
                        "--data",
                        folder.resolve("data").toString(),
                        "--listen-client",
                        client.toString(),
                        "--listen-peer",
                        "http://127.0.0.1:" + network.peer(0).getPort()),
                folder.resolve("log"));
        member.start();
        awaitPut();
    }

    @AfterEach
    void end() {
        member.close();
    }

    private void awaitPut() throws Exception {
        String endpoint = client.getAuthority();
        Await.until(
                () -> "it takes a put: " + said(),
                () -> RunningStore.headgate("store", "put", "a", "1", "--endpoints", endpoint)
                                .exitCode()
                        == 0);
    }

    private String said() {
        try {
            return member.lastWords();
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Test
    void strangersWhoSayNothingLeaveItTheDescriptorsForItsLog() throws Exception {
        List<Socket> strangers = new ArrayList<>();
        try {
            for (int i = 0; i < ALLOWED; i++) {
                strangers.add(new Socket(address.getAddress(), address.getPort()));
            }
            // Who is refused is told so, the last one at the end.
            strangers.getLast().setSoTimeout((int) Await.LIMIT.toMillis());
            assertThat(strangers.getLast().getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
        awaitPut();
        assertThat(said()).doesNotContain("Too many open files");
    }

    @Test
    @Tag("exhaustive")
    void withoutOneForItsLogItRefusesWritesUntilThereIsOne() throws Exception {
        try (EtcdStore store = EtcdStore.connect(List.of(client), /* tls= */ null, Await.LIMIT)) {
            store.put(KEY, LARGE);
            allow(1);
            assertThatThrownBy(() -> {
                        for (int i = 0; i < MOST_PUTS; i++) {
                            store.put(KEY, LARGE);
                        }
                    })
                    .as(said())
                    .isInstanceOf(RefusedException.class);
            assertThat(store.get(KEY)).isPresent();
            allow(ALLOWED);
            awaitPut();
        }
    }

    private void allow(int descriptors) throws IOException {
        StorePrograms.run("prlimit", "--pid", Long.toString(member.pid()), "--nofile=" + descriptors + ":");
    }
}
