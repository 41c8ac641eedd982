package io.headgate.proxy.template;

import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.CacheUse;
import io.headgate.proxy.filter.ResponseContext;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The values that are unknown when a request arrives. Texts have one character for each byte, and are never null. */
public interface LateValues {
    int status();

    /** Returns the lines of a response header, joined by commas. */
    String responseHeader(String lowerCaseName);

    @Nullable
    AuthenticatedUser user();

    /** Like {@link #responseHeader}, as an endpoint sent it. Only a log has it. */
    default String endpointHeader(String lowerCaseName) {
        return "";
    }

    /** Returns the value of another variable that the request does not have. */
    String other(Variable variable);

    /** Returns the value of a variable of the response cache, or null if it has none. */
    static @Nullable String ofCache(Variable variable, @Nullable CacheUse use) {
        if (use == null) {
            return null;
        }
        return variable == Variable.CACHE_STATUS ? use.outcome().name() : use.detail();
    }

    /** Describes a response as it was before the route's edits. Valid as long as {@code response} is. */
    static LateValues of(ResponseContext response, @Nullable AuthenticatedUser user) {
        return new LateValues() {
            @Override
            public int status() {
                return response.status();
            }

            @Override
            public String responseHeader(String name) {
                List<String> lines = response.originalHeaders(name);
                if (!lines.isEmpty() || response.isFromEndpoint()) {
                    return String.join(", ", lines);
                }
                // A response that Headgate generates gets these two lines only when it is written.
                String type = name.equals("content-type") ? response.contentType() : null;
                boolean isLength = name.equals("content-length") && response.bodyLength() >= 0;
                return type != null ? type : isLength ? Long.toString(response.bodyLength()) : "";
            }

            @Override
            public String other(Variable variable) {
                return switch (variable) {
                    case ENDPOINT -> Objects.requireNonNullElse(response.endpoint(), "");
                    case DURATION -> VariableValues.seconds(response.elapsedNanos() / 1_000_000);
                    case CACHE_STATUS, CACHE_DETAIL ->
                        Objects.requireNonNullElse(ofCache(variable, response.cacheUse()), "");
                    default -> "";
                };
            }

            @Override
            public @Nullable AuthenticatedUser user() {
                return user;
            }
        };
    }
}
