package io.headgate.proxy.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.base.AddressText;
import io.headgate.http.MatchedPath;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestPath;
import io.headgate.pki.CertificateText;
import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.RequestDetails;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.RequestHeaderLookup;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.template.TemplatePart.Reference;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The unescaped values of the variables for one request. Confined to one call of a filter. */
final class VariableValues {
    private static final int MAX_ADDRESS_LENGTH = 45;

    private final RequestDetails request;
    /** The same request; null before it has a route. */
    private final @Nullable FilterContext routed;

    /** Used only without a route. */
    private final Supplier<String> requestId;

    private final RequestHead head;
    /** Null until a group is needed. */
    private MatchedPath.@Nullable Captures captures;
    /** Null until it is needed. The conditions of many routes may ask for it. */
    private @Nullable String decodedPath;

    VariableValues(FilterContext request) {
        this(request, request, () -> "");
    }

    private VariableValues(RequestDetails request, @Nullable FilterContext routed, Supplier<String> requestId) {
        this.request = request;
        this.routed = routed;
        this.requestId = requestId;
        head = request.head();
    }

    /** Returns the values for a request that has no route, or none yet. */
    static VariableValues withoutRoute(RequestDetails request, Supplier<String> requestId) {
        return new VariableValues(request, /* routed= */ null, requestId);
    }

    /**
     * Returns a value's bytes as Latin-1; empty if the request has none. Returns null if the regex gave up on a group,
     * if the path cannot be decoded, or if the names in the client's certificate are malformed.
     */
    @Nullable
    String value(Reference reference) {
        String argument = reference.argument();
        return switch (reference.variable()) {
            case CLIENT -> client();
            case CLIENT_PORT ->
                request.origin().isPeer()
                        ? Integer.toString(request.peerAddress().getPort())
                        : "";
            case PEER -> new String(request.origin().peerText(), ISO_8859_1);
            case PROXY_PROTOCOL_ADDRESS -> {
                InetSocketAddress source = request.origin().proxySource();
                yield source == null ? "" : AddressText.of(source.getAddress());
            }
            case PROXY_PROTOCOL_PORT -> {
                InetSocketAddress source = request.origin().proxySource();
                yield source == null ? "" : Integer.toString(source.getPort());
            }
            case HOST -> text(head.hostStart(), head.hostEnd()).toLowerCase(Locale.ROOT);
            case AUTHORITY -> text(head.authorityStart(), head.authorityEnd());
            case SCHEME -> request.origin().isSecure() ? "https" : "http";
            case LOCAL_ADDRESS -> localAddress();
            case PORT -> Integer.toString(request.listenerAddress().getPort());
            case PROTOCOL -> request.protocol();
            case METHOD -> text(head.methodStart(), head.methodEnd());
            case PATH -> text(path());
            case DECODED_PATH -> {
                decodedPath = decodedPath == null ? decodePath() : decodedPath;
                yield decodedPath;
            }
            case QUERY -> query();
            case QUERY_WITH_MARK -> head.queryStart() == head.queryEnd() ? "" : "?" + query();
            case QUERY_WITH_AMPERSAND -> head.queryStart() == head.queryEnd() ? "" : "&" + query();
            case URI -> request.originalTarget();
            case ENCODED_URI -> UrlBuilder.escaped(request.originalTarget());
            case ESCAPED_PATH -> request.originalTarget().split("\\?", 2)[0].replace("%", "%25");
            case REST -> routed == null ? "" : routed.matchedPath().rest(routed.path());
            case REQUEST_ID -> routed == null ? requestId.get() : routed.requestId();
            case TRACE_ID -> trace(TraceContext::traceIdText);
            case SPAN_ID -> trace(TraceContext::spanIdText);
            case TIME -> seconds(System.currentTimeMillis());
            case TIME_LOCAL, TIME_ISO, HOSTNAME -> MachineValues.of(reference.variable());
            case TLS_VERSION -> tls(SSLSession::getProtocol);
            case TLS_CIPHER -> tls(SSLSession::getCipherSuite);
            case CERTIFICATE_VERIFY -> request.clientIdentity() == null ? "NONE" : "SUCCESS";
            case CERTIFICATE_SUBJECT -> certificate(CertificateText::subject);
            case CERTIFICATE_COMMON_NAME -> certificate(CertificateText::commonName);
            case CERTIFICATE_ISSUER -> certificate(CertificateText::issuer);
            case CERTIFICATE_SANS -> sans();
            case CERTIFICATE_SERIAL -> certificate(CertificateText::serial);
            case CERTIFICATE_FINGERPRINT -> certificate(CertificateText::fingerprint);
            case CERTIFICATE_EXPIRY -> certificate(CertificateText::expiry);
            case CERTIFICATE_PEM -> certificate(CertificateText::escapedPem);
            case CERTIFICATE_DER -> certificate(CertificateText::base64);
            case USER, CLAIM -> ofUser(reference, routed == null ? null : routed.user());
            case HEADER -> Objects.requireNonNullElse(RequestHeaderLookup.value(head, argument), "");
            case PARAMETER -> parameter(argument);
            case COOKIE -> cookie(argument);
            case GROUP, NAMED_GROUP -> group(reference);
            default -> throw new IllegalArgumentException(reference + " is not a value of the request");
        };
    }

