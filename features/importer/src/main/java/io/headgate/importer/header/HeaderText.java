package io.headgate.importer.header;

import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.source.Ledger;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Checks a source's text against what Headgate accepts in a header. Stateless. */
public final class HeaderText {
    /** The advice for a header that fails one of the checks. */
    public static final String ADVICE =
            "Headgate accepts only printable ASCII in header values, and a token as a name.";

    private static final Pattern NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
    private static final Pattern VALUE = Pattern.compile("[\\t -~]*");
    private static final Pattern OUTSIDE_URL = Pattern.compile("[^!-~]+");

    /** Matches a URL without a host, or whose host ends with a part of the request that any client can choose. */
    private static final Pattern WITHOUT_OWN_HOST = Pattern.compile("https?://(((?!\\$\\{(uri|path)})[^/?#]){0,300}"
            + "\\$\\{(client|peer|(header|cookie|query)\\.[^}]*)}(:\\d+)?)?(/.*|\\$\\{(uri|path)}.*)?");

    private static final Pattern MEDIA_TYPE = Pattern.compile("[\\w.+-]+/[\\w.+-]+( *;[ -~]*)?");
    private static final Pattern ILLEGAL_IN_URL = Pattern.compile("[\"<>\\\\^`{|}]");

    private HeaderText() {}

    public static boolean isMediaType(String type) {
        return MEDIA_TYPE.matcher(type).matches();
    }

    /** Whether a target can be sent only as a plain header, because {@code redirect.location} refuses it. */
    public static boolean needsPlainHeader(ValueTemplate location) {
        return WITHOUT_OWN_HOST.matcher(location.toString()).matches()
                || location.parts().stream()
                        .anyMatch(part -> part instanceof ValueTemplate.Literal(var text)
                                && ILLEGAL_IN_URL.matcher(text).find());
    }

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    public static boolean isValue(ValueTemplate value) {
        return VALUE.matcher(value.toString()).matches();
    }

    /** Returns the target of a redirect with the characters encoded that a URL cannot have, and reports those. */
    public static ValueTemplate location(ValueTemplate target, Ledger.Entry entry) {
        ValueTemplate encoded = percentEncoded(target);
        if (!encoded.equals(target)) {
            entry.differs("Spaces and characters other than printable ASCII are percent-encoded in the target.");
        }
        return encoded;
    }

    /** Encodes the spaces and the characters other than printable ASCII in a part of a URL. */
    public static ValueTemplate percentEncoded(ValueTemplate url) {
        return new ValueTemplate(url.parts().stream()
                .map(part -> part instanceof ValueTemplate.Literal(var text)
                        ? new ValueTemplate.Literal(percentEncoded(text))
                        : part)
                .toList());
    }

    private static String percentEncoded(String text) {
        return OUTSIDE_URL
                .matcher(text)
                .replaceAll(found ->
                        URLEncoder.encode(found.group(), StandardCharsets.UTF_8).replace("+", "%20"));
    }
}
