package io.headgate.bench.proxy;

/** The comparison of proxies that read requests. */
public final class L7 {
    private L7() {}

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(ProxyComparison.exitCode("l7", Row.LAYER_7, Subject::select, commandLine));
    }
}
