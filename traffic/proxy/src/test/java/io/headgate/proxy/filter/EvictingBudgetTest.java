package io.headgate.proxy.filter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EvictingBudgetTest {
    private static final int LIMIT = 16;

    private final EvictingBudget budget = new EvictingBudget();
    private final Queue<Runnable> wakeUps = new ArrayDeque<>();
    private long now;

    /** Keeps the times at which its entries were last used, oldest first. */
    private final class Worker {
        final List<Long> entries = new ArrayList<>();
        final EvictingBudget.Account account = budget.open(wakeUps::add, () -> LIMIT, entries::getFirst, this::evict);

        void add() {
            entries.add(++now);
            account.added(1);
        }

        void evict() {
            entries.removeFirst();
            account.removed(1);
        }
    }

    private void runWakeUps() {
        while (!wakeUps.isEmpty()) {
            wakeUps.remove().run();
        }
    }

    @Test
    void severalWorkersKeepTheSameEntriesAsOneLruCache() {
        List<Worker> workers = List.of(new Worker(), new Worker(), new Worker(), new Worker());
        List<Long> model = new ArrayList<>();
        var random = new SplittableRandom(1);
        for (int step = 0; step < 500; step++) {
            Worker worker = workers.get(random.nextInt(1 + step / 50 % workers.size()));
            if (worker.entries.isEmpty() || random.nextBoolean()) {
                worker.add();
            } else {
                model.remove(worker.entries.remove(random.nextInt(worker.entries.size())));
                worker.entries.add(++now);
            }
            model.add(now);
            if (model.size() > LIMIT) {
                model.removeFirst();
            }
            runWakeUps();
            assertThat(workers.stream()
                            .flatMap(each -> each.entries.stream())
                            .sorted()
                            .toList())
                    .isEqualTo(model);
        }
    }

    @Test
    void theExcessIsBoundedWhileTheWorkerWithTheOldestEntriesIsStalled() {
        var stalled = new Worker();
        var busy = new Worker();
        IntStream.range(0, LIMIT).forEach(_ -> stalled.add());
        IntStream.range(0, 100).forEach(_ -> busy.add());
        assertThat(busy.entries).containsExactly(now - 1, now);
        assertThat(wakeUps).hasSize(1);
        runWakeUps();
        assertThat(stalled.entries).hasSize(LIMIT - 2);
    }
}
