package io.headgate.systables;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RejectedClientCountsTest {
    private record Seen(long minute, RejectedClientCounts.Key key) {}

    private static byte[] address(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }

    private static Map<Seen, Long> read(RejectedClientCounts clients) {
        Map<Seen, Long> all = new HashMap<>();
        clients.read((minute, key, times) ->
                assertThat(all.put(new Seen(minute, key), times)).isNull());
        return all;
    }

    @HegelTest(testCases = 50)
    void fewClientsAreCountedExactly(TestCase tc) {
        var clients = new RejectedClientCounts();
        Map<Seen, Long> naive = new HashMap<>();
        long minute = 0;
        for (int left = tc.draw(integers(0, 40), "requests"); left > 0; left--) {
            minute += tc.draw(integers(0, 4), "time") == 0 ? 1 : 0;
            byte[] address = address(tc.draw(integers(0, 2), "client"));
            String reason = tc.draw(integers(0, 1), "reason") == 0 ? "limited" : "no-route";
            clients.add(minute, address, reason);
            naive.merge(new Seen(minute, new RejectedClientCounts.Key(address, reason)), 1L, Long::sum);
        }
        assertThat(read(clients)).isEqualTo(naive);
    }

    @Test
    void aFloodIsCountedWithoutItsAddressesAndLeavesTheMinutesBeforeIt() {
        var clients = new RejectedClientCounts();
        clients.add(0, address(-1), "limited");
        int flood = 3 * RejectedClientCounts.MOST_PER_MINUTE;
        for (int i = 0; i < flood; i++) {
            clients.add(1, address(i), "limited");
        }
        Map<Seen, Long> counted = read(clients);
        assertThat(counted).hasSize(RejectedClientCounts.MOST_PER_MINUTE + 2);
        assertThat(counted.values().stream().mapToLong(Long::longValue).sum()).isEqualTo(flood + 1);
        for (int minute = 2; minute < 10; minute++) {
            for (int i = 0; i < RejectedClientCounts.MOST_PER_MINUTE; i++) {
                clients.add(minute, address(i), "limited");
            }
        }
        assertThat(read(clients)).hasSizeLessThanOrEqualTo(RejectedClientCounts.MOST);
    }

    @Test
    void concurrentWorkersShareTheBoundAndLoseNoRequest() throws InterruptedException {
        var clients = new RejectedClientCounts();
        int each = RejectedClientCounts.MOST_PER_MINUTE + 100;
        List<Thread> workers = IntStream.range(0, 4)
                .mapToObj(_ -> Thread.ofPlatform()
                        .start(() -> IntStream.range(0, each).forEach(i -> clients.add(0, address(i), "limited"))))
                .toList();
        for (Thread worker : workers) {
            worker.join();
        }
        assertThat(read(clients).values())
                .hasSize(RejectedClientCounts.MOST_PER_MINUTE + 1)
                .containsOnly(4L, 400L);
    }
}
