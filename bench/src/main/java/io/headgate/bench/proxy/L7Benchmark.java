package io.headgate.bench.proxy;

/** Compares HTTP proxies ({@code bench/l7}). */
public final class L7Benchmark {
    private L7Benchmark() {}

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(ProxyComparison.exitCode("l7", ProxyScenario.LAYER_7, ProxySubject::select, commandLine));
    }
}
