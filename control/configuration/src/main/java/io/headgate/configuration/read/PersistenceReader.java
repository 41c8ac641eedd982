package io.headgate.configuration.read;

import io.headgate.configuration.model.PersistenceConfig;
import io.headgate.configuration.model.PersistenceConfig.SourceAddress;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the session persistence (sticky sessions) of a pool or a split from the configuration. */
final class PersistenceReader {

    private PersistenceReader() {}

    static @Nullable PersistenceConfig persistence(YamlSection section) {
        String kind = section.exactlyOne("cookie", "source", "header");
        var ttl = section.read("ttl", value -> value.duration(PersistenceConfig.Cookie.TTL));
        if (kind == null) {
            return null;
        }
        if (!kind.equals("cookie")) {
            section.conflict("ttl", "applies only to persistence by cookie, not by " + kind);
        }
        return switch (kind) {
            case "cookie" -> {
                String name = section.read("cookie", value -> value.text(TextRule.TOKEN));
                yield name == null ? null : new PersistenceConfig.Cookie(name, ttl);
            }
            case "header" -> {
                String name = section.read("header", value -> value.text(TextRule.TOKEN));
                yield name == null ? null : new PersistenceConfig.Header(name.toLowerCase(Locale.ROOT));
            }
            default -> section.read("source", PersistenceReader::source);
        };
    }

    private static @Nullable SourceAddress source(YamlValue value) {
        SourceAddress otherwise = SourceAddress.DEFAULT;
        if (value.isMapping()) {
            return value.object(section -> new SourceAddress(
                    section.integer("prefix4", otherwise.prefix4(), SourceAddress.PREFIX_4),
                    section.integer("prefix6", otherwise.prefix6(), SourceAddress.PREFIX_6)));
        }
        return value.isTrue() ? otherwise : null;
    }
}
