package io.headgate.proxy.resolve;

import io.headgate.base.WildcardAddresses;
import io.headgate.dns.wire.AddressQuery;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The parsed contents of resolv.conf(5): name servers, search domains and options. Immutable.
 *
 * @param servers the name servers in query order, {@code 1..3}
 * @param search the search domains
 * @param dots the ndots option: a name with at least this many dots is first tried as an absolute name
 * @param timeout the time to wait for one server's response
 * @param attempts rounds over all servers, {@code 1..5}
 */
record ResolvConf(List<InetAddress> servers, List<String> search, int dots, Duration timeout, int attempts) {
    /** The C library's limit, {@code MAXNS}. */
    private static final int MAX_SERVERS = 3;

    private static final int MAX_DOTS = 15;
    private static final int MAX_ATTEMPTS = 5;
    /** Each search domain adds queries to every lookup of a nonexistent name. */
    private static final int MAX_DOMAINS = 32;

    /** Shorter than the C library's 5 seconds, because endpoints wait for the result and the next server may be up. */
    private static final int TIMEOUT_SECONDS = 2;

    ResolvConf {
        servers = List.copyOf(servers);
        search = List.copyOf(search);
    }

    /** Parses the file's text. Like other resolvers, it ignores unknown and malformed entries. */
    static ResolvConf parse(String text) {
        List<InetAddress> servers = new ArrayList<>();
        List<String> search = List.of();
        int dots = 1;
        int timeoutSeconds = TIMEOUT_SECONDS;
        int attempts = 2;
        for (String line : text.lines().toList()) {
            String[] words = line.strip().split("\\s+", -1);
            switch (words[0]) {
                case "nameserver" -> {
                    if (words.length > 1 && servers.size() < MAX_SERVERS) {
                        addLiteral(words[1], servers);
                    }
                }
                // The last such line wins.
                case "search", "domain" -> search = domains(words);
                case "options" -> {
                    for (String option : words) {
                        dots = number(option, "ndots:", dots, 0, MAX_DOTS);
                        timeoutSeconds = number(option, "timeout:", timeoutSeconds, 1, TIMEOUT_SECONDS);
                        attempts = number(option, "attempts:", attempts, 1, MAX_ATTEMPTS);
                    }
                }
                default -> {}
            }
        }
        if (servers.isEmpty()) {
            servers.add(InetAddress.getLoopbackAddress());
        }
        return new ResolvConf(servers, search, dots, Duration.ofSeconds(timeoutSeconds), attempts);
    }

    private static void addLiteral(String text, List<InetAddress> servers) {
        try {
            servers.add(WildcardAddresses.toLoopback(InetAddress.ofLiteral(text)));
        } catch (IllegalArgumentException _) {
            // Not an address.
        }
    }

    private static List<String> domains(String[] words) {
        List<String> domains = new ArrayList<>();
        for (int i = 1; i < words.length && domains.size() < MAX_DOMAINS; i++) {
            String domain = words[i].endsWith(".") ? words[i].substring(0, words[i].length() - 1) : words[i];
            // A single dot is the root domain, and the absolute name is a candidate anyway.
            if (!domain.isEmpty()) {
                domains.add(domain);
            }
        }
        return domains;
    }

    private static int number(String option, String name, int otherwise, int least, int most) {
        if (!option.startsWith(name)) {
            return otherwise;
        }
        try {
            return Math.clamp(Integer.parseInt(option.substring(name.length())), least, most);
        } catch (NumberFormatException _) {
            return otherwise;
        }
    }

    /** Expands {@code name} with the search list, in query order. Omits candidates that are not valid DNS names. */
    List<String> candidates(String name) {
        List<String> candidates = new ArrayList<>();
        boolean isFirst = name.chars().filter(c -> c == '.').count() >= dots;
        if (isFirst) {
            candidates.add(name);
        }
        for (String domain : search) {
            candidates.add(name + "." + domain);
        }
        if (!isFirst) {
            candidates.add(name);
        }
        return candidates.stream().filter(AddressQuery::isValidName).toList();
    }
}
