package io.headgate.sandbox.egress;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the nftables counters of {@link SandboxNetworkRules}'s rules, by destination address and port. */
final class EgressCounters {
    /** As nft lists an element: {@code 192.0.2.9 . 8125 counter packets 1 bytes 31}. */
    private static final Pattern ELEMENT = Pattern.compile("([0-9a-f.:]+) \\. (\\d+) counter packets (\\d+)");

    private EgressCounters() {}

    /** Asks the kernel, from inside. */
    static Map<InetSocketAddress, Long> of(List<String> sets) throws IOException {
        Map<InetSocketAddress, Long> counts = new LinkedHashMap<>();
        for (String set : sets) {
            Process nft = new ProcessBuilder("nft", "-n", "list", "set", "inet", SandboxNetworkRules.TABLE, set)
                    .redirectErrorStream(true)
                    .start();
            Matcher element = ELEMENT.matcher(new String(nft.getInputStream().readAllBytes(), UTF_8));
            while (element.find()) {
                InetAddress address = InetAddress.ofLiteral(element.group(1));
                counts.put(
                        new InetSocketAddress(address, Integer.parseInt(element.group(2))),
                        Long.parseLong(element.group(3)));
            }
        }
        return counts;
    }
}
