package io.headgate.fleet;

import io.headgate.configuration.file.AllowedDirectories;
import io.headgate.configuration.file.ExposurePolicy;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.dns.wire.IpAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node without settings of its own. A test overrides those that it needs. */
class NoOverrides implements NodeOverrides {
    @Override
    public @Nullable AllowedDirectories files() {
        return null;
    }

    @Override
    public ExposurePolicy exposure() {
        return ExposurePolicy.NOWHERE;
    }

    @Override
    public List<IpAddress> addresses() {
        return List.of();
    }

    @Override
    public Mapping over(Mapping shared) {
        return shared;
    }
}
