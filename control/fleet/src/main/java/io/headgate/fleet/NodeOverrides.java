package io.headgate.fleet;

import io.headgate.configuration.file.AllowedDirectories;
import io.headgate.configuration.file.ExposurePolicy;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.dns.wire.IpAddress;
import io.headgate.fleet.secrets.SealingKeys;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The node-local settings that are laid over the shared configuration because they cannot be the same on all nodes,
 * such as addresses.
 */
public interface NodeOverrides {
    /** Returns the directories in which the shared configuration may reference files; null allows any. */
    @Nullable
    AllowedDirectories files();

    /** Returns the restrictions on the shared configuration's static roots, error pages and Unix sockets. */
    ExposurePolicy exposure();

    /** Returns the keys of {@code node.sealing-keys}; null if there are none. */
    default @Nullable SealingKeys sealingKeys() {
        return null;
    }

    /** Returns the UDP address of {@code node.gossip}; null if there is none. */
    default @Nullable InetSocketAddress gossip() {
        return null;
    }

    /** Returns the site addresses that lead to this node; empty if they follow from its listeners. */
    List<IpAddress> addresses();

    /** Returns the shared configuration with this node's settings applied. */
    Mapping over(Mapping shared);
}
