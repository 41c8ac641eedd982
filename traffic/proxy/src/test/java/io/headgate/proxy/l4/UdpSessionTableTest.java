package io.headgate.proxy.l4;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.tuples;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.List;

class UdpSessionTableTest {
    private static final int MAX = 4;
    private static final long IDLE_NANOS = 10;

    /** The slow, obvious table: a list, the one longest silent first. */
    private record Heard(int client, long atNanos) {}

    @HegelTest(testCases = 500)
    void itHoldsWhoWasHeardLastAndTellsOfEveryOtherOnce(TestCase tc) {
        var table = new UdpSessionTable<Integer, String>();
        List<Heard> model = new ArrayList<>();
        List<String> told = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        long nowNanos = 0;
        for (var step : tc.draw(
                lists(tuples(integers(0, 7), integers(0, 6), integers(0, 5))).maxSize(60), "steps")) {
            int client = step.value1();
            nowNanos += step.value2();
            long now = nowNanos;
            boolean known = model.removeIf(heard -> heard.client() == client);
            switch (step.value3()) {
                case 0 -> table.remove(client);
                case 1 -> {
                    if (known) {
                        // Only looked at by the model: put back where it was heard now.
                        assertThat(table.touch(client, now)).isEqualTo("s" + client);
                        model.add(new Heard(client, now));
                    }
                    table.expire(now, IDLE_NANOS, told::add);
                    model.removeIf(heard -> {
                        boolean idle = now - heard.atNanos() >= IDLE_NANOS;
                        if (idle) {
                            expected.add("s" + heard.client());
                        }
                        return idle;
                    });
                }
                default -> {
                    assertThat(table.touch(client, now)).isEqualTo(known ? "s" + client : null);
                    if (!known) {
                        table.add(client, "s" + client, now);
                    }
                    model.add(new Heard(client, now));
                    if (model.size() > MAX) {
                        told.add(table.takeEldest());
                        expected.add("s" + model.removeFirst().client());
                    }
                }
            }
            assertThat(table.all())
                    .isEqualTo(model.stream().map(heard -> "s" + heard.client()).toList());
            assertThat(told).isEqualTo(expected);
            if (!model.isEmpty()) {
                assertThat(table.eldestNanos()).isEqualTo(model.getFirst().atNanos());
            }
        }
    }
}
