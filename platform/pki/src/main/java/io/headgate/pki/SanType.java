package io.headgate.pki;

import io.headgate.base.AddressText;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The types of subject alternative names that have a text form: the type's prefix and the name, as in {@code
 * URI:spiffe://example.org/api}. A byte that could end the name in a list or a header is written as {@code \XX}.
 */
public enum SanType {
    EMAIL("email:", 0x81),
    DNS("DNS:", 0x82),
    URI("URI:", 0x86),
    IP("IP:", 0x87);

    /** The object identifier of the extension. */
    static final String EXTENSION = "2.5.29.17";

    private static final Pattern ESCAPED = Pattern.compile("(?:[!-~&&[^,;\"\\\\]]|\\\\[0-9A-F]{2})++");

    private final String prefix;
    /** The tag of the GeneralName (RFC 5280, section 4.2.1.6). */
    private final int tag;

    SanType(String prefix, int tag) {
        this.prefix = prefix;
        this.tag = tag;
    }

    public String prefix() {
        return prefix;
    }

    /** Returns the type whose prefix {@code text} starts with, or null. */
    public static @Nullable SanType of(String text) {
        for (SanType type : values()) {
            if (text.startsWith(type.prefix)) {
                return type;
            }
        }
        return null;
    }

    /** Returns a name of this type, with its prefix, as a certificate's would be written; null if none can be equal. */
    public @Nullable String normalize(String text) {
        String name = text.substring(prefix.length());
        if (this == IP) {
            try {
                return prefix + AddressText.of(InetAddress.ofLiteral(name));
            } catch (IllegalArgumentException _) {
                return null;
            }
        }
        if (!ESCAPED.matcher(name).matches()) {
            return null;
        }
        return this == DNS && name.indexOf('\\') < 0 ? prefix + name.toLowerCase(Locale.ROOT) : text;
    }

    /**
     * Returns a certificate's names of this type, without the prefix; none if the extension is malformed. The JDK's own
     * list is not used, because it fails as a whole for one name that the JDK objects to, such as {@code URI:*}.
     */
    public List<String> namesIn(X509Certificate certificate) {
        byte[] extension = certificate.getExtensionValue(EXTENSION);
        if (extension == null) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        try {
            for (DerValue name : DerValue.ofExtension(extension).elements()) {
                if (name.tag() != tag) {
                    continue;
                }
                byte[] content = name.content();
                if (this != IP) {
                    names.add(escape(content));
                } else if (content.length == 4 || content.length == 16) {
                    names.add(address(content));
                }
            }
        } catch (IllegalArgumentException _) {
            return List.of();
        }
        return Collections.unmodifiableList(names);
    }

    /** Returns the text of a GeneralName, or null if its type has none. */
    static @Nullable String format(DerValue name) {
        for (SanType type : values()) {
            if (type.tag == name.tag()) {
                return type.prefix + (type == IP ? address(name.content()) : type.escape(name.content()));
            }
        }
        return null;
    }

    private static String address(byte[] bytes) {
        try {
            return AddressText.of(InetAddress.getByAddress(bytes));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(bytes.length + " bytes (expected: 4 or 16)", e);
        }
    }

    /** Returns a name in the form of {@link #namesIn}. */
    public String escape(byte[] name) {
        var text = new StringBuilder();
        for (byte octet : name) {
            char c = (char) (octet & 0xff);
            if (c <= ' ' || c > '~' || ",;\"\\".indexOf(c) >= 0) {
                text.append('\\').append(HexFormat.of().withUpperCase().toHexDigits(octet));
            } else {
                text.append(this == DNS ? Character.toLowerCase(c) : c);
            }
        }
        return text.toString();
    }
}
