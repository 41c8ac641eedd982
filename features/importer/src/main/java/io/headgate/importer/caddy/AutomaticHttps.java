package io.headgate.importer.caddy;

import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.source.UnsetVariables;
import io.headgate.importer.tls.AcmeSettings;
import io.headgate.importer.tls.CertifiedNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses the issuer of each name, from the global options and the site's {@code tls}. Confined to one import. */
final class AutomaticHttps {
    private static final String LOCAL = "local";
    private static final String ZEROSSL = "https://acme.zerossl.com/v2/DV90";
    private static final String DNS_PROGRAM = "/etc/headgate/dns-";
    private static final Duration DEFAULT_PROPAGATION_DELAY = Duration.ofSeconds(60);
    private static final Duration MAX_PROPAGATION_DELAY = Duration.ofHours(1);

    /** The options of {@code tls} and of an issuer that configure the DNS-01 challenge. */
    static final String DNS_OPTIONS = "dns|resolvers|propagation_(delay|timeout)|dns_ttl|dns_challenge_override_domain";

    private static final List<String> CHALLENGES = List.of("http-01", "tls-alpn-01");

    /** The names for which Caddy uses its internal CA, unless their site chooses another. */
    private static final Pattern INTERNAL = Pattern.compile("localhost|.*\\.(localhost|local|internal|home\\.arpa)");

    private final GlobalOptions global;
    private final OutputConfig output;

    AutomaticHttps(GlobalOptions global, OutputConfig output) {
        this.global = global;
        this.output = output;
    }

    /** Returns {@code issuer} and {@code on-demand} for a name in a site's address. Empty if Headgate issues none. */
    OutputMap settings(CaddySite site, String name) {
        var tls = new OutputMap();
        if (site.certificateFiles().isPresent() || !global.managesCertificates()) {
            return tls;
        }
        Optional<String> ask = name.startsWith("*") ? onDemandUrl(site) : Optional.empty();
        boolean isWildcard = name.startsWith("*") && ask.isEmpty();
        if (!name.equals(SiteAddress.ANY_HOST) || ask.isPresent()) {
            tls.put("issuer", issuer(site, name, isWildcard));
        }
        for (CaddyDirective onDemand : isWildcard ? site.tlsOptions("on_demand") : List.<CaddyDirective>of()) {
            if (LOCAL.equals(tls.get("issuer"))) {
                onDemand.entry().differs("The local CA issues one wildcard certificate for these names.");
            } else {
                onDemand.unsupported("Headgate needs a URL that allows each name. Set tls.on-demand.ask.");
            }
        }
        ask.ifPresent(url -> tls.put("on-demand", OutputMap.of("ask", url)));
        return tls;
    }

    private Optional<String> onDemandUrl(CaddySite site) {
        if (site.tlsOptions("on_demand").isEmpty()) {
            return Optional.empty();
        }
        Optional<String> url = Optional.empty();
        for (CaddyDirective block : global.certificateOptions("on_demand_tls")) {
            block.translated();
            for (CaddyDirective option : block.children()) {
                if (option.name().equals("ask")) {
                    url = Optional.of(option.arg(0));
                } else if (option.name().equals("permission") && option.arg(0).equals("http")) {
                    url = Optional.of(option.arg(1));
                } else {
                    option.unsupported("The host's tls.on-demand has only ask and rate.");
                }
            }
        }
        return url.filter(each -> each.matches("https?://[!-~]+"));
    }

