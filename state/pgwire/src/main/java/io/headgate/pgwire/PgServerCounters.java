package io.headgate.pgwire;

import java.util.concurrent.atomic.LongAdder;

/** What clients have asked since the server began. Any thread. */
final class PgServerCounters {
    final LongAdder statements = new LongAdder();
    final LongAdder refused = new LongAdder();
    final LongAdder rows = new LongAdder();
}
