package io.headgate.bench.proxy;

/** Compares TCP and UDP proxies ({@code bench/l4}). */
public final class L4Benchmark {
    private L4Benchmark() {}

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(ProxyComparison.exitCode(
                "l4",
                ProxyScenario.LAYER_4,
                (arguments, root) -> ProxySubject.selectLayer4(arguments, root, "headgate,haproxy,nginx,nginx-debian"),
                commandLine));
    }
}
