package io.headgate.importer.caddy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.caddy.request.ClientSource;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.output.OutputMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Translates the server options {@code trusted_proxies} and {@code client_ip_headers}. Stateless. */
final class TrustedProxies {
    /** The lists at https://www.cloudflare.com/ips/, which the plugin caddy-cloudflare-ip downloads. */
    private static final List<String> CLOUDFLARE = List.of(("173.245.48.0/20 103.21.244.0/22 103.22.200.0/22"
                    + " 103.31.4.0/22 141.101.64.0/18 108.162.192.0/18 190.93.240.0/20 188.114.96.0/20"
                    + " 197.234.240.0/22 198.41.128.0/17 162.158.0.0/15 104.16.0.0/13 104.24.0.0/14"
                    + " 172.64.0.0/13 131.0.72.0/22 2400:cb00::/32 2606:4700::/32 2803:f800::/32"
                    + " 2405:b500::/32 2405:8100::/32 2a06:98c0::/29 2c0f:f248::/32")
            .split(" ", -1));

    private static final String FORWARDED_FOR = "x-forwarded-for";

    private TrustedProxies() {}

    /** Sets a listener's {@code trusted-proxies} from the options of its {@code servers} block. */
    static ClientSource configure(List<CaddyDirective> options, OutputMap listener) {
        List<CaddyDirective> sources = named("trusted_proxies", options);
        List<CaddyDirective> headerOptions = named("client_ip_headers", options);
        if (sources.isEmpty()) {
            return ClientSource.CONNECTION;
        }
        Set<String> networks = new LinkedHashSet<>();
        boolean isComplete = collect(sources.getLast().inner(), networks);
        networks.forEach(network -> listener.add("trusted-proxies", network));
        listener.add("forwarded-headers", FORWARDED_FOR).put("malformed-forwarded-for", "skip");
        sources.getLast()
                .entry()
                .differs("Headgate reads X-Forwarded-For from the right, as with"
                        + " trusted_proxies_strict. X-Forwarded-Host is the Host that it received.");
        List<String> headers = headerOptions.stream()
                .flatMap(option -> option.args().stream())
                .map(header -> header.toLowerCase(Locale.ROOT))
                .toList();
        boolean isDefault = headers.isEmpty() || headers.equals(List.of(FORWARDED_FOR));
        if (!isDefault) {
            headerOptions.forEach(option -> option.entry()
                    .differs("For logs, limits and placeholders, Headgate reads"
                            + " the client's address from X-Forwarded-For."
                            + " Make sure that the proxy sends it."));
        }
        if (!isComplete) {
            return new ClientSource.Untranslated();
        }
        // Cloudflare appends the address in its own header to X-Forwarded-For.
        if (isDefault || (headers.getFirst().equals("cf-connecting-ip") && networks.equals(Set.copyOf(CLOUDFLARE)))) {
            return new ClientSource.Forwarded();
        }
        boolean choosesFromRight = !named("trusted_proxies_strict", options).isEmpty();
        return choosesFromRight || !headers.stream().allMatch(TextRule.TOKEN::accepts)
                ? new ClientSource.Untranslated()
                : new ClientSource.Headers(List.copyOf(networks), headers);
    }

    /** Adds the networks of a module, and returns whether all are known. */
    private static boolean collect(CaddyDirective module, Set<String> networks) {
        switch (module.name()) {
            case "static" -> {
                List<String> known = module.args().stream()
                        .filter(arg -> !arg.contains("{env."))
                        .toList();
                networks.addAll(CaddyValues.networks(module, known));
                if (!known.equals(module.args())) {
                    module.unsupported("An environment variable in it is not set. Set it and import again.");
                    return false;
                }
            }
            case "cloudflare" -> {
                networks.addAll(CLOUDFLARE);
                module.entry()
                        .differs("The output lists Cloudflare's networks, and Headgate does not update them."
                                + " Compare them with https://www.cloudflare.com/ips/.");
            }
            case "combine" -> {
                boolean isComplete = true;
                for (CaddyDirective part : module.children()) {
                    isComplete &= collect(part, networks);
                }
                return isComplete;
            }
            default -> {
                module.unsupported("List the proxies' networks in the listener's trusted-proxies.");
                return false;
            }
        }
        return true;
    }

    private static List<CaddyDirective> named(String name, List<CaddyDirective> options) {
        return options.stream().filter(option -> option.name().equals(name)).toList();
    }
}
