package io.headgate.cli.cluster.seed;

import io.headgate.base.ErrorText;
import io.headgate.configuration.file.CarriedFiles;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.delivery.manage.SubscriptionTransfer;
import io.headgate.delivery.node.KeySealer;
import io.headgate.events.EventStoreRejection;
import io.headgate.fleet.carry.CarriedFile;
import io.headgate.fleet.carry.CarriedFileDirectory;
import io.headgate.fleet.carry.CarriedFileNames;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.sealed.EntryNamespace;
import io.headgate.fleet.sealed.EntryTransfer;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.member.ClusterBootstrap;
import io.headgate.member.MemberFile;
import io.headgate.member.MemberSelector;
import io.headgate.member.PrivateMember;
import io.headgate.replica.BackupRestore;
import io.headgate.replica.MemberIdentity;
import io.headgate.replica.RunningMember;
import io.headgate.store.BackupException;
import io.headgate.store.BackupReader;
import io.headgate.store.BackupWriter;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.KeyRange;
import io.headgate.store.Keyspace;
import io.headgate.store.MemberStore;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The store of a new cluster's first member while it is prepared. It opens no port. Confined to one thread. */
public final class StagedStore implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int BUFFER_BYTES = 1 << 20;

    private final PrivateMember member;
    private final Store store;
    private final SealingKeys keys;
    private final Path scratch;

    private StagedStore(PrivateMember member, SealingKeys keys, Path scratch) {
        this.scratch = scratch;
        this.member = member;
        this.keys = keys;
        store = new MemberStore(member.member(), TIMEOUT);
    }

    /**
     * Creates the directory of the only member of a cluster, with the data of a seed.
     *
     * @param directory does not exist; its parent takes the temporary files
     * @return the seed's entries for the node file
     */
    public static NodeFileEntries create(Path directory, String name, URI peer, ClusterSeed seed, SealingKeys keys)
            throws IOException, InterruptedException {
        Path scratch = directory.resolveSibling("");
        try (BackupRestore restore = BackupRestore.open(directory)) {
            ClusterBootstrap founding = founding(name, peer, seed.fill(restore.keyspace(), scratch));
            MemberIdentity identity = founding.identity(name, List.of());
            restore.commit(identity);
            MemberFile.of(identity, founding.origin()).write(directory);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        try (var staged = new StagedStore(PrivateMember.open(directory), keys, scratch)) {
            await(staged.member().readIndex());
            // No older release will be a member, and authentication needs a current format.
            staged.store.delete(KeyRange.of(RunningMember.FORMAT_HOLD));
            return seed.adapt(staged);
        } catch (EventStoreRejection | RefusedException e) {
            throw new IOException("the new store rejected the data: " + e.getMessage(), e);
        }
    }

    static ClusterBootstrap founding(String name, URI peer, String digest) {
        return new MemberSelector(name, /* cluster= */ null, /* token= */ null).founding(peer, digest);
    }

    /**
     * Copies a stopped store of one member, with its events, and returns the digest of the data.
     *
     * @throws IOException if it is running, damaged, or has other members
     */
    static String copy(Path directory, Keyspace target, Path scratch) throws IOException, InterruptedException {
        Path file = scratch.resolve("source.backup");
        try (PrivateMember source = PrivateMember.open(directory)) {
            if (source.member().members().size() > 1) {
                throw new IOException(directory + " belongs to a store of several members, which cannot be converted.");
            }
            try (BackupWriter backup = await(source.member().backupWithEvents());
                    OutputStream to = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
                ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
                for (boolean hasMore = true; hasMore; buffer.clear()) {
                    hasMore = backup.write(buffer);
                    to.write(buffer.array(), 0, buffer.position());
                }
            }
        } finally {
            // The member may have created files.
            FileTrees.giveTo(Files.getOwner(directory), directory);
        }
        String digest = read(file, target);
        Files.delete(file);
        return digest;
    }

    /** Verifies a backup while it fills a store from it, and returns its digest. */
    static String read(Path backup, Keyspace target) throws IOException {
        try (InputStream from = Files.newInputStream(backup)) {
            return BackupReader.read(from, target).digest();
        } catch (BackupException e) {
            throw new IOException(backup + ":" + e.offset() + ": " + e.getMessage() + "; nothing was restored", e);
        }
    }

    /** Waits for a request to a member in this process, which may still be starting. */
    public static <T> T await(CompletableFuture<T> request) throws IOException, InterruptedException {
        try {
            return request.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException("the store failed: " + ErrorText.of(e), e);
        } catch (TimeoutException e) {
            throw new IOException("the store did not respond within " + TIMEOUT.toSeconds() + " s", e);
        }
    }

    Store store() {
        return store;
    }

    RunningMember member() {
        return member.member();
    }

    SealingKeys keys() {
        return keys;
    }

    /** Seals the secrets of subscriptions that come from a standalone node. */
    void sealSubscriptions() {
        SubscriptionTransfer.seal(member, new KeySealer(keys, keys.ids().getLast()));
    }

    /** Returns the ids of the keys that the sealed data needs, and that this cluster does not have. */
    Set<String> missingKeys() {
        Set<String> missing = new TreeSet<>();
        for (EntryNamespace namespace : EntryNamespace.values()) {
            missing.addAll(EntryTransfer.missingKeys(namespace, store, keys));
        }
        missing.addAll(SubscriptionTransfer.keyIds(member));
        carriedObjects()
                .values()
                .forEach(text -> CarriedFile.parse(text).map(CarriedFile::keyId).ifPresent(missing::add));
        keys.ids().forEach(missing::remove);
        return missing;
    }

    /** Returns the files of the newest revision, as a node finds them. */
    CarriedFiles carriedFiles() {
        return new CarriedFileDirectory(scratch, carriedObjects(), keys::privateKey, /* previous= */ null);
    }

    /** Returns the stored form of those files, by id. */
    SortedMap<String, String> carriedObjects() {
        var repository = new ConfigRepository(store);
        ConfigRevision newest = repository.newest();
        List<ConfigObjectId> ids = newest.objects().keySet().stream()
                .filter(CarriedFileNames::isFile)
                .map(ConfigObjectId::parse)
                .toList();
        SortedMap<String, String> texts = new TreeMap<>();
        repository.texts(newest, ids).forEach((id, text) -> texts.put(id.toString(), text));
        return texts;
    }

    /** Returns the newest revision of the shared configuration; null if there is none. */
    YamlNode.@Nullable Mapping configuration(Path directory) {
        var editor = new ConfigEditor(new ConfigRepository(store), ConfigFiles.elsewhere(directory));
        ConfigRevision newest = editor.newest();
        return newest.number() == 0 ? null : editor.document(newest, Set.of());
    }

    /** Removes the earlier nodes, and ends their leases, so that no name or leadership stays taken. */
    void forgetNodes() throws IOException, InterruptedException {
        KeyRange ofNodes = KeyRange.prefix(Bytes.of("/headgate/"));
        Keyspace keyspace = member().keyspace();
        for (long id : keyspace.leaseIds()) {
            if (keyspace.lease(id).stream()
                    .flatMap(lease -> lease.keys().stream())
                    .anyMatch(ofNodes::contains)) {
                var _ = await(member().submit(new Command.RevokeLease(id)));
            }
        }
        NodeRegistry.clear(store);
    }

    @Override
    public void close() {
        store.close();
        member.close();
    }
}
