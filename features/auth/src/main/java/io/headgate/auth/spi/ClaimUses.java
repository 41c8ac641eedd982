package io.headgate.auth.spi;

import io.headgate.configuration.filter.auth.AuthCondition.ClaimValue;
import io.headgate.configuration.filter.auth.AuthRule;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The claims of one authenticator's users that a configuration reads. Immutable.
 *
 * @param whole the claims of which every value is needed, because a header, a template or a limit reads them
 * @param tested the conditions that rules have on each claim
 */
public record ClaimUses(Set<String> whole, Map<String, Set<ClaimValue>> tested) {
    public static final ClaimUses NONE = new ClaimUses(Set.of(), Map.of());

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{auth\\.claim\\.([^}]+)}");

    /** Finds the uses by all limits, maps and forward auth requests, and by the hosts with the authenticator. */
    public static ClaimUses of(Configuration configuration, String authenticator) {
        Set<String> whole = new HashSet<>();
        Map<String, Set<ClaimValue>> tested = new HashMap<>();
        for (NamedLimit limit : configuration.all(ObjectKind.LIMITS)) {
            for (KeyPart part : limit.keyParts()) {
                if (part instanceof KeyPart.Claim(var name)) {
                    whole.add(name);
                }
            }
        }
        addVariables(configuration.all(ObjectKind.AUTHENTICATORS), whole);
        addVariables(configuration.all(ObjectKind.MAPS), whole);
        for (HostConfig host : configuration.hosts()) {
            if (AuthRule.authenticatorsOf(host).contains(authenticator)) {
                addVariables(host.routes(), whole);
                host.routes().stream()
                        .flatMap(route -> route.filter(AuthRule.class).stream())
                        .flatMap(rule -> rule.condition().claimConditions())
                        .forEach(test -> tested.computeIfAbsent(test.claim(), _ -> new HashSet<>())
                                .addAll(test.values()));
            }
        }
        return new ClaimUses(whole, tested);
    }

    /**
     * Searches the string form of records, because the settings of any filter may have templates. A literal that only
     * looks like the variable keeps a claim needlessly, which does no harm.
     */
    private static void addVariables(List<?> settings, Set<String> claims) {
        settings.forEach(each -> VARIABLE.matcher(each.toString()).results().forEach(use -> claims.add(use.group(1))));
    }

    public ClaimUses plus(ClaimUses other) {
        Set<String> allWhole = new HashSet<>(whole);
        allWhole.addAll(other.whole);
        Map<String, Set<ClaimValue>> allTested = new HashMap<>();
        for (ClaimUses uses : List.of(this, other)) {
            uses.tested.forEach((claim, values) ->
                    allTested.computeIfAbsent(claim, _ -> new HashSet<>()).addAll(values));
        }
        return new ClaimUses(allWhole, allTested);
    }
}