    private String issuer(CaddySite site, String name, boolean isWildcard) {
        List<String> args = site.tlsArguments();
        List<CaddyDirective> modules = site.tlsOptions("issuer");
        boolean choosesAcme = args.stream().anyMatch(arg -> arg.contains("@"))
                || !site.tlsOptions("ca").isEmpty();
        if (modules.isEmpty() && !choosesAcme) {
            modules = global.certificateOptions("cert_issuer");
        }
        modules.stream().skip(1).forEach(next -> next.unsupported("A host has one issuer, with no fallback."));
        Optional<CaddyDirective> module = modules.stream().findFirst();
        module.ifPresent(CaddyDirective::translated);
        List<CaddyDirective> localCerts = global.certificateOptions("local_certs");
        localCerts.forEach(CaddyDirective::translated);
        if (args.contains("internal")
                || module.map(first -> first.arg(0).equals("internal")).orElse(!choosesAcme && !localCerts.isEmpty())) {
            module.ifPresent(internal -> internal.children()
                    .forEach(option -> option.unsupported("Configure the local CA under issuers.local.")));
            return local(site);
        }

        var acme = new AcmeSettings();
        List<CaddyDirective> options = acmeOptions(site, module);
        options.stream()
                .filter(option -> option.name().matches("acme_ca|ca|dir"))
                .forEach(option -> {
                    if (option.arg(0).matches("http://(?!(localhost|127\\.[\\d.]+|\\[::1])([:/]|$)).*")) {
                        option.entry().differs("Headgate reaches a CA on another machine only with https.");
                        acme.directory(option.arg(0).replaceFirst("http", "https"));
                    } else {
                        acme.directory(option.arg(0));
                    }
                });
        boolean isCertifiable = acme.isLetsEncrypt()
                ? name.equals(SiteAddress.ANY_HOST) || CertifiedNames.isPublic(name)
                : choosesAcme || module.isPresent() || !INTERNAL.matcher(name).matches();
        if (!isCertifiable || name.matches("[0-9.]+")) {
            return local(site);
        }
        if (!UnsetVariables.in(name).isEmpty()) {
            site.block()
                    .entry()
                    .differs("The name is taken to be public. For another, change the host's tls to local.");
        }
        List<String> challenges = new ArrayList<>(CHALLENGES);
        Optional<OutputMap> dns = dnsChallenge(options);
        options.stream()
                .filter(option -> !option.name().matches("acme_dns|" + DNS_OPTIONS))
                .forEach(option -> apply(option, acme, challenges));
        if (dns.isPresent()) {
            // With a DNS provider, Caddy uses no other challenge.
            acme.put("challenges", List.of("dns-01"));
            acme.put("dns", dns.get());
            return acme.addTo(output);
        }
        if (isWildcard || challenges.isEmpty()) {
            site.block()
                    .entry()
                    .unsupported(name + " needs the DNS-01 challenge, so it has the issuer local, which clients do not"
                            + " trust. Declare an issuer with dns.command or dns.delegated-to.");
            return LOCAL;
        }
        if (!challenges.equals(CHALLENGES)) {
            acme.put("challenges", challenges);
        }
        return acme.addTo(output);
    }

    /** Returns the issuer's {@code dns}, with lexicon or the user's program in place of Caddy's plugin. */
    private Optional<OutputMap> dnsChallenge(List<CaddyDirective> options) {
        List<CaddyDirective> providers = options.stream()
                .filter(option -> option.name().matches("(acme_)?dns"))
                .toList();
        List<CaddyDirective> tuning = options.stream()
                .filter(option ->
                        option.name().matches(DNS_OPTIONS) && !option.name().equals("dns"))
                .toList();
        List<CaddyDirective> shared = global.certificateOptions("dns");
        if (providers.isEmpty() && (tuning.isEmpty() || shared.isEmpty())) {
            tuning.forEach(option -> option.unsupported("It needs a DNS provider."));
            return Optional.empty();
        }
        providers.forEach(CaddyDirective::translated);
        CaddyDirective provider = Stream.concat(
                        shared.stream(),
                        providers.stream().filter(each -> !each.args().isEmpty()))
                .reduce((_, last) -> last)
                .orElseThrow(() -> providers.getLast().invalid("it names no provider"));
        String program = DNS_PROGRAM + provider.arg(0).replaceAll("[^\\w-]", "_");
        provider.translated();
        boolean overridesName = tuning.stream().anyMatch(option -> option.name().endsWith("_override_domain"));
        Optional<LexiconProvider> lexicon = LexiconProvider.of(provider.arg(0)).filter(_ -> !overridesName);
        if (lexicon.isPresent()) {
            provider.entry().differs(lexicon.get().instructions());
        } else {
            provider.entry()
                    .unsupported("Headgate has no DNS provider plugins, and does not start until you provide the"
                            + " program " + program + ". It publishes the TXT records, like a script for lego's"
                            + " provider exec. See the issuer's dns.command.");
        }
        OutputMap dns = OutputMap.of("command", List.of(lexicon.isPresent() ? "lexicon" : program));
        lexicon.ifPresent(each -> dns.put("provider", each.name()));
        tuning = Stream.concat(global.certificateOptions("tls_resolvers").stream(), tuning.stream())
                .toList();
        for (CaddyDirective option : tuning) {
            option.translated();
            switch (option.name()) {
                case "propagation_delay" ->
                    dns.put(
                            "propagation-delay",
                            CaddyValues.duration(option, DEFAULT_PROPAGATION_DELAY, MAX_PROPAGATION_DELAY));
                case "dns_ttl" ->
                    option.entry()
                            .differs(
                                    lexicon.isPresent()
                                            ? "Set ttl, in seconds, in lexicon.yml."
                                            : "The program " + program + " has to set this TTL.");
                case "dns_challenge_override_domain" ->
                    option.entry().differs("The program " + program + " has to publish the records at this name.");
                default ->
                    option.entry()
                            .differs("Headgate does not poll DNS. It waits for the issuer's dns.propagation-delay.");
            }
        }
        return Optional.of(dns);
    }

