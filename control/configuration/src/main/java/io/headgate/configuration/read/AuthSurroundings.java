package io.headgate.configuration.read;

import io.headgate.configuration.auth.AuthScope;
import io.headgate.configuration.model.HeaderEditsConfig;
import io.headgate.configuration.tls.CertificateFiles;
import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.YamlValue;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The scope in which the authenticators of one configuration are read. */
record AuthSurroundings(CertificateFiles files, ReferencedFiles referenced, DeclaredNames pools) implements AuthScope {
    @Override
    public CertificateFiles.@Nullable Loaded<byte[]> privateFile(YamlValue value, long maxBytes) {
        Path path = referenced.secret(value);
        if (path == null) {
            return null;
        }
        byte[] content = referenced.isElsewhere(path, value)
                ? new byte[0]
                : ReferencedFiles.bytes(path, value, maxBytes, "a file");
        return content == null ? null : new CertificateFiles.Loaded<>(path, content);
    }

    @Override
    public @Nullable String pool(YamlValue value) {
        return pools.refer(value);
    }

    @Override
    public @Nullable HeaderEditsConfig requestHeaders(YamlValue value) {
        return HeaderEditsReader.ofSubrequest(value);
    }
}
