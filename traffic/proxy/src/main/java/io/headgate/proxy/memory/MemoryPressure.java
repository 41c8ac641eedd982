package io.headgate.proxy.memory;

/** How short of memory a node is. Each level also does what the earlier ones do. */
public enum MemoryPressure {
    NONE(0, "nothing"),
    SHRINK(75, "caches and idle encoders shrink"),
    NARROW(80, "buffers and flow-control windows are narrowed"),
    SLOW(85, "transfers slow down, and idle connections are closed"),
    REJECT(90, "large transfers are rejected with 503"),
    CLOSE(95, "the newest slow transfers are closed, and HTTP/3 and layer 4 refuse new clients"),
    FULL(100, "all new connections are refused");

    private final int percent;
    private final String effect;

    MemoryPressure(int percent, String effect) {
        this.percent = percent;
        this.effect = effect;
    }

    /** Returns the use at which this level begins, as a percentage of the capacity. */
    public int percent() {
        return percent;
    }

    /** Describes what this level adds to the earlier ones, for operators. */
    public String effect() {
        return effect;
    }

    /** Returns the level's number in metrics. */
    @SuppressWarnings("EnumOrdinal") // the levels are numbered in their order
    public int number() {
        return ordinal();
    }

    public boolean isAtLeast(MemoryPressure level) {
        return compareTo(level) >= 0;
    }
}
