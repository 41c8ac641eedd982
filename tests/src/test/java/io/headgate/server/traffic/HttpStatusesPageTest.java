package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.http.HeadError;
import io.headgate.proxy.upstream.AttemptFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the tables of docs/reference/http-statuses.md with the code. Reason codes are partly enum constants and
 * partly literals, so the test reads the sources of the modules that generate responses.
 */
class HttpStatusesPageTest {
    private static final Path PAGE = Path.of("../docs/reference/http-statuses.md");
    private static final List<String> MODULES = List.of(
            "app/node",
            "traffic/proxy",
            "features/auth",
            "control/configuration",
            "features/ratelimit",
            "features/autoscale",
            "features/steering");

    /** Errors in an endpoint's response, which clients see as {@code bad-response}. */
    private static final Set<HeadError> RESPONSE_ERRORS =
            Set.of(HeadError.MALFORMED_STATUS_LINE, HeadError.BODY_ON_INTERIM_RESPONSE);

    private static final Pattern ROW = Pattern.compile("(?m)^\\| (\\d+|configured) \\| `([a-z0-9-]+)` \\|");

    /** The arguments of a call that creates a response, up to the first closing parenthesis. */
    private static final Pattern RESPONSE = Pattern.compile("LocalResponse\\.(?:error|empty)\\(([^)]*)\\)");

    /** A statement that aborts a request, or that computes the reason for doing so. */
    private static final Pattern ABORT = Pattern.compile("(?:\\b(?:cancel|abort)\\(|String cause =)([^;{]*);");

    /** The responses whose status and reason do not meet as literals in one call. */
    private static final List<String> COMPOSED = List.of(
            "0 fill-failed",
            "500 cache-unreadable",
            "configured respond",
            "configured redirect",
            "configured error-page",
            "configured file-exists",
            "200 acme-challenge",
            "200 auth-callback",
            "200 limited",
            "200 overloaded",
            "200 quota-exceeded",
            "200 respond",
            "202 respond",
            "302 auth-required",
            "303 auth-callback",
            "400 bad-script-path",
            "400 invalid-event",
            "401 auth-invalid",
            "401 auth-required",
            "401 invalid-signature",
            "403 auth-forbidden",
            "403 client-certificate-expired",
            "403 client-certificate-required",
            "403 client-certificate-revoked",
            "403 client-certificate-untrusted",
            "403 crl-unavailable",
            "404 link-outside-root",
            "404 no-file",
            "404 no-script",
            "404 unknown-topic",
            "405 auth-callback",
            "405 method-not-allowed",
            "413 body-too-large",
            "415 unsupported-format",
            "421 client-auth-mismatch",
            "422 idempotency-key-reused",
            "429 limited",
            "429 quota-exceeded",
            "500 auth-unavailable",
            "500 invalid-backend",
            "500 invalid-route",
            "502 endpoint-down",
            "503 file-changed",
            "503 ingress-blocked",
            "503 invalid-backend",
            "503 invalid-route",
            "503 memory",
            "503 no-endpoint",
            "503 no-writer",
            "503 not-applied",
            "503 open-door",
            "503 storage-unavailable",
            "503 writer-elsewhere",
            "507 quota-full");

    private static final Pattern PREFLIGHT_REJECTION = Pattern.compile("reject\\(request, \"(cors-[a-z-]+)\",");
    private static final Pattern STATUS = Pattern.compile("\\b[2-5]\\d\\d\\b");
    private static final Pattern REASON = Pattern.compile("\"[a-z-]+\"|\\b(?:ASLEEP|RESPOND)\\b");

    @Test
    void pageListsExactlyTheStatusesAndReasonsOfTheCode() throws IOException {
        Set<String> documented = new TreeSet<>();
        for (MatchResult row : matches(ROW, Files.readString(PAGE))) {
            documented.add(row.group(1) + " " + row.group(2));
        }

        assertThat(documented).containsExactlyInAnyOrderElementsOf(generated());
    }

    /** Returns each response as its status and reason, with status 0 for a request that is aborted without one. */
    private static Set<String> generated() throws IOException {
        Set<String> responses = new TreeSet<>(COMPOSED);
        for (HeadError error : HeadError.values()) {
            if (!RESPONSE_ERRORS.contains(error)) {
                responses.add(error.status() + " " + error.code());
            }
        }
        for (AttemptFailure failure : AttemptFailure.values()) {
            responses.add(failure.status() + " " + failure.reason());
        }
        String code = sources();
        for (MatchResult call : matches(RESPONSE, code)) {
            responses.addAll(responsesOf(call.group(1)));
        }
        for (MatchResult call : matches(PREFLIGHT_REJECTION, code)) {
            responses.add("403 " + call.group(1));
        }
        for (MatchResult abort : matches(ABORT, code)) {
            for (String reason : reasons(abort.group(1))) {
                if (responses.stream().noneMatch(response -> response.endsWith(" " + reason))) {
                    responses.add("0 " + reason);
                }
            }
        }
        return responses;
    }

    /** Pairs one status with every reason; several statuses are the branches of a condition, as are the reasons. */
    private static List<String> responsesOf(String arguments) {
        List<MatchResult> statuses = matches(STATUS, arguments);
        List<String> reasons = reasons(arguments);
        List<String> responses = new ArrayList<>();
        if (statuses.isEmpty()) {
            assertThat(reasons)
                    .as("reasons without a status in %s", arguments)
                    .allMatch(reason -> COMPOSED.stream().anyMatch(response -> response.endsWith(" " + reason)));
            return responses;
        }
        for (int i = 0; i < reasons.size(); i++) {
            responses.add(statuses.get(Math.min(i, statuses.size() - 1)).group() + " " + reasons.get(i));
        }
        return responses;
    }

    private static List<String> reasons(String arguments) {
        return matches(REASON, arguments).stream()
                .map(match -> match.group().replace("\"", "").toLowerCase(Locale.ROOT))
                .toList();
    }

    private static List<MatchResult> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().toList();
    }

    /** Returns the text of all source files that use {@code LocalResponse}. */
    private static String sources() throws IOException {
        var code = new StringBuilder();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String text = Files.readString(file);
                    if (text.contains("LocalResponse") && !file.endsWith("package-info.java")) {
                        code.append(text);
                    }
                }
            }
        }
        return code.toString();
    }
}
