package io.headgate.fleet;

import io.headgate.configuration.file.AllowedDirectories;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import org.jspecify.annotations.Nullable;

/** What a node says itself of the configuration that it shares: what cannot be the same on all of them. */
public interface NodeOverrides {
    /** Where files are that the shared configuration names; null: anywhere. */
    @Nullable
    AllowedDirectories files();

    /** The configuration as this node serves it, with its own addresses. */
    Mapping over(Mapping shared);
}
