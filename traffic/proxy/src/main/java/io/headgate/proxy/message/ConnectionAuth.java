package io.headgate.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.http.ResponseHead;
import java.util.List;
import java.util.regex.Pattern;

/** Recognizes the headers of NTLM and Negotiate, which authenticate a connection instead of a request. Stateless. */
public final class ConnectionAuth {
    /** Lower-case prefixes of schemes: NTLM, Negotiate and Nego2, and the two others that WinRM uses. */
    private static final List<String> SCHEMES = List.of("ntlm", "nego", "kerberos", "credssp");

    private static final byte[][] SCHEME_BYTES =
            SCHEMES.stream().map(ByteSink::ascii).toArray(byte[][]::new);
    private static final byte[] WWW_AUTHENTICATE = ByteSink.ascii("www-authenticate");
    /** A scheme without a token only invites the client to begin a handshake. */
    private static final Pattern CHALLENGE_WITH_TOKEN =
            Pattern.compile("(?i)(?:^|,)\\s*+(?:" + String.join("|", SCHEMES) + ")\\w*+\\s++[^,]");

    private ConnectionAuth() {}

    /** Whether the client has sent such credentials, and they reach the endpoint. */
    public static boolean isForwarded(RequestHead request, HeaderEdits edits) {
        int first = request.find(HeaderId.AUTHORIZATION);
        for (int i = first; first >= 0 && i < request.headerCount(); i++) {
            if (request.headerId(i) == HeaderId.AUTHORIZATION
                    && hasScheme(request.bytes(), request.valueStart(i), request.valueEnd(i))
                    && !request.hopByHop(i)
                    && !edits.drops(request.bytes(), request.nameStart(i), request.nameEnd(i))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a header rule writes such credentials. */
    static boolean isCredentials(HeaderEdits.Field header) {
        byte[] value = header.value().strip().getBytes(ISO_8859_1);
        return header.name().equals("authorization") && hasScheme(value, 0, value.length);
    }

    private static boolean hasScheme(byte[] value, int from, int to) {
        for (byte[] scheme : SCHEME_BYTES) {
            if (HeaderEdits.equalsIgnoreCase(scheme, value, from, Math.min(from + scheme.length, to))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the endpoint expects another message of the handshake on this connection. */
    public static boolean continuesHandshake(ResponseHead response) {
        byte[] in = response.bytes();
        for (int i = 0; response.status() == 401 && i < response.headerCount(); i++) {
            if (HeaderEdits.equalsIgnoreCase(WWW_AUTHENTICATE, in, response.nameStart(i), response.nameEnd(i))) {
                int from = response.valueStart(i);
                String challenges = new String(in, from, response.valueEnd(i) - from, ISO_8859_1);
                if (CHALLENGE_WITH_TOKEN.matcher(challenges).find()) {
                    return true;
                }
            }
        }
        return false;
    }
}
