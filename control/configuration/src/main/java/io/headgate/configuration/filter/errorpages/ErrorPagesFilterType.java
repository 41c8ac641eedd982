package io.headgate.configuration.filter.errorpages;

import io.headgate.configuration.filter.spi.CounterColumn;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.configuration.filter.spi.RouteScope;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.telemetry.StatusColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Declares the route key {@code error-pages}: its reader, schema, filter, status and metrics. */
public final class ErrorPagesFilterType implements RouteFilterType<ErrorPages> {

    @Override
    public String key() {
        return "error-pages";
    }

    @Override
    public Class<ErrorPages> settingsType() {
        return ErrorPages.class;
    }

    @Override
    public @Nullable ErrorPages read(YamlValue value, RouteScope scope) {
        List<ErrorPages.Rule> rules =
                value.list(entry -> entry.object(section -> ErrorPagesReader.rule(section, scope)));
        if (value.isEmptyList()) {
            return value.wrong("at least one entry");
        }
        return rules == null ? null : new ErrorPages(rules);
    }

    @Override
    public String schema() {
        return """
                {
                  "description": "Custom error pages. The first entry with a response's status applies.",
                  "type": "array",
                  "minItems": 1,
                  "items": {
                    "title": "hosts.PATTERN.routes[].error-pages[]",
                    "type": "object",
                    "additionalProperties": false,
                    "required": ["status"],
                    "anyOf": [{ "required": ["file"] }, { "required": ["internal-redirect"] }, { "required": ["as"] }],
                    "not": { "required": ["file", "internal-redirect"] },
                    "properties": {
                      "status": {
                        "description": "A status in 300..599, a range such as 500-599, or a list of them.",
                        "type": ["integer", "string", "array"], "items": { "type": ["integer", "string"] }
                      },
                      "file": { "description": "File with the page, at most 1 MiB.", "type": "string" },
                      "content-type": { "description": "Media type of the file.", "type": "string" },
                      "internal-redirect": {
                        "description": "Path or route that serves the page.",
                        "$ref": "#/$defs/internal-target"
                      },
                      "as": {
                        "description": "Status to send instead of the original one, or target for that of the page.",
                        "oneOf": [{ "type": "integer", "minimum": 200, "maximum": 599 }, { "const": "target" }]
                      },
                      "from-endpoints": {
                        "description": "Whether to replace the responses of endpoints too.",
                        "default": false, "type": "boolean"
                      }
                    }
                  }
                }
                """;
    }

    @Override
    public HttpFilter compile(ErrorPages settings) {
        return new ErrorPagesFilter(settings);
    }

    @Override
    public List<StatusColumn<FilterRow>> columns() {
        return List.of(CounterColumn.of(
                ErrorPagesFilter.Counter.SERVED,
                "served",
                "Responses that were replaced by an error page.",
                "headgate_error_pages_served_total",
                "SERVED"));
    }
}
