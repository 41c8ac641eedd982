package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.ratelimit.usage.TimedUsageFleet.Member;
import io.headgate.ratelimit.usage.TimedUsageStorage.Latency;
import io.headgate.testkit.MeasurementTable;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that aggregation stays stable with many quotas, a slow store, a new period and new nodes. */
class AggregationScaleTest {
    @ParameterizedTest
    @Tag("exhaustive")
    @CsvSource({"50, 10", "50, 20", "500, 10", "500, 20"})
    void manyBusyQuotasKeepTheBounds(int nodes, int quotas) {
        try (var fleet = new TimedUsageFleet(nodes, /* keys= */ quotas, UsageProcess.withQuotas(quotas))) {
            fleet.commonKeys = quotas;
            fleet.serve(3);
            fleet.clearTraffic();
            fleet.serve(6);
            print(quotas + " quotas", fleet);
            QuotaScaleTest.assertBounds(fleet);
            assertFewTakeovers(fleet);
            assertThat(fleet.failedRounds).isZero();
            Member lost = fleet.aggregator();
            lost.storage().isCutOff = true;
            fleet.serve(4);
            print(quotas + " quotas, aggregator lost", fleet);
            assertThat(fleet.excessSeconds()).isLessThanOrEqualTo(QuotaScaleTest.BOUND_SECONDS);
            lost.storage().isCutOff = false;
            fleet.rest(4);
            fleet.assertEveryRequestIsCountedOnce();
        }
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @CsvSource({"50, 30, 60, 4", "500, 30, 60, 4", "50, 2, 300, 6", "50, 300, 300, 20", "500, 300, 300, 45"})
    void aSlowStoreDelaysCountsButKeepsItsAggregator(
            int nodes, int roundTripMillis, int commitMillis, int maxDelaySeconds) {
        try (var fleet = new TimedUsageFleet(nodes, /* keys= */ 10, UsageProcess::new)) {
            fleet.serve(3);
            var latency = new Latency(roundTripMillis, commitMillis);
            fleet.members().forEach(member -> member.storage().latency = latency);
            fleet.clearTraffic();
            fleet.serve(3 * maxDelaySeconds);
            print(latency.toString(), fleet);
            assertFewTakeovers(fleet);
            assertThat(fleet.total(its -> its.directBatches)).isZero();
            assertThat(Math.max(fleet.delaySeconds(1), fleet.backlogSeconds())).isLessThan(maxDelaySeconds);

            Member lost = fleet.aggregator();
            lost.storage().isCutOff = true;
            fleet.serve(2 * maxDelaySeconds);
            print(latency + ", aggregator lost", fleet);
            assertThat(fleet.aggregator()).isNotSameAs(lost);
            lost.storage().isCutOff = false;
            fleet.rest(2 * maxDelaySeconds);
            fleet.assertEveryRequestIsCountedOnce();
        }
    }

    @Test
    void aCrowdStaysInTheInboxInANewPeriod() {
        try (var fleet = new TimedUsageFleet(20, /* keys= */ 1, UsageProcess::new)) {
            fleet.serve(3);
            fleet.clearTraffic();
            fleet.members().forEach(member -> ((UsageProcess) member.process()).epochMillis += UsageProcess.DAY_MILLIS);
            fleet.serving.forEach(member -> member.process().tryCount(0, 1, Long.MAX_VALUE));
            fleet.rest(2);
            assertThat(fleet.total(its -> its.directBatches)).isZero();
            assertThat(fleet.serving).allMatch(member -> member.process().used(0) == 20);
        }
    }

    @Test
    void aCrowdStaysInTheInboxAfterAnOutage() {
        try (var fleet = new TimedUsageFleet(20, /* keys= */ 1, UsageProcess::new)) {
            fleet.serve(3);
            fleet.rest(2);
            fleet.members().forEach(member -> member.storage().isCutOff = true);
            fleet.rest(8);
            fleet.members().forEach(member -> member.storage().isCutOff = false);
            fleet.clearTraffic();
            fleet.serve(2);
            fleet.rest(3);

            assertThat(fleet.total(its -> its.directBatches)).isZero();
            fleet.assertEveryRequestIsCountedOnce();
        }
    }

    @Test
    void nodesFindTheInboxAlthoughRequestsTakeSecondsAndTimeOut() {
        int nodes = 30;
        try (var fleet = new TimedUsageFleet(nodes, /* keys= */ 1, UsageProcess::new)) {
            var latency = new Latency(/* roundTripMillis= */ 1_000, /* commitMillis= */ 1_000);
            fleet.members().forEach(member -> {
                member.storage().latency = latency;
                member.storage().timeoutPercent = 5;
            });
            countEverySecond(fleet, 300);
            fleet.clearTraffic();
            countEverySecond(fleet, 300);

            assertThat(fleet.total(its -> its.sums)).isPositive();
            assertThat(fleet.total(its -> its.directBatches)).isZero();
            fleet.members().forEach(member -> {
                member.storage().latency = Latency.LOCAL;
                member.storage().timeoutPercent = 0;
            });
            fleet.rest(25);
            assertThat(fleet.serving).allMatch(member -> member.process().used(0) == 600L * nodes);
        }
    }

    private static void countEverySecond(TimedUsageFleet fleet, int seconds) {
        for (int second = 0; second < seconds; second++) {
            fleet.serving.forEach(member -> member.process().tryCount(0, 1, Long.MAX_VALUE));
            fleet.rest(1);
        }
    }

    @Test
    void startingNodesLeaveTheAggregatorInPlace() {
        try (var fleet = new TimedUsageFleet(20, /* keys= */ 1, UsageProcess::new)) {
            fleet.serve(3);
            List<Member> started = IntStream.range(100, 105)
                    .mapToObj(number -> fleet.start(UsageProcess::new, number))
                    .toList();
            fleet.serve(2);
            assertThat(started)
                    .extracting(member -> member.storage().traffic.claims)
                    .containsOnly(0L);
        }
    }

    /** Two retransmissions in one round of an aggregator look like its failure, so some takeovers remain. */
    private static void assertFewTakeovers(TimedUsageFleet fleet) {
        assertThat(fleet.total(its -> its.claims)).isLessThanOrEqualTo(fleet.total(its -> its.sums) / 10);
    }

    private static void print(String scenario, TimedUsageFleet fleet) {
        var table = new MeasurementTable();
        table.column(fleet.serving.size() + " nodes");
        table.add("excess, s", "%.2f", fleet.excessSeconds());
        table.add("median delay, s", "%.2f", fleet.delaySeconds(0.5));
        table.add("maximum delay, s", "%.2f", Math.max(fleet.delaySeconds(1), fleet.backlogSeconds()));
        table.add("sums", "%d", fleet.total(its -> its.sums));
        table.add("claims", "%d", fleet.total(its -> its.claims));
        table.add("commits", "%d", fleet.total(its -> its.commits));
        table.add("failed rounds", "%d", fleet.failedRounds);
        table.print(scenario);
    }
}
