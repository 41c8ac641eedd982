package io.headgate.testkit.dns;

import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs BIND's validator {@code delv}, which sends all its queries to one server. Immutable. */
public final class Delv {
    private static final Pattern ANCHOR =
            Pattern.compile("(\\S+)\\s(?:.*\\s)?(DS|DNSKEY)\\s+(\\d+\\s+\\d+\\s+\\d+)\\s+(.+)");

    private final InetSocketAddress server;
    private final String apex;
    private final Path anchors;

    private Delv(InetSocketAddress server, String apex, Path anchors) {
        this.server = server;
        this.apex = apex;
        this.anchors = anchors;
    }

    /** The output of one run: comments on the validation, and the records. */
    public record Result(String output) {
        /** Returns whether there is an answer or a denial, and every part of it is validated. */
        public boolean isSecure() {
            List<String> trust = output.lines()
                    .filter(line -> line.matches("; (negative response, )?(fully validated|unsigned answer)"))
                    .toList();
            boolean hasFailed = output.lines()
                    .anyMatch(line -> line.startsWith(";; resolution failed") && !line.contains("ncache"));
            return !hasFailed && !trust.isEmpty() && trust.stream().allMatch(line -> line.endsWith("validated"));
        }

        /** Returns whether the name or the type does not exist. */
        public boolean isDenial() {
            return output.contains("; negative response") || output.contains(";-$NX");
        }
    }

    /** Returns a validator for a DS or DNSKEY record, such as {@code example.com. IN DS 2371 13 2 1F98...} */
    public static Delv trusting(String anchor, InetSocketAddress server, Path directory) throws IOException {
        Counterparts.require("delv");
        Matcher record = ANCHOR.matcher(anchor.strip());
        if (!record.matches()) {
            throw new IllegalArgumentException("anchor: " + anchor + " (expected: a DS or DNSKEY record)");
        }
        String kind = record.group(2).equals("DS") ? "static-ds" : "static-key";
        String text = "trust-anchors { \"%s\" %s %s \"%s\"; };%n"
                .formatted(record.group(1), kind, record.group(3), record.group(4));
        Path file = Files.writeString(Files.createTempFile(directory, "anchors", ".conf"), text);
        return new Delv(server, record.group(1), file);
    }

    /** Resolves and validates a name, in a process of its own. The type is a mnemonic, such as {@code AAAA}. */
    public Result query(String name, String type) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        "delv",
                        "@" + server.getAddress().getHostAddress(),
                        "-p",
                        String.valueOf(server.getPort()),
                        "-a",
                        anchors.toString(),
                        "+root=" + apex,
                        "-q",
                        name,
                        "-t",
                        type)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return new Result(output);
    }
}
