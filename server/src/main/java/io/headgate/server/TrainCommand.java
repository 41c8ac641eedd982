package io.headgate.server;

import io.headgate.node.warmup.WarmUp;
import io.headgate.node.warmup.WarmUpFeature;
import io.headgate.process.TemporaryDirectory;
import io.headgate.proxy.io.IoTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code headgate train}: the training run of the AOT cache. The cache holds the classes that the run loads and links
 * (JEP 483), and the profiles of the methods that it makes hot (JEP 515).
 *
 * <p>Java loads every class of a cache at each start, and keeps it resident. Each kind of process therefore has a cache
 * of its own, and none has the features that most nodes do not use, such as SQL. {@code release/find-java} selects one.
 */
@Command(name = "train", description = "Run a proxy, a store or short commands, to train an AOT cache.", hidden = true)
final class TrainCommand implements Callable<Integer> {
    /** The caches. In lower case, these are the names of their files. */
    private enum Cache {
        /** A node with a configuration file of its own. */
        PROXY,
        /** A node with a shared configuration, which may also be a member of the store. */
        NODE,
        STORE,
        /** The commands that exit soon. */
        CLI
    }

    @Parameters(
            paramLabel = "CACHE",
            arity = "0..1",
            description = "One of: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private Cache cache = Cache.NODE;

    @Option(names = "--store", description = "The same as the argument store.", hidden = true)
    private boolean isForStore;

    @Option(names = "--seconds", description = "Maximum duration of the load (default: ${DEFAULT-VALUE}).")
    private int seconds = 6;

    @Override
    public Integer call() throws Exception {
        Duration load = Duration.ofSeconds(seconds);
        try (var scratch = TemporaryDirectory.create("headgate-train-")) {
            Path folder = scratch.path();
            switch (isForStore ? Cache.STORE : cache) {
                case PROXY -> trainProxy(folder, load);
                case NODE -> {
                    // First, so that the profiles describe the data plane's use of Netty, not the store's.
                    trainProxy(folder, load);
                    NodeTraining.run(folder);
                }
                case STORE -> StoreTraining.run(folder, load);
                case CLI -> CommandTraining.run(folder);
            }
            return ExitCode.OK;
        }
    }

    private static void trainProxy(Path folder, Duration load) throws Exception {
        var warmUp = new WarmUp(features(), IoTransport.AUTO, WarmUp.Pace.FAST);
        if (warmUp.run(load) instanceof WarmUp.Outcome.Failed(var reason)) {
            throw new IOException("the warm-up failed: " + reason);
        }
        int exitCode = ProxyTraining.run(folder);
        if (exitCode != ExitCode.OK) {
            throw new IOException("the node exited with code " + exitCode);
        }
    }

    private static Set<WarmUpFeature> features() {
        Set<WarmUpFeature> features = EnumSet.allOf(WarmUpFeature.class);
        // Their work is in native libraries.
        features.removeAll(Set.of(WarmUpFeature.BROTLI, WarmUpFeature.ZSTD));
        // Every node maps the whole cache, whether or not it uses QUIC.
        features.remove(WarmUpFeature.HTTP3);
        if (!IoTransport.AUTO.servesLayer4()) {
            features.removeAll(Set.of(WarmUpFeature.TCP, WarmUpFeature.UDP));
        }
        return features;
    }
}
