package io.headgate.configuration.read;

import io.headgate.configuration.template.MapScope;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.http.TextRegex;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The scope in which the maps of one configuration are read. */
record MapSurroundings(ReferencedFiles files) implements MapScope {
    @Override
    public @Nullable MapText file(YamlValue value) {
        Path path = files.file(value);
        if (path == null || !files.exposure().allowsContent(path, value)) {
            return null;
        }
        String text = files.isElsewhere(path, value) ? "" : files.mapText(path, value);
        return text == null ? null : new MapText(path, text);
    }

    @Override
    public @Nullable TextRegex regex(YamlValue value) {
        return RegexReader.textRegex(value);
    }

    @Override
    public void noteUse() {
        files.accepted().noteFileReference();
    }
}
