package io.headgate.cli.cluster.seed;

import io.headgate.component.NodeContext;
import io.headgate.component.config.MemberConfig;
import io.headgate.component.config.NodeFile;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.EnvironmentTag;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.member.MemberFile;
import io.headgate.store.Keyspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node with an embedded store of one member and without TLS. The cluster gets a copy of that store in another
 * directory, so that the earlier node file works until it is replaced.
 */
public final class SingleMemberSeed implements ClusterSeed {
    /** The keys that the cluster determines. */
    private static final Set<String> REPLACED = Set.of(
            "node.name",
            "node.site",
            "node.gossip",
            "node.sealing-keys",
            "member.client",
            "member.peer",
            "member.advertise-client",
            "member.advertise-peer",
            "member.cluster",
            "member.data",
            "member.user",
            "member.password-file");

    private final Path file;
    private final Path data;
    private final NodeFile node;
    private final MemberConfig member;

    /** @throws IOException if the file describes any other node */
    public SingleMemberSeed(Path file, Path data, NodeFile node) throws IOException {
        this.file = file;
        this.data = data;
        this.node = node;
        MemberConfig own = node.member();
        if (own == null || !node.usesOwnMember()) {
            throw new IOException(
                    file + " uses etcd or another external store. headgate cluster manages only Headgate's"
                            + " embedded store. Keep writing node files by hand, or"
                            + " choose another --file and --data for a new cluster.");
        }
        if (!node.isEdge()
                || own.join() != null
                || own.founders(node.name()).size() > 1
                || own.files().certificate() != null) {
            throw new IOException(
                    file + " belongs to a store that was set up by hand with TLS or several members. Adopt it"
                            + " with --adopt, or choose another --file and --data for a new cluster.");
        }
        member = own;
        if (!Files.exists(member.directory(data).resolve(MemberFile.NAME))) {
            throw new IOException(member.directory(data) + " contains no store. Pass the --data of headgate run.");
        }
    }

    /** Returns the directory of the cluster's store. */
    public Path directory() {
        return data.resolve("cluster-store");
    }

    @Override
    public @Nullable Path sealingKeys() {
        return node.sealingKeys() == null ? null : node.sealingKeys().file();
    }

    @Override
    public String fill(Keyspace target, Path scratch) throws IOException, InterruptedException {
        return StagedStore.copy(member.directory(data), target, scratch);
    }

    @Override
    public NodeFileEntries adapt(StagedStore staged) throws IOException, InterruptedException {
        staged.forgetNodes();
        var entries = new NodeFileEntries();
        NamedPaths.read(file, file.toString(), EnvironmentTag.KEEP).members().forEach((key, section) -> {
            if ((key.equals("node") || key.equals("member")) && section.value() instanceof YamlNode.Mapping keys) {
                keys.members().forEach((name, entry) -> {
                    if (!REPLACED.contains(key + "." + name)) {
                        entries.put(key, name, entry.value());
                    }
                });
            } else if (!key.equals("store")) {
                entries.put(key, section.value());
            }
        });
        entries.put("member", "data", directory());
        YamlNode.Mapping shared = staged.configuration(NodeContext.directoryOf(file));
        if (node.files() == null && shared != null) {
            var paths = new NamedPaths(node.over(shared), file, file.toString(), data, staged.carriedFiles());
            // Otherwise the node would start to allow what it rejects now, such as a program.
            List<ConfigProblem> errors =
                    paths.errors(/* files= */ null, node.exposed().folders());
            if (!errors.isEmpty()) {
                throw new ConfigRejectedException(Stream.concat(
                                errors.stream().map(ConfigProblem::toString),
                                Stream.of(file
                                        + " was not converted. Apply a configuration"
                                        + " that the node accepts, or set node.files."))
                        .toList());
            }
            entries.putPaths("node", "files", paths.files());
        }
        return entries;
    }

    @Override
    public List<String> report() {
        return List.of(
                "Copied the store to " + directory() + ". " + member.directory(data) + " is no longer used.",
                "The store now admits only enrolled machines. Its other clients need a token with the role client.");
    }
}
