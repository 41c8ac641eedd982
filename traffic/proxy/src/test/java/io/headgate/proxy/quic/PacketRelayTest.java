package io.headgate.proxy.quic;

import static io.headgate.proxy.testing.RunningProxy.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.Http3Fixture;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class PacketRelayTest {
    private static final InetSocketAddress CLIENT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    /** Far more than the kernel queues for a Unix socket. */
    private static final int PACKETS = 5_000;

    @AutoClose
    private final RunningProxy proxy = RunningProxy.withExactly(1);

    @Test
    void packetsWaitForAReceiverThatIsBehind() throws Exception {
        proxy.serve(Http3Fixture.https(CLIENT));
        ProxyWorker worker = proxy.workerList().getFirst();
        int endpoint = RandomGenerator.getDefault().nextInt();
        List<Integer> received = new CopyOnWriteArrayList<>();
        var relay = new PacketRelay(worker);

        // The receiver shares the loop, so it reads nothing until the last packet has been flushed.
        worker.loop()
                .submit(() -> {
                    relay.listen(endpoint, (_, _, packet) -> received.add(packet.readInt()));
                    for (int i = 0; i < PACKETS; i++) {
                        boolean _ = relay.forward(endpoint, CLIENT, CLIENT.getAddress(), Unpooled.copyInt(i));
                        relay.flush();
                    }
                    return null;
                })
                .get();
        await("all packets", () -> received.size() == PACKETS);
        worker.loop().submit(relay::close).get();

        assertThat(received).isEqualTo(IntStream.range(0, PACKETS).boxed().toList());
    }
}
