package io.headgate.configuration.auth;

import io.headgate.configuration.auth.ForwardAuthConfig.CopiedHeader;
import io.headgate.configuration.auth.ForwardAuthConfig.Responses;
import io.headgate.configuration.model.HeaderEditsConfig;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.ReservedHeaders;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.proxy.template.Template;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the key {@code forward} of an authenticator. Stateless. */
final class ForwardAuthReader {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final DurationBounds TIMEOUT = new DurationBounds(Duration.ofMillis(100), Duration.ofMinutes(5));

    private ForwardAuthReader() {}

    static @Nullable ForwardAuthConfig read(String name, YamlValue value, AuthScope scope) {
        return value.object(section -> {
            String pool = section.require("pool", scope::pool);
            TemplateConfig path = section.require("path", ForwardAuthReader::path);
            TemplateConfig host =
                    section.read("host", text -> TemplateConfig.read(text, Template.Kind.HOST, /* match= */ null));
            Responses responses = section.word("responses", Responses.PASS, Responses.values());
            HeaderEditsConfig edits = section.read("request-headers", HeaderEditsConfig.NONE, scope::requestHeaders);
            String userHeader = section.read("user-header", ForwardAuthReader::header);
            List<CopiedHeader> copied =
                    section.read("copy-headers", List.<CopiedHeader>of(), ForwardAuthReader::copiedHeaders);
            List<String> forClient = section.read("client-headers", List.<String>of(), ForwardAuthReader::headers);
            Duration timeout = section.duration("timeout", DEFAULT_TIMEOUT, TIMEOUT);
            return pool == null || path == null
                    ? null
                    : new ForwardAuthConfig(
                            name, pool, path, host, responses, edits, userHeader, copied, forClient, timeout);
        });
    }

    private static @Nullable TemplateConfig path(YamlValue value) {
        TemplateConfig target = TemplateConfig.read(value, Template.Kind.LOCATION, /* match= */ null);
        return target == null
                        || (target.text().startsWith("/") && !target.text().contains("#"))
                ? target
                : value.wrong("a path with a leading slash and an optional query, such as /oauth2/auth");
    }

    private static List<CopiedHeader> copiedHeaders(YamlValue value) {
        if (!value.isMapping()) {
            return headers(value).stream()
                    .map(name -> new CopiedHeader(name, name))
                    .toList();
        }
        List<CopiedHeader> copied = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (Named entry : value.named()) {
            String name = entry.name().toLowerCase(Locale.ROOT);
            if (!TextRule.TOKEN.accepts(name)) {
                entry.refuseName(Kind.VALUE, YamlValue.shown(name) + " (expected: " + TextRule.TOKEN.expected() + ")");
            } else if (ReservedHeaders.isManagedInAnySpelling(name)) {
                entry.refuseName(Kind.VALUE, reserved(name));
            } else if (!seen.add(name)) {
                entry.refuseName(Kind.DUPLICATE, name + " is listed twice");
            }
            String source = header(entry.value());
            if (source != null) {
                copied.add(new CopiedHeader(name, source));
            }
        }
        return Collections.unmodifiableList(copied);
    }

    private static List<String> headers(YamlValue value) {
        List<String> names = value.list(ForwardAuthReader::header);
        return names == null ? List.of() : names.stream().distinct().toList();
    }

    private static @Nullable String header(YamlValue value) {
        String written = value.text(TextRule.TOKEN);
        if (written == null) {
            return null;
        }
        String name = written.toLowerCase(Locale.ROOT);
        return ReservedHeaders.isManagedInAnySpelling(name) ? value.error(Kind.VALUE, reserved(name)) : name;
    }

    private static String reserved(String name) {
        return name + " is a routing, connection or framing header, and cannot be copied";
    }
}
