package io.headgate.bench.sizes;

/**
 * A quantity that the scalability benchmark measures at each input size.
 *
 * @param name in tables, with its unit
 * @param grain differences of so much say nothing
 * @param work how it may grow
 */
record SizeMetric(String name, double grain, Work work) {

    /** How the work behind a figure grows with the size: the exponent {@code e} in size^e. */
    enum Work {
        CONSTANT(0),
        LINEAR(1);

        private final int exponent;

        Work(int exponent) {
            this.exponent = exponent;
        }

        int exponent() {
            return exponent;
        }
    }

    /** Time on the CPU; the kernel counts it in hundredths of a second. */
    static SizeMetric cpuSeconds(Work work) {
        return new SizeMetric("CPU s", 0.01, work);
    }

    /** The greatest resident memory; a collector takes some MiB sooner or later without a reason of ours. */
    static SizeMetric residentMebibytes(Work work) {
        return new SizeMetric("RSS MiB", 8, work);
    }
}
