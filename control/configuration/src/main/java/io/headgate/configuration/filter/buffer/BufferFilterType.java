package io.headgate.configuration.filter.buffer;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;

import io.headgate.configuration.filter.spi.CounterColumn;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.filter.spi.FilterRow;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.configuration.filter.spi.RouteScope;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.spool.BufferCounter;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.telemetry.StatusColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Declares the route key {@code buffer}: its reader, schema, filter, status and metrics. */
public final class BufferFilterType implements RouteFilterType<BufferPolicy> {

    @Override
    public String key() {
        return "buffer";
    }

    @Override
    public Class<BufferPolicy> settingsType() {
        return BufferPolicy.class;
    }

    @Override
    public boolean needsPool() {
        return true;
    }

    @Override
    public @Nullable BufferPolicy read(YamlValue value, RouteScope scope) {
        if (value.isMapping()) {
            return value.object(section -> new BufferPolicy(
                    section.has("request") ? section.flag("request", false) : null,
                    section.has("response") ? section.flag("response", false) : null));
        }
        if (!(value.node() instanceof Scalar scalar && scalar.kind() == ScalarKind.BOOLEAN)) {
            return value.wrongType("true, off, or a mapping such as { request: true }");
        }
        return value.isTrue() ? new BufferPolicy(/* request= */ true, /* response= */ true) : null;
    }

    @Override
    public BufferPolicy whenOff() {
        return BufferPolicy.OFF;
    }

    @Override
    public String schema() {
        return """
                {
                  "title": "hosts.PATTERN.routes[].buffer",
                  "description": "Buffers bodies, so that slow clients do not occupy endpoints. true buffers both.",
                  "type": ["boolean", "object"],
                  "additionalProperties": false,
                  "properties": {
                    "request": {
                      "description": "Reads the whole request body first. Default: short ones; all for FastCGI and uwsgi.",
                      "type": "boolean"
                    },
                    "response": {
                      "description": "Reads the response as fast as the endpoint sends it. Default: FastCGI and uwsgi.",
                      "type": "boolean"
                    }
                  }
                }
                """;
    }

    @Override
    public FilterProvider.Factory factory(Configuration configuration) {
        return (_, route) -> route.filter(BufferPolicy.class)
                .filter(policy -> policy.request() || policy.response())
                .map(this::compile)
                .orElse(null);
    }

    @Override
    public boolean hasActed(RouteStats counters) {
        return counters.count(BufferCounter.REQUESTS) + counters.count(BufferCounter.RESPONSES) > 0;
    }

    @Override
    public HttpFilter compile(BufferPolicy settings) {
        return request -> {
            request.buffer(settings.request(), settings.response());
            return FilterResult.CONTINUE;
        };
    }

    @Override
    public List<StatusColumn<FilterRow>> columns() {
        return List.of(
                CounterColumn.of(
                        BufferCounter.REQUESTS,
                        "requests",
                        "Requests whose body was buffered.",
                        "headgate_buffer_requests_total",
                        "REQUESTS"),
                CounterColumn.of(
                        BufferCounter.RESPONSES,
                        "responses",
                        "Responses that were buffered because the client was slower than the endpoint.",
                        "headgate_buffer_responses_total",
                        "RESPONSES"),
                CounterColumn.of(
                        BufferCounter.SPILLED,
                        "spilled",
                        "Bodies that needed a temporary file.",
                        "headgate_buffer_spilled_total",
                        "SPILLED"),
                CounterColumn.of(
                        BufferCounter.REFUSED,
                        "refused",
                        "Requests that were rejected because their body could not be stored.",
                        "headgate_buffer_refused_total",
                        "REFUSED"),
                CounterColumn.of(
                        BufferCounter.THROTTLED,
                        "throttled",
                        "Responses whose endpoint had to wait for the client because no more could be stored.",
                        "headgate_buffer_throttled_total",
                        "THROTTLED"),
                StatusColumn.bytes(
                        "memoryBytes",
                        "Memory that buffered bodies hold.",
                        row -> row.counters().count(BufferCounter.MEMORY_BYTES),
                        gauge("headgate_buffer_memory_bytes"),
                        shown("MEMORY")),
                StatusColumn.bytes(
                        "fileBytes",
                        "Disk space that is reserved for buffered bodies.",
                        row -> row.counters().count(BufferCounter.FILE_BYTES),
                        gauge("headgate_buffer_file_bytes"),
                        shown("FILES")));
    }
}
