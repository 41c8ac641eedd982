package io.headgate.server.handover;

import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Clients that each send the next request as soon as they receive a response. */
public final class BusyClients implements AutoCloseable {
    private final Supplier<CompletableFuture<HttpResponse<String>>> asking;
    private final AtomicLong answered = new AtomicLong();
    private final Queue<String> failed = new ConcurrentLinkedQueue<>();

    /** Confined to the thread that made this. */
    private final List<Thread> threads = new ArrayList<>();

    /** Whoever has a number from here on leaves. */
    private volatile int count;

    public BusyClients(Supplier<CompletableFuture<HttpResponse<String>>> asking) {
        this.asking = asking;
    }

    /** From now on there are so many. */
    public void become(int next) throws InterruptedException {
        count = next;
        while (threads.size() > next) {
            threads.removeLast().join();
        }
        while (threads.size() < next) {
            int number = threads.size();
            threads.add(Thread.ofVirtual().start(() -> run(number)));
        }
    }

    private void run(int number) {
        try {
            while (number < count) {
                HttpResponse<String> answer = asking.get().get();
                if (answer.statusCode() == 200) {
                    answered.incrementAndGet();
                } else {
                    failed.add(answer.statusCode() + " " + answer.body());
                }
            }
        } catch (ExecutionException e) {
            failed.add(String.valueOf(e.getCause()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    public long answered() {
        return answered.get();
    }

    /** What others got than an answer; who gets none at all leaves. */
    public List<String> failed() {
        return List.copyOf(failed);
    }

    /** Each leaves with its answer. */
    @Override
    public void close() {
        count = 0;
    }
}
