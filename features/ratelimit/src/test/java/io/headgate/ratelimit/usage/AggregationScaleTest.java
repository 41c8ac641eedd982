package io.headgate.ratelimit.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.ratelimit.usage.TimedUsageFleet.Member;
import io.headgate.ratelimit.usage.TimedUsageStorage.Latency;
import java.util.List;
import java.util.Locale;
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
        System.out.printf(
                Locale.ROOT,
                "%d nodes, %s: excess %.2f s, delay %.2f s (at most %.2f s), %d sums, %d claims, %d commits, %d failed rounds%n",
                fleet.serving.size(),
                scenario,
                fleet.excessSeconds(),
                fleet.delaySeconds(0.5),
                Math.max(fleet.delaySeconds(1), fleet.backlogSeconds()),
                fleet.total(its -> its.sums),
                fleet.total(its -> its.claims),
                fleet.total(its -> its.commits),
                fleet.failedRounds);
    }
}
