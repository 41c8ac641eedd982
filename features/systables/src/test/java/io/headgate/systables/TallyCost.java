package io.headgate.systables;

import io.headgate.proxy.accesslog.CompletedExchange;
import io.headgate.proxy.accesslog.ExchangeObserver;
import java.nio.ByteBuffer;

/** Measures the cost of counting a rejected request, in nanoseconds, for a few clients and for a flood from many. */
final class TallyCost {
    private static final int REQUESTS = 20_000_000;

    private TallyCost() {}

    public static void main(String[] arguments) {
        for (int clients : new int[] {100, 100, 1_000_000, 1_000_000}) {
            ExchangeObserver watch = new RequestRecorder();
            long begunNanos = System.nanoTime();
            for (int i = 0; i < REQUESTS; i++) {
                byte[] client = ByteBuffer.allocate(4).putInt(i % clients).array();
                watch.ended(new CompletedExchange(
                        "web",
                        client,
                        null,
                        null,
                        null,
                        429,
                        "limited",
                        1_000,
                        CompletedExchange.Request.UNKNOWN,
                        /* detail= */ null));
            }
            System.out.println(clients + " clients: " + (System.nanoTime() - begunNanos) / REQUESTS + " ns");
        }
    }
}
