package io.headgate.bench.overload;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A constant population of slow and aborting clients. Each slot keeps its protocol and kind, and gets a new client
 * a pause after the previous one has ended. One timer visits every slot once per second. One thread calls the methods;
 * the state belongs to the event loop.
 */
final class ClientCrowd implements AutoCloseable {
    private static final int TICKS_PER_SECOND = 20;
    private static final int TICK_MILLIS = 1000 / TICKS_PER_SECOND;

    /** Clients have many addresses, as on the Internet, which also avoids a shortage of ports. */
    private static final int SOURCE_ADDRESSES = 250;

    private final ClientConnector connector;
    private final RandomGenerator random = new SplittableRandom(1);
    private final List<Slot> slots = new ArrayList<>();
    private final Map<CrowdTally.Key, Long> counts = new HashMap<>();
    private final long startNanos;
    private final int pauseMillis;
    private int tick;
    private int openClients;
    private boolean isStopping;

    /** Starts the clients. Without HTTP/3 in the subject, its clients use HTTP/2. */
    ClientCrowd(OverloadSite site, OverloadSettings settings, boolean hasHttp3) throws SSLException {
        pauseMillis = 1000 * settings.pauseSeconds();
        connector = new ClientConnector("crowd", site);
        for (int i = 0; i < settings.clients(); i++) {
            ClientProtocol protocol = choose(settings.protocols(), each -> each.percent);
            ClientKind kind = choose(settings.kinds(), each -> each.percent);
            slots.add(new Slot(
                    protocol == ClientProtocol.HTTP3 && !hasHttp3 ? ClientProtocol.HTTP2 : protocol,
                    // Layer 4 leads to the backend, which has no files.
                    protocol == ClientProtocol.TCP && kind == ClientKind.READ_STATIC ? ClientKind.READ_STREAMED : kind,
                    InetAddress.ofLiteral("127.0.1." + (1 + i % SOURCE_ADDRESSES))));
        }
        startNanos = System.nanoTime();
        connector.loop().execute(() -> tick(startNanos));
    }

    private <T> T choose(List<T> choices, ToIntFunction<T> weight) {
        int rest = random.nextInt(choices.stream().mapToInt(weight).sum());
        for (T choice : choices) {
            rest -= weight.applyAsInt(choice);
            if (rest < 0) {
                return choice;
            }
        }
        throw new AssertionError(choices);
    }

    private long afterMillis(int min, int max) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(min, max));
    }

    /** Does not make up for a delay, which would shorten the clients' timeouts. */
    private void tick(long dueNanos) {
        long nowNanos = System.nanoTime();
        long delayNanos = Math.max(0, dueNanos + TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS) - nowNanos);
        connector.loop().schedule(() -> tick(nowNanos + delayNanos), delayNanos, TimeUnit.NANOSECONDS);
        for (int i = tick++ % TICKS_PER_SECOND; i < slots.size(); i += TICKS_PER_SECOND) {
            slots.get(i).tick();
        }
    }

    CrowdTally tally() {
        return connector.call(() -> {
            long dueTicks = 1 + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) / TICK_MILLIS;
            return new CrowdTally(openClients, Math.round(100f * tick / dueTicks), counts);
        });
    }

    /** Closes the connections over one second, because a burst of CONNECTION_CLOSE would overflow a UDP socket. */
    CrowdTally stop() throws InterruptedException {
        connector.loop().execute(() -> isStopping = true);
        CrowdTally tally;
        do {
            TimeUnit.MILLISECONDS.sleep(2 * PacedConnection.CANCEL_MILLIS);
            tally = tally();
        } while (tally.openClients() > 0);
        TimeUnit.MILLISECONDS.sleep(2 * PacedConnection.CANCEL_MILLIS);
        return tally;
    }

    @Override
    public void close() {
        connector.close();
    }

    private final class Slot {
        private final ClientProtocol protocol;
        private final ClientKind kind;
        private final InetAddress source;
        private @Nullable CrowdClient client;
        private long nextStartNanos = afterMillis(0, pauseMillis);

        Slot(ClientProtocol protocol, ClientKind kind, InetAddress source) {
            this.protocol = protocol;
            this.kind = kind;
            this.source = source;
        }

        void tick() {
            if (client != null && isStopping) {
                client.stop();
            } else if (client != null) {
                client.tick();
            } else if (!isStopping && nextStartNanos - System.nanoTime() <= 0) {
                client = new CrowdClient(
                        kind, random, listener -> connector.connect(protocol, source, listener), this::record);
                openClients++;
            }
        }

        private void record(TransferOutcome outcome, String cause) {
            client = null;
            openClients--;
            nextStartNanos = afterMillis(pauseMillis / 2, 3 * pauseMillis / 2);
            counts.merge(new CrowdTally.Key(protocol, kind, outcome, cause), 1L, Long::sum);
        }
    }
}
