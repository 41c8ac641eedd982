package io.headgate.configuration.tls;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlValue;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and classifies the URLs of services that Headgate calls, such as CAs. Never resolves a name. */
public final class HttpUrls {
    private static final Pattern WITHOUT_CREDENTIALS_OR_FRAGMENT = Pattern.compile("https?://[^/?#@]+([/?][^#]*)?");
    private static final int MAX_LENGTH = 2_048;
    private static final int MAX_PORT = 65_535;

    private static final Pattern USER_INFO = Pattern.compile("(https?://)[^/@\\s]*@");
    private static final Pattern QUERY = Pattern.compile("(https?://[^?\\s]*)\\?\\S*?(?=[:.,]?(\\s|$))");

    private HttpUrls() {}

    /** Masks the credentials and the query of each URL in a text. */
    public static String withoutSecrets(String text) {
        return QUERY.matcher(USER_INFO.matcher(text).replaceAll("$1***@")).replaceAll("$1?***");
    }

    public static @Nullable URI read(YamlValue value, String expected) {
        String text = value.text(new TextRule(WITHOUT_CREDENTIALS_OR_FRAGMENT, MAX_LENGTH, expected));
        if (text == null) {
            return null;
        }
        try {
            var url = new URI(text);
            return url.getHost() == null || url.getPort() == 0 || url.getPort() > MAX_PORT
                    ? value.wrong(expected)
                    : url;
        } catch (URISyntaxException _) {
            return value.wrong(expected);
        }
    }

    public static boolean isHttps(URI url) {
        return url.getScheme().equals("https");
    }

    public static boolean isOnLoopback(URI url) {
        try {
            return InetAddress.ofLiteral(url.getHost()).isLoopbackAddress();
        } catch (IllegalArgumentException _) {
            return url.getHost().equalsIgnoreCase("localhost");
        }
    }
}
