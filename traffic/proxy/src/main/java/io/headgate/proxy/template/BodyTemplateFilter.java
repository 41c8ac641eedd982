package io.headgate.proxy.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.LocalResponse;
import java.util.HexFormat;
import java.util.Locale;

/** Sends a response whose body is a template, as the last filter of its route. */
public record BodyTemplateFilter(int status, String contentType, Template body, Escaping escaping)
        implements HttpFilter {

    /** The ways to keep text from a request from changing the structure of a body, from weakest to strongest. */
    public enum Escaping {
        NONE,
        /** For the text and the quoted attributes of HTML and XML. */
        MARKUP,
        /** For a string of JSON or JavaScript. The result has no character that is special in markup either. */
        STRING;

        public static Escaping of(String contentType) {
            String type = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
            if (type.contains("json") || type.endsWith("script")) {
                return STRING;
            }
            return type.contains("html") || type.contains("xml") || type.contains("xsl") ? MARKUP : NONE;
        }

        private String apply(String bytes) {
            return switch (this) {
                case NONE -> bytes;
                case MARKUP ->
                    bytes.replace("&", "&amp;")
                            .replace("<", "&lt;")
                            .replace(">", "&gt;")
                            .replace("\"", "&quot;")
                            .replace("'", "&#39;");
                case STRING -> inString(new String(bytes.getBytes(ISO_8859_1), UTF_8));
            };
        }

        private static String inString(String text) {
            var out = new StringBuilder(text.length());
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                if (c < ' ' || c >= 0x7F || "\"\\'`$<>&".indexOf(c) >= 0) {
                    out.append("\\u").append(HexFormat.of().toHexDigits(c));
                } else {
                    out.append(c);
                }
            }
            return out.toString();
        }
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        String text = body.expandEscaping(Expansion.of(request), value -> escaping.apply(value.text()));
        return text == null
                ? Template.BAD_VARIABLE
                : new FilterResult.Respond(LocalResponse.fixed(status, contentType, text.getBytes(ISO_8859_1)));
    }
}
