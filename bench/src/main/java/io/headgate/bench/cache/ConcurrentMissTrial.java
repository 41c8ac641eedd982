package io.headgate.bench.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BlockingHttpConnection;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** Counts the fetches that concurrent requests for one uncached URL cause while the origin delays its response. */
record ConcurrentMissTrial(CacheOrigin origin, int rounds) {
    static final String ROW = "concurrent-misses";
    static final List<String> HEADER = List.of("1,000 concurrent misses", "fetches", "ms until the last response");

    private static final int CLIENTS = 1_000;
    private static final int TIMEOUT_MILLIS = 30_000;

    /** Returns the subject's line of the table. */
    List<String> measure(RunningCache cache) throws IOException, InterruptedException {
        BenchProgress.say(ROW + " " + cache.subject().name());
        var fetches = new double[rounds];
        var millis = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            var clients = new ArrayList<Socket>();
            try {
                while (clients.size() < CLIENTS) {
                    clients.add(new Socket(
                            InetAddress.getLoopbackAddress(), cache.settings().port()));
                }
                URI url = cache.url(OriginBody.DELAYED.path(round));
                long begin = System.nanoTime();
                fetches[round] =
                        origin.fetchesDuring(() -> request(cache.subject().name(), url, clients));
                millis[round] = (System.nanoTime() - begin) / 1e6;
            } finally {
                for (Socket client : clients) {
                    client.close();
                }
            }
        }
        return List.of(
                cache.subject().name(),
                MinMedianMax.of(fetches).text(0),
                MinMedianMax.of(millis).text(0));
    }

    private static void request(String subject, URI url, List<Socket> clients) throws IOException {
        byte[] request =
                ("GET " + url.getPath() + " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n\r\n").getBytes(ISO_8859_1);
        for (Socket client : clients) {
            client.getOutputStream().write(request);
        }
        String expected = OriginBody.DELAYED.content();
        for (Socket client : clients) {
            client.setSoTimeout(TIMEOUT_MILLIS);
            var response = new BufferedInputStream(client.getInputStream());
            String head = BlockingHttpConnection.readHead(response, subject);
            if (!head.startsWith("HTTP/1.1 200 ")
                    || !new String(response.readNBytes(expected.length()), ISO_8859_1).equals(expected)) {
                throw new BenchFailure(subject + ": wrong response for " + url.getPath() + "\n" + head);
            }
        }
    }
}
