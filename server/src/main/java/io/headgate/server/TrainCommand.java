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

/**
 * {@code headgate train}: the training run of the AOT cache. The cache holds the classes that the run loads and links
 * (JEP 483), and the profiles of the methods that it makes hot (JEP 515).
 *
 * <p>Java loads every class of a cache at each start, and keeps it resident. The run therefore leaves out the features
 * that most nodes do not use, such as SQL, and the {@code store} commands have a cache of their own.
 */
@Command(name = "train", description = "Run a proxy or a store under load, to train the AOT cache.", hidden = true)
final class TrainCommand implements Callable<Integer> {
    @Option(names = "--store", description = "Run the store instead of a node.")
    private boolean isForStore;

    @Option(names = "--seconds", description = "Maximum duration of the load (default: ${DEFAULT-VALUE}).")
    private int seconds = 6;

    @Override
    public Integer call() throws Exception {
        Duration load = Duration.ofSeconds(seconds);
        try (var scratch = TemporaryDirectory.create("headgate-train-")) {
            Path folder = scratch.path();
            if (isForStore) {
                StoreTraining.run(folder, load);
                return ExitCode.OK;
            }
            // First, so that the profiles describe the data plane's use of Netty, not the store's.
            var warmUp = new WarmUp(features(), IoTransport.AUTO, WarmUp.Pace.FAST);
            if (warmUp.run(load) instanceof WarmUp.Outcome.Failed(var reason)) {
                throw new IOException("the warm-up failed: " + reason);
            }
            int exitCode = ProxyTraining.run(folder);
            NodeTraining.run(folder);
            return exitCode;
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