    private static String local(CaddySite site) {
        site.tlsOptions(DNS_OPTIONS).forEach(option -> option.unnecessary("The local CA needs no challenge."));
        site.block().entry().differs("Headgate's local CA has its own root certificate, which clients must trust.");
        return LOCAL;
    }

    /** Returns the options that configure ACME for a site. Later ones override earlier ones. */
    private List<CaddyDirective> acmeOptions(CaddySite site, Optional<CaddyDirective> module) {
        List<CaddyDirective> options =
                new ArrayList<>(global.certificateOptions("email|key_type|acme_(ca|ca_root|eab|dns)"));
        for (CaddyDirective tls : site.block().children("tls")) {
            if (tls.args().size() == 1 && tls.arg(0).contains("@")) {
                options.add(implied("email", tls.arg(0), tls));
            }
        }
        options.addAll(site.tlsOptions("ca|ca_root|key_type|eab|" + DNS_OPTIONS));
        module.ifPresent(issuer -> {
            if (issuer.arg(0).equals("zerossl")) {
                issuer.unsupported("Headgate uses ZeroSSL through ACME. Add external-account to the issuer.");
                options.add(implied("dir", ZEROSSL, issuer));
            } else if (issuer.arg(0).equals("acme")) {
                issuer.shifted().args().forEach(url -> options.add(implied("dir", url, issuer)));
                options.addAll(issuer.children());
            } else {
                issuer.unsupported("Headgate has only ACME and its local CA. The output uses ACME.");
            }
        });
        return options;
    }

    private static CaddyDirective implied(String name, String value, CaddyDirective source) {
        return new CaddyDirective(name, List.of(value), List.of(), source.entry());
    }

    private static void apply(CaddyDirective option, AcmeSettings acme, List<String> challenges) {
        option.translated();
        switch (option.name()) {
            case "acme_ca", "ca", "dir" -> {
                // Already applied, because the directory decides whether ACME is used.
            }
            case "email" -> {
                if (option.arg(0).matches("[!-~&&[^@,]]+@[\\w-]+(\\.[\\w-]+)+")) {
                    acme.put("email", option.arg(0));
                } else {
                    option.unsupported("This is no email address, so the account has no contact.");
                }
            }
            case "profile" -> acme.put("profile", option.arg(0));
            case "acme_ca_root", "ca_root", "trusted_roots" -> {
                acme.put("ca", option.arg(0));
                if (option.args().size() > 1) {
                    option.entry().differs("An issuer has one ca file. Append the others to " + option.arg(0) + ".");
                }
            }
            case "acme_eab", "eab" ->
                acme.externalAccountWithInlineKey(
                        option.children("key_id").stream()
                                .findFirst()
                                .orElse(option)
                                .arg(0),
                        option.entry());
            case "key_type" -> {
                switch (option.arg(0)) {
                    case "p256", "p384" -> acme.put("key-type", "ecdsa-" + option.arg(0));
                    case "rsa2048", "rsa4096" ->
                        acme.put("key-type", option.arg(0).replace("rsa", "rsa-"));
                    default -> option.unsupported("Headgate generates ECDSA and RSA keys. See the issuer's key-type.");
                }
            }
            case "timeout" -> option.unnecessary("Headgate limits and repeats its orders itself.");
            case "disable_http_challenge" -> challenges.remove("http-01");
            case "disable_tlsalpn_challenge" -> challenges.remove("tls-alpn-01");

            default -> option.unsupported("Headgate's issuers have no such setting.");
        }
    }
}
