package io.headgate.drill.plan;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.PostgresServerSpec;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Warns about steps that name a machine of one site, and so cannot work in a disaster or a failback. */
record HardcodedHostCheck(DrillPlan plan) {
    /** The keys of a step whose text is executed. */
    private static final List<String> EXECUTED = List.of("command", "http", "requires", "ensures");

    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*|\\[[0-9a-fA-F:]+]");

    /** @param steps and {@code guards} as they are written, before variables are replaced */
    void check(List<Named> steps, List<YamlValue> guards) {
        for (Named entry : steps) {
            plan.steps().stream()
                    .filter(step -> step.name().equals(entry.name()))
                    .findFirst()
                    .ifPresent(step -> check(entry.value(), step.scope()));
        }
        for (YamlValue guard : guards) {
            mentioned(guard, List.of("command"), plan.from())
                    .ifPresent(host -> guard.warning(
                            Kind.CONFLICT,
                            "names " + host + " at " + plan.from()
                                    + ", so it would roll back a disaster run while that site is down"));
        }
    }

    private void check(YamlValue step, StepScope scope) {
        Optional<String> atSource = mentioned(step, EXECUTED, plan.from());
        if (atSource.isPresent() && scope.includes(RunKind.DISASTER)) {
            step.warning(
                    Kind.CONFLICT,
                    "names " + atSource.get() + " at " + plan.from() + ", so a disaster cannot complete while that site"
                            + " is down. Use ${source.NAME}, or set only: [failover].");
        } else if (scope.only().isEmpty()) {
            mentioned(step, EXECUTED, plan.to())
                    .ifPresent(host -> step.warning(
                            Kind.CONFLICT,
                            "names " + host + " at " + plan.to()
                                    + ", so a failback would run it against the site that it"
                                    + " leaves. Use ${target.NAME}, or set only."));
        }
    }

    private Optional<String> mentioned(YamlValue value, List<String> keys, String site) {
        String other = site.equals(plan.from()) ? plan.to() : plan.from();
        return keys.stream()
                .map(value::peek)
                .filter(Objects::nonNull)
                .flatMap(part -> SiteVariables.texts(part.node()))
                .flatMap(text -> HOST.matcher(text).results().map(MatchResult::group))
                .filter(word -> isAt(site, word) && !isAt(other, word))
                .findFirst();
    }

    private boolean isAt(String site, String word) {
        boolean looksLikeHost = word.contains(".") || word.contains("-");
        if (databaseHosts(site).anyMatch(word::equals)
                || (looksLikeHost
                        && (plan.site(site).variables().containsValue(word)
                                || List.of(word.split("[._-]", -1)).contains(site)))) {
            return true;
        }
        try {
            InetAddress address = InetAddress.ofLiteral(word);
            return plan.site(site).networks().stream().anyMatch(network -> network.contains(address));
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private Stream<String> databaseHosts(String site) {
        return plan.stores().values().stream().flatMap(spec -> switch (spec) {
            case DataStoreSpec.Postgres postgres ->
                Stream.ofNullable(postgres.servers().get(site)).map(PostgresServerSpec::host);
            case DataStoreSpec.Patroni patroni ->
                Stream.ofNullable(patroni.members().get(site))
                        .flatMap(members -> members.values().stream())
                        .map(URI::getHost);
            case DataStoreSpec.Headgate _, DataStoreSpec.Commands _ -> Stream.<String>empty();
        });
    }
}
