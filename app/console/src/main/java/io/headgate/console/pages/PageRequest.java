package io.headgate.console.pages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.admin.AdminApi;
import io.headgate.admin.AdminApi.Caller;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.base.Json;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.console.data.ConsoleData;
import io.headgate.console.data.ConsoleSources;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetData;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.Href;
import io.headgate.console.data.MissingNode;
import io.headgate.console.data.Reading;
import io.headgate.console.data.SearchIndex;
import io.headgate.console.view.Cell;
import io.headgate.console.view.Formats;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One request for a page, and the readings that it has used so far. Confined to one thread. */
public final class PageRequest {
    private final Href self;
    private final Caller caller;
    private final AdminConfig config;
    private final ConsoleData data;
    private final AdminApi api;
    private final Instant now;
    private final List<Reading<?>> readings = new ArrayList<>();

    /** Ends a page whose main reading has no value. The frame says why. */
    static final class NoValueException extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        private NoValueException() {
            super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        }
    }

    /** @param self the page, with the parameters of its query or its form */
    public PageRequest(Href self, Caller caller, AdminConfig config, ConsoleData data, AdminApi api, Instant now) {
        this.self = self;
        this.caller = caller;
        this.config = config;
        this.data = data;
        this.api = api;
        this.now = now;
    }

    Href self() {
        return self;
    }

    /** Returns the empty string if the parameter is absent. */
    String parameter(String name) {
        return self.parameter(name);
    }

    /** @throws Refused unless the parameter is a whole number */
    long number(String name) {
        if (!parameter(name).matches("[0-9]{1,18}")) {
            throw new Refused(400, name + ": " + parameter(name), List.of("a whole number"));
        }
        return Long.parseLong(parameter(name));
    }

    /** Returns those of these parameters that are present. */
    Map<String, String> parameters(List<String> names) {
        Map<String, String> present = new LinkedHashMap<>();
        names.stream().filter(name -> !parameter(name).isEmpty()).forEach(name -> present.put(name, parameter(name)));
        return present;
    }

    /** Returns the items whose text, which is in lower case, has every word of the parameter {@code q}. */
    <T> List<T> search(List<T> items, Function<T, String> text) {
        String query = parameter("q");
        return query.isBlank() ? items : new SearchIndex<>(items, text).find(query);
    }

    Caller caller() {
        return caller;
    }

    boolean hasTokens() {
        return !config.tokens().isEmpty();
    }

    ConsoleData data() {
        return data;
    }

    ConsoleSources sources() {
        return data.sources();
    }

    AdminApi api() {
        return api;
    }

    Instant now() {
        return now;
    }

    Cell time(@Nullable Instant time) {
        return Cell.time(time, now);
    }

    /** Returns the value of a reading, or null if it has none. The frame shows its age and its problem. */
    <T> @Nullable T optional(Reading<T> reading) {
        readings.add(reading);
        return reading.value();
    }

    /** Like {@link #optional}, for a reading without which there is no page. */
    <T> T required(Reading<T> reading) {
        T value = optional(reading);
        if (value == null) {
            throw new NoValueException();
        }
        return value;
    }

    FleetSnapshot fleet() throws InterruptedException {
        return required(data.fleet());
    }

    /** Returns the shared response of a GET route of the admin API. */
    Reading<DataRow> poll(String source, String path, Map<String, String> parameters) throws InterruptedException {
        return data.api(source, caller.role(), path, parameters);
    }

    /**
     * Runs a route of the admin API as the viewer.
     *
     * @throws Refused if the route does
     */
    DataRow call(String method, String path, Map<String, String> parameters, String body) {
        try {
            return DataRow.of(api.call(api.route(method, path), caller, parameters, body.getBytes(UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Runs a GET route of the admin API as the viewer, and parses its response.
     *
     * @throws Refused if the route does
     */
    <T> T call(String path, Map<String, String> parameters, Class<T> type) {
        var body = new ByteArrayOutputStream();
        try {
            api.call(api.route("GET", path), caller, parameters, new byte[0])
                    .body()
                    .writeTo(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Json.read(body.toByteArray(), type);
    }

    List<Reading<?>> readings() {
        return readings;
    }

    /** Returns the nodes whose current data the readings so far lack, by name. */
    List<MissingNode> missingNodes() throws InterruptedException {
        Map<String, MissingNode> missing = new TreeMap<>();
        boolean showsNodes = false;
        for (Reading<?> reading : readings) {
            if (reading.value() instanceof FleetData value) {
                showsNodes = true;
                value.missingNodes().forEach(node -> missing.putIfAbsent(node.name(), node));
            }
        }
        if (showsNodes) {
            for (String node : data.lostNodes()) {
                missing.putIfAbsent(node, new MissingNode(node, MissingNode.Cause.LOST, "", /* lastSeen= */ null));
            }
        }
        return List.copyOf(missing.values());
    }

    /** Returns the name of the node that reported a row, with the row's age if the node has not responded since. */
    Cell nodeOf(DataRow row) {
        String name = row.text("node");
        for (Reading<?> reading : readings) {
            MissingNode silent = reading.value() instanceof FleetSnapshot fleet
                    ? fleet.rows().silence(name)
                    : null;
            if (silent != null && silent.lastSeen() != null) {
                return Cell.of(name).withNote("as of " + Formats.relative(silent.lastSeen(), now));
            }
        }
        return Cell.of(name);
    }

    static Refused notFound(String kind, String name) {
        return new Refused(404, "There is no " + kind + " " + name + ". It may have been removed.", List.of());
    }
}
