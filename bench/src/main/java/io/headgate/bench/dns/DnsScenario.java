package io.headgate.bench.dns;

import io.headgate.bench.load.DatagramWorkload;
import io.headgate.bench.load.LoadPacing;
import java.util.List;

/**
 * One scenario of the DNS benchmark, shown as one row of its report.
 *
 * @param title its name in tables and on the command line
 * @param subnet whether queries tell the client's network
 */
record DnsScenario(String title, DnsDataset content, boolean subnet, LoadPacing pace) {
    private static final DnsDataset FEW = new DnsDataset.Names(1_000);

    /** Every row, in the order of the table. */
    static final List<DnsScenario> ALL = List.of(
            new DnsScenario("a-1k", FEW, /* subnet= */ false, new LoadPacing.Closed()),
            new DnsScenario("a-1m", new DnsDataset.Names(1_000_000), /* subnet= */ false, new LoadPacing.Closed()),
            new DnsScenario("ecs", FEW, /* subnet= */ true, new LoadPacing.Closed()),
            new DnsScenario("weighted", new DnsDataset.Weighted(), /* subnet= */ false, new LoadPacing.Closed()),
            new DnsScenario("geo-10k", new DnsDataset.Nearest(10_000), /* subnet= */ true, new LoadPacing.Closed()),
            new DnsScenario(
                    "measured-100k",
                    new DnsDataset.Nearest(100_000, /* isMeasured= */ true),
                    /* subnet= */ true,
                    new LoadPacing.Closed()),
            new DnsScenario(
                    "signed",
                    new DnsDataset.Signed(1_000, /* existingPercent= */ 100),
                    /* subnet= */ false,
                    new LoadPacing.Closed()),
            new DnsScenario(
                    "denial",
                    new DnsDataset.Signed(1_000, /* existingPercent= */ 0),
                    /* subnet= */ false,
                    new LoadPacing.Closed()),
            // A rate far below what a server can do, so that nothing queues.
            new DnsScenario("a-paced", FEW, /* subnet= */ false, new LoadPacing.Fixed(10_000)));

    /** Returns a new generator of this row's queries. */
    DatagramWorkload workload() {
        return content instanceof DnsDataset.Signed signed
                ? new SignedWorkload(signed)
                : new DnsQueryWorkload(content, subnet);
    }
}