    /** Returns the value of a variable that {@link Variable#isOfUser describes the user}. */
    static String ofUser(Reference reference, @Nullable AuthenticatedUser user) {
        if (user == null) {
            return "";
        }
        return reference.variable() == Variable.USER
                ? AuthenticatedUser.headerValue(user.name())
                : user.claimHeader(reference.argument());
    }

    private String trace(Function<TraceContext, String> part) {
        TraceContext context = routed == null ? null : routed.traceContext();
        return context == null ? "" : part.apply(context);
    }

    private String tls(Function<SSLSession, String> part) {
        SSLSession session = request.tlsSession();
        return session == null ? "" : part.apply(session);
    }

    private String certificate(Function<CertificateText, String> form) {
        ClientIdentity identity = request.clientIdentity();
        return identity == null ? "" : form.apply(identity.leafText());
    }

    private @Nullable String sans() {
        ClientIdentity identity = request.clientIdentity();
        List<String> sans = identity == null ? List.of() : identity.leafText().sans();
        return sans == null ? null : String.join(",", sans);
    }

    private String client() {
        var address = new ByteSink(MAX_ADDRESS_LENGTH);
        request.origin().putText(address);
        return address.asLatin1();
    }

    private String localAddress() {
        String address = AddressText.of(request.listenerAddress().getAddress());
        int scope = address.indexOf('%');
        return scope < 0 ? address : address.substring(0, scope);
    }

    /** Returns null if the request has no valid path. */
    private @Nullable RequestPath path() {
        if (routed != null) {
            return routed.path();
        }
        var path = new RequestPath();
        boolean isValid = path.parsePlain(head.bytes(), head.pathStart(), head.pathEnd())
                || path.parse(new byte[RequestPath.scratchBytes(head.pathEnd() - head.pathStart())]);
        return isValid ? path : null;
    }

    private static String text(@Nullable RequestPath path) {
        return path == null ? "" : new String(path.octets(), path.from(), path.to() - path.from(), ISO_8859_1);
    }

    /** Returns null for a path that hides a dot segment, which endpoints resolve in different ways. */
    private @Nullable String decodePath() {
        RequestPath path = path();
        if (path != null && !MatchedPath.staysInPlace(path.octets(), path.from(), path.to())) {
            return null;
        }
        String decoded = UrlBuilder.percentDecoded(text(path), /* plus= */ '+');
        while (decoded.contains("//")) {
            decoded = decoded.replace("//", "/");
        }
        return decoded;
    }

    private String query() {
        return head.queryStart() < 0 ? "" : text(head.queryStart(), head.queryEnd());
    }

    static String seconds(long millis) {
        return millis / 1000 + "." + Long.toString(1000 + millis % 1000).substring(1);
    }

    /** Finds the same parameter as a route's condition does: the first whose decoded name is equal. */
    private String parameter(String name) {
        for (String parameter : query().split("&", -1)) {
            int equals = parameter.indexOf('=');
            if (UrlBuilder.formDecoded(equals < 0 ? parameter : parameter.substring(0, equals))
                    .equals(name)) {
                return equals < 0 ? "" : parameter.substring(equals + 1);
            }
        }
        return "";
    }

    private String cookie(String name) {
        long range = RequestHeaderLookup.cookie(head, name);
        return range < 0 ? "" : text((int) (range >>> 32), (int) range);
    }

    private @Nullable String group(Reference reference) {
        if (routed == null) {
            return "";
        }
        if (captures == null) {
            captures = routed.matchedPath().captures(routed.path());
        }
        if (captures == null) {
            return null;
        }
        return reference.variable() == Variable.GROUP
                ? captures.group(Integer.parseInt(reference.argument()))
                : captures.group(reference.argument());
    }

    private String text(int from, int to) {
        return new String(head.bytes(), from, to - from, ISO_8859_1);
    }
}
