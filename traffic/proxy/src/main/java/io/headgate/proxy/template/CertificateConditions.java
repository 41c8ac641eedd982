package io.headgate.proxy.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.MatchContext;
import io.headgate.http.TextMatch;
import io.headgate.http.ValueMatch;
import io.headgate.pki.CertificateText;
import io.headgate.pki.DistinguishedNames;
import io.headgate.pki.SanType;
import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.RequestDetails;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates a route's conditions on the client's verified certificate. A request without one has no subject, issuer or
 * SAN, so it matches not even {@code .*}. The context of the lookup must implement {@link RequestDetails}.
 */
public final class CertificateConditions {
    private static final List<String> ONE_TEXT = List.of("");

    private CertificateConditions() {}

    /** Selects the requests with a certificate, or those without one. */
    public static TextMatch present(boolean isPresent) {
        return new TextMatch(
                context -> (certificate(context) != null) == isPresent ? ONE_TEXT : List.of(),
                new ValueMatch.Present());
    }

    public static TextMatch subject(ValueMatch value) {
        return name(CertificateText::subject, value);
    }

    public static TextMatch issuer(ValueMatch value) {
        return name(CertificateText::issuer, value);
    }

    private static TextMatch name(Function<CertificateText, String> part, ValueMatch value) {
        Function<CertificateText, String> text =
                value instanceof ValueMatch.Regex ? part.andThen(DistinguishedNames::withHexSeparators) : part;
        return new TextMatch(
                context -> {
                    CertificateText certificate = certificate(context);
                    return certificate == null ? List.of() : List.of(text.apply(certificate));
                },
                value);
    }

    /**
     * Tests the subject alternative names. A regular expression sees only those of the type that it starts with.
     *
     * @param value starts with the prefix of a {@link SanType}
     */
    public static TextMatch san(ValueMatch value) {
        String prefix = value instanceof ValueMatch.Regex(var pattern)
                ? Objects.requireNonNull(SanType.of(pattern)).prefix()
                : "";
        return new TextMatch(context -> sans(context, prefix), value);
    }

    /** Compiles one of these conditions for a filter. If it cannot be decided, it does not hold. */
    public static Predicate<FilterContext> forFilter(TextMatch condition) {
        Predicate<byte[]> value = condition.value().compile();
        return request -> {
            List<String> texts = condition.source().texts(new FilteredContext(request));
            return texts != null && texts.stream().anyMatch(text -> value.test(text.getBytes(ISO_8859_1)));
        };
    }

    private static @Nullable List<String> sans(MatchContext context, String prefix) {
        CertificateText certificate = certificate(context);
        List<String> sans = certificate == null ? List.of() : certificate.sans();
        return sans == null || prefix.isEmpty()
                ? sans
                : sans.stream().filter(san -> san.startsWith(prefix)).toList();
    }

    private static @Nullable CertificateText certificate(MatchContext context) {
        ClientIdentity identity = FilteredContext.requestOf(context).clientIdentity();
        return identity == null ? null : identity.leafText();
    }
}
