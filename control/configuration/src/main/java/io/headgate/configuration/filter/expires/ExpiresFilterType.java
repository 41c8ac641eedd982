package io.headgate.configuration.filter.expires;

import io.headgate.configuration.filter.spi.CounterColumn;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.configuration.filter.spi.RouteScope;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.template.Template;
import io.headgate.telemetry.StatusColumn;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Declares the route key {@code expires}: its reader, schema, filter, status and metrics. */
public final class ExpiresFilterType implements RouteFilterType<Expiry> {
    private static final String EXPECTED = "no-cache, max, or whole seconds up to 3650d, such as 90s, 12h or 30d";

    @Override
    public String key() {
        return "expires";
    }

    @Override
    public Class<Expiry> settingsType() {
        return Expiry.class;
    }

    @Override
    public HttpFilter compile(Expiry expiry) {
        return new ExpiresFilter(expiry);
    }

    @Override
    public @Nullable Expiry read(YamlValue value, RouteScope scope) {
        if (value.isMapping()) {
            return template(value, scope);
        }
        Expiry expiry = value.node() instanceof Scalar scalar ? Expiry.parse(scalar.text()) : null;
        return expiry == null ? value.wrong(EXPECTED) : expiry;
    }

    private static @Nullable Expiry template(YamlValue value, RouteScope scope) {
        TemplateConfig config =
                TemplateConfig.read(value, Template.Kind.HEADER, scope.match(), Template.Phase.RESPONSE);
        if (config == null) {
            return null;
        }
        Template template = config.compile();
        Predicate<String> isValid = text -> text.isEmpty() || text.equals("off") || Expiry.parse(text) != null;
        return (config.isLiteral() ? isValid.test(config.text()) : template.allLiteralValues(isValid))
                ? new Expiry(/* maxAge= */ null, /* date= */ null, template)
                : value.error(
                        Kind.VALUE,
                        YamlValue.shown(config.text()) + " has a value that is not a lifetime (expected: off, "
                                + EXPECTED + ")");
    }

    @Override
    public String schema() {
        return """
                {
                  "description": "How long 2xx and 3xx responses may be cached: a duration, no-cache, max or a \
                template.",
                  "anyOf": [
                    { "$ref": "#/$defs/duration" }, { "enum": ["no-cache", "max"] }, { "$ref": "#/$defs/template" }
                  ]
                }
                """;
    }

    @Override
    public List<StatusColumn<FilterRow>> columns() {
        return List.of(CounterColumn.of(
                ExpiresFilter.Counter.RESPONSES,
                "responses",
                "Responses that got the route's Cache-Control and Expires.",
                "headgate_expires_responses_total",
                "RESPONSES"));
    }
}
