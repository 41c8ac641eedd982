package io.headgate.console.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.Map;

/** A link to a page of the console. It is relative, so it also works below a path prefix. */
public record Href(String page, Map<String, String> parameters, String anchor) {
    /**
     * Returns the link to a page.
     *
     * @param page a constant, or a name that is known to be a page's
     */
    public static Href to(String page) {
        return new Href(page, Map.of(), "");
    }

    /** Returns the link of a request. */
    public static Href of(String page, Map<String, String> parameters) {
        return new Href(page, new LinkedHashMap<>(parameters), "");
    }

    /** Returns the link to a page that shows one named object. */
    public static Href to(String page, String name) {
        return to(page).with("name", name);
    }

    public static Href toRoute(String host, String name) {
        return to("route").with("host", host).with("name", name);
    }

    public static Href toEndpoint(String pool, String id) {
        return to("endpoint").with("pool", pool).with("id", id);
    }

    public static Href to(RunbookSection section) {
        return new Href("runbook", Map.of(), section.anchor());
    }

    /** Returns the empty string if the parameter is absent. */
    public String parameter(String name) {
        return parameters.getOrDefault(name, "");
    }

    /** Returns the link with another value of a parameter; without the parameter if the value is empty. */
    public Href with(String name, Object value) {
        Map<String, String> next = new LinkedHashMap<>(parameters);
        if (value.toString().isEmpty()) {
            next.remove(name);
        } else {
            next.put(name, value.toString());
        }
        return new Href(page, next, anchor);
    }

    @Override
    public String toString() {
        var text = new StringBuilder("./").append(page);
        char separator = '?';
        for (Map.Entry<String, String> parameter : parameters.entrySet()) {
            text.append(separator).append(URLEncoder.encode(parameter.getKey(), UTF_8));
            text.append('=').append(URLEncoder.encode(parameter.getValue(), UTF_8));
            separator = '&';
        }
        return anchor.isEmpty() ? text.toString() : text + "#" + anchor;
    }
}
