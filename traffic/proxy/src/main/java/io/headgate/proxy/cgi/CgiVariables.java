package io.headgate.proxy.cgi;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Derives CGI's variables (RFC 3875, section 4.1) from a request head. Each character of a value is one byte. */
public final class CgiVariables {
    /** The override that sends a variable with an empty value. No real value contains NUL. */
    public static final String EMPTY = "\0";

    /** Like {@link #EMPTY}, but a value that the request's head gives remains. */
    public static final String EMPTY_IF_ABSENT = "\0\0";

    private static final String CONTENT_LENGTH = "CONTENT_LENGTH";

    /** Headers of the connection, and {@code Proxy}, which programs take for their HTTP proxy (CVE-2016-5385). */
    private static final Set<String> DROPPED =
            Set.of("HTTP_CONNECTION", "HTTP_PROXY", "HTTP_TE", "HTTP_TRANSFER_ENCODING", "HTTP_UPGRADE");

    private CgiVariables() {}

    /**
     * Returns the variables of a request.
     *
     * @param head a valid HTTP/1 head, as an upstream stream gets it
     * @param withPathInfo whether the whole path is {@code PATH_INFO}, as for a WSGI application
     * @param overrides replace the derived variables; an empty value removes one
     */
    static Map<String, String> of(String head, boolean withPathInfo, Map<String, String> overrides) {
        int methodEnd = head.indexOf(' ');
        String target = head.substring(methodEnd + 1, head.indexOf(' ', methodEnd + 1));
        int question = target.indexOf('?');
        Map<String, String> variables = LinkedHashMap.newLinkedHashMap(48);
        variables.put("REQUEST_METHOD", head.substring(0, methodEnd));
        variables.put("QUERY_STRING", question < 0 ? "" : target.substring(question + 1));
        if (withPathInfo) {
            variables.put("PATH_INFO", percentDecode(question < 0 ? target : target.substring(0, question)));
        }
        putHeaders(head, variables);
        variables.put("CONTENT_TYPE", variables.getOrDefault("HTTP_CONTENT_TYPE", ""));
        variables.put(CONTENT_LENGTH, variables.getOrDefault("HTTP_CONTENT_LENGTH", ""));
        overrides.forEach((name, value) -> {
            switch (value) {
                case "" -> variables.remove(name);
                case EMPTY -> variables.put(name, "");
                case EMPTY_IF_ABSENT -> variables.putIfAbsent(name, "");
                default -> variables.put(name, value);
            }
        });
        return variables;
    }

    /** Returns a copy of {@code variables} with the length of a body that the request's head does not give. */
    public static Map<String, String> withContentLength(Map<String, String> variables, long bodyBytes) {
        Map<String, String> copy = new LinkedHashMap<>(variables);
        copy.put(CONTENT_LENGTH, Long.toString(bodyBytes));
        return copy;
    }

    private static void putHeaders(String head, Map<String, String> variables) {
        for (int from = head.indexOf('\n') + 1; head.charAt(from) != '\r'; from = head.indexOf('\n', from) + 1) {
            int colon = head.indexOf(':', from);
            String name = head.substring(from, colon);
            String variable = "HTTP_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
            if (isUnambiguous(name) && !DROPPED.contains(variable)) {
                String value =
                        head.substring(colon + 1, head.indexOf('\r', colon)).trim();
                String separator = variable.equals("HTTP_COOKIE") ? "; " : ", ";
                variables.merge(variable, value, (first, next) -> first + separator + next);
            }
        }
    }

    /** Returns whether no other header has this one's variable, as {@code X_User} has that of {@code X-User}. */
    private static boolean isUnambiguous(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (name.charAt(i) != '-' && !Character.isLetterOrDigit(name.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /** Replaces each valid escape with its byte. */
    public static String percentDecode(String text) {
        if (text.indexOf('%') < 0) {
            return text;
        }
        StringBuilder decoded = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); ) {
            boolean isEscape = text.charAt(i) == '%'
                    && i + 2 < text.length()
                    && HexFormat.isHexDigit(text.charAt(i + 1))
                    && HexFormat.isHexDigit(text.charAt(i + 2));
            decoded.append(isEscape ? (char) HexFormat.fromHexDigits(text, i + 1, i + 3) : text.charAt(i));
            i += isEscape ? 3 : 1;
        }
        return decoded.toString();
    }
}
