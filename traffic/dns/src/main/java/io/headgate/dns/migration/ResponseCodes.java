package io.headgate.dns.migration;

import java.util.List;

/** The response codes of a DNS header (RFC 1035, section 4.1.1; RFC 2136, section 2.2). */
final class ResponseCodes {
    static final int NOERROR = 0;
    static final int SERVFAIL = 2;
    static final int NXDOMAIN = 3;
    static final int REFUSED = 5;
    static final int NOTAUTH = 9;

    private static final List<String> NAMES = List.of(
            "NOERROR FORMERR SERVFAIL NXDOMAIN NOTIMP REFUSED YXDOMAIN YXRRSET NXRRSET NOTAUTH NOTZONE".split(" ", -1));

    private ResponseCodes() {}

    static String name(int code) {
        return code < NAMES.size() ? NAMES.get(code) : "RCODE" + code;
    }
}
