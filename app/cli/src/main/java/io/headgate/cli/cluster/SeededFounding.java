package io.headgate.cli.cluster;

import io.headgate.base.DurableFiles;
import io.headgate.base.PrivateFiles;
import io.headgate.cli.cluster.seed.BackupSeed;
import io.headgate.cli.cluster.seed.ClusterSeed;
import io.headgate.cli.cluster.seed.FileTrees;
import io.headgate.cli.cluster.seed.NodeFileEntries;
import io.headgate.cli.cluster.seed.RunningNodes;
import io.headgate.cli.cluster.seed.SingleMemberSeed;
import io.headgate.cli.cluster.seed.StagedStore;
import io.headgate.cli.cluster.seed.StandaloneSeed;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.member.PrivateMember;
import io.headgate.member.enrolment.EnrolledMachine;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.replica.disk.FileDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The steps of {@code cluster init} on a machine that brings data along. Confined to one thread.
 *
 * <p>The store is built in {@code cluster.new}, which is deleted after any failure. The file {@code cluster/unfinished}
 * marks the credentials and the store as those of an attempt, from their creation until the node file is written. A
 * later attempt moves such a store aside instead of deleting it, because the mark can outlast a crash by any time.
 */
final class SeededFounding implements AutoCloseable {
    /** The content of the mark while the events of a standalone node, which the new store has, are still in place. */
    private static final String HAS_EVENTS = "events";

    private final MachineOptions options;
    private final NodeInstaller installer;
    private final ClusterSeed seed;
    private final MachineCredentials credentials;
    private final Path staging;
    private final Path target;
    private final boolean isConversion;
    private NodeFileEntries entries = new NodeFileEntries();

    /** @throws IOException if the data directory belongs to a cluster */
    SeededFounding(MachineOptions options, ClusterSeed seed) throws IOException {
        this.options = options;
        this.seed = seed;
        installer = new NodeInstaller(options);
        credentials = options.credentials();
        staging = options.data().resolve("cluster.new");
        target = seed instanceof SingleMemberSeed single
                ? single.directory()
                : options.data().resolve("store");
        isConversion = !(seed instanceof BackupSeed);
        if (Files.notExists(mark(options)) && (credentials.isInstalled() || Files.exists(target))) {
            throw new IOException(options.data() + " has the data of another cluster. Choose another --data, or move "
                    + (Files.exists(target) ? target + " and " : "") + credentials.directory() + " aside.");
        }
    }

    private static Path mark(MachineOptions options) {
        return options.credentials().directory().resolve("unfinished");
    }

    Path stagedStore() {
        return staging.resolve("store");
    }

    /** Builds and checks the store, and only then installs the sealing keys. */
    void stage(URI peer) throws IOException, InterruptedException {
        FileTrees.delete(staging);
        PrivateFiles.createDirectories(staging);
        Path keys = seed.sealingKeys();
        if (keys == null) {
            keys = staging.resolve("sealing.keys");
            SealingKeys.append(keys);
        }
        entries = StagedStore.create(stagedStore(), options.name(), peer, seed, SealingKeys.read(keys));
        if (isConversion) {
            // A link, so that the path never lacks a file. It also fails now if the directory cannot be written.
            Path original = options.file().toRealPath();
            if (Files.notExists(FileTrees.aside(original))) {
                Files.createLink(FileTrees.aside(original), original);
            }
        }
        PrivateFiles.replace(
                mark(options), (seed instanceof StandaloneSeed ? HAS_EVENTS : "").getBytes(StandardCharsets.UTF_8));
        byte[] content = Files.readAllBytes(keys);
        if (Files.exists(credentials.sealingKeys()) && Files.mismatch(keys, credentials.sealingKeys()) >= 0) {
            FileTrees.moveAside(credentials.sealingKeys());
        }
        PrivateFiles.replaceFor(credentials.directory(), credentials.sealingKeys(), content);
    }

    /** Puts the store in place, writes the node file, and returns the lines for the operator. */
    List<String> commit(EnrolledMachine founder) throws IOException {
        if (isConversion) {
            RunningNodes.requireNone(options.file(), options.stopCommand());
        }
        installer.giveToOwnerOfData(credentials.directory());
        installer.giveToOwnerOfData(stagedStore());
        if (Files.exists(target)) {
            try {
                FileDisk.open(target, Runnable::run).close();
            } catch (UncheckedIOException e) {
                throw e.getCause(); // A member is using it.
            }
            FileTrees.moveAside(target);
        }
        FileTrees.move(stagedStore(), target);
        NodeFileEntries all = installer.entries(founder, credentials, /* join= */ null);
        all.putAll(entries);
        List<String> report = new ArrayList<>(seed.report());
        if (isConversion) {
            Path original = options.file().toRealPath();
            report.add("The earlier file is kept as " + FileTrees.aside(original) + ".");
            FileTrees.replaceKeepingAccess(original, all.text());
        } else {
            DurableFiles.replaceTarget(options.file(), all.text());
        }
        finish(options);
        return report;
    }

    /** Takes the steps that follow the node file, if a crash has left any. */
    static void finish(MachineOptions options) throws IOException {
        if (Files.exists(mark(options))) {
            if (Files.readString(mark(options)).equals(HAS_EVENTS)) {
                // The node would report them as undelivered.
                FileTrees.moveAside(options.data().resolve(PrivateMember.DIRECTORY));
            }
            Files.delete(mark(options));
            PrivateFiles.syncDirectory(options.credentials().directory());
        }
    }

    @Override
    public void close() throws IOException {
        FileTrees.delete(staging);
    }
}
