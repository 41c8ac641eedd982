package io.headgate.pgwire;

import java.util.concurrent.atomic.LongAdder;

/** Counts statements, rejections and rows since the server started. Thread-safe. */
final class PgServerCounters {
    final LongAdder statements = new LongAdder();
    final LongAdder refused = new LongAdder();
    final LongAdder rows = new LongAdder();
}
