package io.headgate.importer.caddy;

import java.util.List;
import java.util.Optional;

/** The issuer's {@code dns.command} that publishes TXT records with lexicon, a client for DNS providers. */
final class LexiconCommand {
    /** The command gets no environment variables, so lexicon reads its credentials from files in this directory. */
    static final String DIRECTORY = "/etc/lexicon";

    /** Lexicon derives the zone from the record's name. The value may start with a hyphen, so it follows "=". */
    private static final String SCRIPT = "[ $1 = present ] && a=create || a=delete; exec lexicon --config-dir "
            + DIRECTORY + " $0 $a \"$2\" TXT --name=\"$2\" --content=\"$3\"";

    private static final String SAME_NAME = "azure|cloudflare|cloudns|digitalocean|dnsimple|dnsmadeeasy|dynu|gandi"
            + "|glesys|godaddy|googleclouddns|infomaniak|inwx|luadns|namecheap|namesilo|netcup|njalla|ovh|powerdns"
            + "|route53|vercel|vultr";

    private LexiconCommand() {}

    /** Returns lexicon 3.11's name for a provider of Caddy. Empty if none is known. Its ddns cannot derive the zone. */
    static Optional<String> provider(String caddyName) {
        return switch (caddyName) {
            case "alidns" -> Optional.of("aliyun");
            case "linode" -> Optional.of("linode4");
            case "namedotcom" -> Optional.of("namecom");
            default -> Optional.of(caddyName).filter(name -> name.matches(SAME_NAME));
        };
    }

    static List<String> of(String provider) {
        return List.of("/bin/sh", "-c", SCRIPT, provider);
    }

    /** Returns the steps that the user has to take, for the report. */
    static String instructions(String provider) {
        return "The issuer runs lexicon, and gets no certificate until you install it (apt install lexicon"
                + (provider.equals("route53") ? " python3-boto3" : "") + ") and put"
                + " the credentials into " + DIRECTORY + "/lexicon_" + provider + ".yml. `lexicon " + provider
                + " --help` lists them: --auth-token is auth_token in the file. If the zone is a subdomain, set"
                + " delegated in " + DIRECTORY + "/lexicon.yml.";
    }
}
