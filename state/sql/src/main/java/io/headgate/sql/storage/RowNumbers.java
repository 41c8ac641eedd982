package io.headgate.sql.storage;

import io.headgate.sql.spi.SqlEnvironment;

/**
 * Generates the keys of rows without a primary key, so that later rows have greater ones as far as the nodes' clocks
 * agree. A number has 42 bits of milliseconds, which last until 2109, and 22 random bits. In a statement it counts
 * up, so the rows keep their order. Two statements that begin in one millisecond may generate the same number.
 */
final class RowNumbers {
    private static final int RANDOM_BITS = 22;

    private final SqlEnvironment environment;
    private long last;
    private boolean isCounting;

    RowNumbers(SqlEnvironment environment) {
        this.environment = environment;
    }

    void beginStatement() {
        isCounting = false;
    }

    long next() {
        if (isCounting) {
            return ++last;
        }
        isCounting = true;
        long first = environment.wallMillis() << RANDOM_BITS;
        last = Long.compareUnsigned(first, last) > 0
                ? first | environment.random().nextLong() >>> (Long.SIZE - RANDOM_BITS)
                : last + 1;
        return last;
    }
}
