package io.headgate.importer.output;

import io.headgate.configuration.read.AddressReader;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.importer.source.Ledger;
import io.headgate.proxy.template.Template;
import io.headgate.proxy.template.TemplateSyntaxException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Tests text of the source with the configuration reader's own rules, before it is written to a key. Stateless. */
public final class AcceptedValues {
    public static final int MAX_PORT = 65_535;

    private AcceptedValues() {}

    /** Returns whether a key of this kind accepts a value, provided that its groups and maps exist. */
    public static boolean accepts(Template.Kind kind, ValueTemplate value) {
        if (value.isLiteral()) {
            return TemplateConfig.read(scalar(value.text()), kind, /* match= */ null) != null;
        }
        boolean isUrl = kind != Template.Kind.HEADER && kind != Template.Kind.TEXT;
        boolean isHost = kind == Template.Kind.HOST;
        if (isUrl
                && value.variables().anyMatch(name -> name.startsWith("map."))
                && (isHost || kind == Template.Kind.LOCATION || value.toString().startsWith("${map."))) {
            // A map may supply any part of the URL, so only the characters can be tested.
            return value.toString().matches(isHost ? "[^\\p{Cntrl} /]*" : "[^\\p{Cntrl} ]*");
        }
        String text = value.replace(name -> ValueTemplate.variable(name.startsWith("map.") ? "host" : name))
                .toString();
        // The reader percent-encodes the non-ASCII characters of a URL.
        text = isUrl ? text.replaceAll("\\P{ASCII}", "%C3%A9") : text;
        try {
            Template _ = Template.parse(text, kind);
            return text.length() <= TextRule.FIELD_VALUE.maxLength();
        } catch (TemplateSyntaxException _) {
            return false;
        }
    }

    public static boolean isHeaderValue(ValueTemplate value) {
        return accepts(Template.Kind.HEADER, value);
    }

    public static boolean isEndpoint(String address) {
        return AddressReader.endpoint(scalar(address)) != null;
    }

    static boolean isUrl(String url) {
        return HttpUrls.read(scalar(url), "a URL") != null;
    }

    public static boolean isBind(String address) {
        return AddressReader.bind(scalar(address)) != null;
    }

    /** Returns the nearest duration within a range, and reports if that is another one. */
    public static Duration within(Duration time, Duration min, Duration max, Ledger.Entry entry) {
        Duration nearest = Collections.min(List.of(Collections.max(List.of(time, min)), max));
        if (!nearest.equals(time)) {
            entry.differs("The nearest time that Headgate accepts is " + Units.duration(nearest) + ".");
        }
        return nearest;
    }

    private static YamlValue scalar(String text) {
        var node = new YamlNode.Scalar(new SourcePosition("source", 1, 1), YamlNode.ScalarKind.TEXT, text, -1);
        return new YamlValue(node, "value", new ProblemCollector());
    }
}
