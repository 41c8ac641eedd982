package io.headgate.bench.dns;

import io.headgate.bench.load.Pace;
import java.util.List;

/**
 * One line of the comparison of name servers.
 *
 * @param title its name in tables and on the command line
 * @param subnet whether queries tell the client's network
 */
record DnsRow(String title, DnsContent content, boolean subnet, Pace pace) {
    private static final DnsContent FEW = new DnsContent.Names(1_000);

    /** Every row, in the order of the table. */
    static final List<DnsRow> ALL = List.of(
            new DnsRow("a-1k", FEW, /* subnet= */ false, new Pace.Closed()),
            new DnsRow("a-1m", new DnsContent.Names(1_000_000), /* subnet= */ false, new Pace.Closed()),
            new DnsRow("ecs", FEW, /* subnet= */ true, new Pace.Closed()),
            new DnsRow("weighted", new DnsContent.Weighted(), /* subnet= */ false, new Pace.Closed()),
            new DnsRow("geo-10k", new DnsContent.Nearest(10_000), /* subnet= */ true, new Pace.Closed()),
            // A rate far below what a server can do, so that nothing queues.
            new DnsRow("a-paced", FEW, /* subnet= */ false, new Pace.Fixed(10_000)));
}
