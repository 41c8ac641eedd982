package io.headgate.bench.proxy;

/** The comparison of proxies that forward bytes. */
public final class L4 {
    private L4() {}

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(ProxyComparison.exitCode("l4", Row.LAYER_4, Subject::selectLayer4, commandLine));
    }
}
