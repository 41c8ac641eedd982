package io.headgate.probe;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates the method, URL, headers and value references of an HTTP step. Stateless. */
final class HttpStepValidator {
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]{1,256}");
    private static final Pattern URL = Pattern.compile("(?<origin>https?://[^/?#]+)[^#]*");
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x08\\x0a-\\x1f\\x7f]");
    /** They frame the request, or say whom it is for. */
    private static final Set<String> OURS = Set.of("host", "content-length", "transfer-encoding", "connection");

    private HttpStepValidator() {}

    /** @throws IllegalArgumentException if a part of a step could not be sent */
    static void check(String method, String url, Map<String, String> fields, Set<String> takes) {
        if (!TOKEN.matcher(method).matches() || method.equals("CONNECT")) {
            throw new IllegalArgumentException("method: \"" + method + "\" (expected: a method such as GET or POST)");
        }
        checkUrl(url);
        fields.forEach((name, value) -> {
            if (!TOKEN.matcher(name).matches() || OURS.contains(name.toLowerCase(Locale.ROOT))) {
                throw new IllegalArgumentException("headers: \"" + name
                        + "\" (expected: a name such as Accept; none of " + new TreeSet<>(OURS) + ")");
            }
            if (hasControl(value)) {
                throw new IllegalArgumentException("headers." + name + ": the value contains a control character");
            }
        });
        for (String name : takes) {
            if (!StepTemplate.NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("take: \"" + name + "\" (expected: " + StepTemplate.NAME + ")");
            }
        }
    }

    /** Whether it would end a line of a head, or mislead who reads it. */
    static boolean hasControl(String value) {
        return CONTROL.matcher(value).find();
    }

    private static void checkUrl(String url) {
        Matcher parts = URL.matcher(url);
        if (parts.matches() && StepTemplate.names(parts.group("origin")).isEmpty()) {
            try {
                URI uri = new URI(StepTemplate.fill(url, Map.of(), _ -> "x"));
                if (uri.getHost() != null
                        && uri.getRawUserInfo() == null
                        && uri.toASCIIString().equals(uri.toString())) {
                    return;
                }
            } catch (URISyntaxException _) {
                // The same words for all.
            }
        }
        throw new IllegalArgumentException("url: \"" + url
                + "\" (expected: http:// or https://, a host and a percent-encoded path, with no user or"
                + " fragment, and ${...} only after the host)");
    }

    /** @throws IllegalArgumentException if the step uses a value that nobody has by then */
    static void checkValues(HttpStep step, Set<String> known) {
        List<String> texts = new ArrayList<>(List.of(step.url(), step.body()));
        texts.addAll(step.fields().values());
        for (ResponseExpectation expectation : step.expectations()) {
            texts.add(
                    switch (expectation) {
                        case ResponseExpectation.Status _ -> "";
                        case ResponseExpectation.Field(var _, var text) -> text;
                        case ResponseExpectation.Text(var text) -> text;
                        case ResponseExpectation.Json(var _, var text) -> text;
                    });
        }
        for (String text : texts) {
            for (String name : StepTemplate.names(text)) {
                if (!known.contains(name)) {
                    throw new IllegalArgumentException("step \"" + step.name() + "\": ${" + name
                            + "} is not defined (expected: a secret, or a value from the take of an earlier step: "
                            + new TreeSet<>(known) + ")");
                }
            }
        }
    }
}
