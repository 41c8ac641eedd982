package io.headgate.nftables;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** Runs the {@code nft} program, once per transaction, and waits for it to exit. Stateless. */
final class NftCommand {
    private static final NetfilterTool PROGRAM = new NetfilterTool("nft", "nftables");

    /** Its bit in the sets of capabilities. */
    private static final int CAP_NET_ADMIN = 12;

    /** What an error says at most; nft repeats the text that it does not like. */
    private static final int MOST_SAID = 500;

    /** What our rules need of the kernel, each with rules that need only that. Checked, never installed. */
    private static final SequencedMap<String, String> NEEDS = needs();

    private NftCommand() {}

    private static SequencedMap<String, String> needs() {
        SequencedMap<String, String> needs = new LinkedHashMap<>();
        needs.put("inet tables (NF_TABLES_INET)", "table inet headgate-check { }");
        needs.put(
                "jhash (NFT_HASH)",
                "table inet headgate-check { chain c { jhash ip saddr mod 2 seed 1 vmap { 0 : accept } } }");
        needs.put(
                "NAT (NFT_NAT, NFT_MASQ, NF_NAT)",
                "table inet headgate-check { chain c { type nat hook postrouting priority 0; masquerade\n } }");
        needs.put("connection tracking (NFT_CT)", "table inet headgate-check { chain c { ct status dnat accept } }");
        needs.put(
                "FIB lookups (NFT_FIB_INET)", "table inet headgate-check { chain c { fib daddr type local accept } }");
        needs.put("netdev tables (NF_TABLES_NETDEV)", "table netdev headgate-check { }");
        needs.put(
                "netdev forwarding (NFT_FWD_NETDEV)",
                "table netdev headgate-check { chain c { fwd ip to 192.0.2.1 device \"lo\" } }");
        return needs;
    }

    /**
     * Carries out commands, all or none.
     *
     * @throws IOException saying why nothing was done, and what is missing
     */
    static void apply(String commands) throws IOException {
        NetfilterTool.Outcome outcome = PROGRAM.run(commands, "-f", "-");
        if (outcome.exitCode() == 0) {
            return;
        }
        String said = outcome.said();
        if (isForbidden(said)) {
            throw new IOException(
                    "nft: operation not permitted. Run Headgate as root or with the capability" + " CAP_NET_ADMIN.");
        }
        List<String> missing = new ArrayList<>();
        for (var need : NEEDS.entrySet()) {
            if (PROGRAM.run(need.getValue(), "-c", "-f", "-").exitCode() != 0) {
                missing.add(need.getKey());
            }
        }
        String shown = said.length() <= MOST_SAID ? said : said.substring(0, MOST_SAID) + "...";
        throw new IOException(
                missing.isEmpty()
                        ? "nft rejected the generated rules: " + shown
                        : "the kernel lacks support for " + String.join(", ", missing)
                                + ". Load the modules, or use a kernel that has them built in.");
    }

    /** What nft says to a question. */
    static String read(String... arguments) throws IOException {
        NetfilterTool.Outcome outcome = PROGRAM.run("", arguments);
        if (outcome.exitCode() != 0) {
            throw new IOException("nft " + String.join(" ", arguments) + ": "
                    + (isForbidden(outcome.said())
                            ? "operation not permitted. Run Headgate as root or with the capability" + " CAP_NET_ADMIN."
                            : outcome.said()));
        }
        return outcome.said();
    }

    /** Whether this process may change anything, and has what for. */
    static boolean isUsable() {
        try {
            PROGRAM.find();
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith("CapEff:"))
                    .anyMatch(line -> (Long.parseUnsignedLong(
                                                    line.substring("CapEff:".length())
                                                            .strip(),
                                                    16)
                                            >>> CAP_NET_ADMIN
                                    & 1)
                            == 1);
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean isForbidden(String said) {
        return said.contains("Operation not permitted") || said.contains("you must be root");
    }
}
