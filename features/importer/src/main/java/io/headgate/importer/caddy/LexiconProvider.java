package io.headgate.importer.caddy;

import java.util.Map;
import java.util.Optional;

/** A DNS provider of lexicon, the program that takes the place of Caddy's plugins. */
record LexiconProvider(String name) {
    private static final String SAME_NAME = "azure|cloudflare|cloudns|conoha|digitalocean|dinahosting|directadmin"
            + "|dnsimple|dnsmadeeasy|dnspod|dreamhost|dynu|easydns|gandi|glesys|godaddy|googleclouddns|infomaniak|inwx"
            + "|luadns|mythicbeasts|namecheap|namesilo|netcup|nfsn|njalla|ovh|powerdns|route53|transip|vercel|vultr";

    /** The first version that has a provider, or its present API, if that is later than Debian's 3.11. */
    private static final Map<String, String> SINCE = Map.of(
            "duckdns",
            "3.12",
            "wedos",
            "3.13",
            "qcloud",
            "3.18",
            "timeweb",
            "3.18",
            "ionos",
            "3.19",
            "porkbun",
            "3.19",
            "regfish",
            "3.19",
            "scaleway",
            "3.21",
            "desec",
            "3.23",
            "hetzner",
            "3.24");

    /** Returns the provider for a plugin, if there is one. Lexicon's ddns cannot derive the zone for rfc2136. */
    static Optional<LexiconProvider> of(String plugin) {
        String name = switch (plugin) {
            case "alidns" -> "aliyun";
            case "linode" -> "linode4";
            case "namedotcom" -> "namecom";
            case "tencentcloud" -> "qcloud";
            default -> plugin.matches(SAME_NAME) || SINCE.containsKey(plugin) ? plugin : "";
        };
        return name.isEmpty() ? Optional.empty() : Optional.of(new LexiconProvider(name));
    }

    /** Returns the steps that the user has to take, for the report. */
    String instructions() {
        String version = SINCE.containsKey(name) ? " " + SINCE.get(name) + " or later" : "";
        return "Headgate gets no certificate until you install lexicon" + version
                + (name.equals("route53") ? " with boto3" : "") + ", and put the credentials into lexicon_" + name
                + ".yml beside this configuration. See the issuer's dns.provider.";
    }
}
