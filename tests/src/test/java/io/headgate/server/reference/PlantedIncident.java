package io.headgate.server.reference;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/** The incidents of {@code tests/reference --incidents}, each with the texts that the console must show for it. */
enum PlantedIncident {
    SLOW_ENDPOINT("10.3.1.10:9202 of pool pages is slow", "Endpoint east/10.3.1.10:9202"),
    WRONG_JWKS("Authenticator customers cannot fetch its keys", "http://10.3.1.10:9400/jwks.json: status 404"),
    CUSTOMER_AT_LIMIT("Rate limit per-customer rejects key", "Limit per-customer .* live[.]{3} fp-\\w+ at its limit"),
    EXPIRED_INTERMEDIATE(
            "An intermediate of certificate for blog.example.com has expired", "CN=Example Issuing CA expired at"),
    BAD_CHANGE(
            "Errors of route checkout of www.example.com began with revision", "Revision \\d+ .*\\+ .*timeout: .?5ms"),
    SUBSCRIBER_DOWN("Subscriber billing is down", "Subscription billing .* down .*(?i:refused)");

    /** A part of the problem's title on the overview. */
    final String symptom;

    /** Matches a part of the text of a page that names the cause. */
    final Pattern cause;

    PlantedIncident(String symptom, String cause) {
        this.symptom = symptom;
        this.cause = Pattern.compile(cause);
    }

    /** Returns the named incidents, or all if there are no names. */
    static List<PlantedIncident> parse(List<String> names) {
        List<PlantedIncident> all = List.of(values());
        return names.isEmpty()
                ? all
                : names.stream()
                        .distinct()
                        .map(name -> all.stream()
                                .filter(incident -> incident.toString().equals(name))
                                .findAny()
                                .orElseThrow(() -> new IllegalArgumentException(
                                        "incident: " + name + " (expected: one of " + all + ")")))
                        .toList();
    }

    /** Returns two or three incidents that depend only on the seed. */
    static List<PlantedIncident> random(long seed) {
        var random = new SplittableRandom(seed);
        List<PlantedIncident> all = new ArrayList<>(List.of(values()));
        Collections.shuffle(all, random);
        return all.subList(0, random.nextInt(2, 4));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
