package io.headgate.configuration.read;

import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.outbound.OutboundProxyConfig;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads {@code outbound-proxy}, in a node file or in the configuration file of a standalone node. */
public final class OutboundProxyReader {
    private static final int MAX_PORT = 65_535;
    private static final TextRule URL = new TextRule(Pattern.compile("http://[^/?#]+:\\d+/?"), 300, "http://HOST:PORT");
    private static final TextRule USER =
            new TextRule(Pattern.compile("[^:\\p{Cntrl}]+"), 256, "a user name without a colon");
    private static final Pattern NETWORK = Pattern.compile("([\\d.]+|[\\p{XDigit}.]*:[\\p{XDigit}:.]*)(/\\d+)?");
    private static final TextRule NO_PROXY = new TextRule(
            Pattern.compile(NETWORK.pattern() + "|(\\*?\\.)?[\\w-]+(\\.[\\w-]+)*"),
            255,
            "a domain, an IP address or a CIDR block, without a port");

    private OutboundProxyReader() {}

    /** Reads the key from the top level of a file. Returns null if it is absent or invalid. */
    public static @Nullable OutboundProxyConfig read(YamlSection top, ReferencedFiles files) {
        if (files.isFromOthers() || files.missing() == ReferencedFiles.Missing.ELSEWHERE) {
            top.conflict(OutboundProxyConfig.KEY, "not allowed in the shared configuration. Set it in each node file.");
            return null;
        }
        return top.read(
                OutboundProxyConfig.KEY,
                value -> value.isText()
                        // The usual message would quote the text, which may be a URL with a password.
                        ? value.error(ConfigProblem.Kind.TYPE, "not a mapping (expected: { url: http://HOST:PORT })")
                        : value.object(section -> proxy(section, files)));
    }

    private static @Nullable OutboundProxyConfig proxy(YamlSection section, ReferencedFiles files) {
        URI url = section.require("url", OutboundProxyReader::url);
        String user = section.read("user", value -> value.text(USER));
        Path passwordFile = section.read("password-file", value -> passwordFile(value, files));
        if (section.has("user") != section.has("password-file")) {
            section.conflict("user", "requires password-file. Set both, or neither.");
            section.conflict("password-file", "requires user. Set both, or neither.");
        }
        List<String> domains = new ArrayList<>();
        List<CidrBlock> networks = new ArrayList<>();
        for (YamlValue entry : section.<YamlValue>list("no-proxy", value -> value)) {
            String text = entry.text(NO_PROXY);
            if (text != null && NETWORK.matcher(text).matches()) {
                Optional.ofNullable(network(entry, text)).ifPresent(networks::add);

            } else if (text != null) {
                domains.add(text.replaceFirst("^\\*?\\.", "").toLowerCase(Locale.ROOT));
            }
        }
        return url == null
                ? null
                : new OutboundProxyConfig(url, user, passwordFile, domains, CidrBlock.networks(networks));
    }

    private static @Nullable CidrBlock network(YamlValue entry, String text) {
        InetAddress single = text.contains("/") ? null : AddressReader.unbracketed(text);
        return single == null
                ? AddressReader.cidr(entry)
                : new CidrBlock(single, single.getAddress().length * Byte.SIZE);
    }

    private static @Nullable URI url(YamlValue value) {
        String text = value.text(TextRule.ANY);
        if (text == null) {
            return null;
        }
        if (text.contains("@")) {
            return value.error(ConfigProblem.Kind.VALUE, "must not contain credentials. Use user and password-file.");
        }
        try {
            var url = new URI(text);
            return URL.accepts(text) && url.getPort() > 0 && url.getPort() <= MAX_PORT
                    ? url
                    : value.wrong(URL.expected());
        } catch (URISyntaxException _) {
            return value.wrong(URL.expected());
        }
    }

    private static @Nullable Path passwordFile(YamlValue value, ReferencedFiles files) {
        Path file = files.secret(value);
        if (file == null) {
            return null;
        }
        return Files.isRegularFile(file) && Files.isReadable(file)
                ? file
                : value.error(
                        ConfigProblem.Kind.FILE,
                        "cannot read " + file + ". Check that the file exists and is readable.");
    }
}
