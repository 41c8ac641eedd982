package io.headgate.pgwire;

import java.util.concurrent.atomic.LongAdder;

/** Counts statements, failures and rows since the server started. Thread-safe. */
final class PgServerCounters {
    final LongAdder statements = new LongAdder();
    final LongAdder failures = new LongAdder();
    final LongAdder rows = new LongAdder();
}
