package io.headgate.configuration.filter.expires;

import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.HttpDate;
import io.headgate.proxy.template.LateValues;
import io.headgate.proxy.template.SavedVariables;
import io.headgate.proxy.template.VariableSaver;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces {@code Cache-Control} and {@code Expires} in a route's 2xx and 3xx responses. It sets only the lifetime: a
 * response that is {@code private} stays so, and one with {@code no-store} is not changed. Thread-safe.
 */
final class ExpiresFilter implements HttpFilter {
    enum Counter {
        RESPONSES
    }

    private record DatedEdits(Expiry expiry, long expiresSeconds, HeaderEdits ofShared, HeaderEdits ofPrivate) {}

    private static final HeaderEdits REMOVAL =
            new HeaderEdits(Map.of(), List.of(), List.of("cache-control", "expires"));

    private final Expiry configured;
    /** Null unless the lifetime is a template. */
    private final @Nullable VariableSaver saver;

    /** Written by the first event loop that needs another date, and read by all. A race only repeats the work. */
    private volatile @Nullable DatedEdits latest;

    ExpiresFilter(Expiry expiry) {
        configured = expiry;
        saver = expiry.template() == null ? null : new VariableSaver(List.of(expiry.template()));
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        RouteCounters counters = request.counters();
        Function<ResponseContext, @Nullable Expiry> late =
                saver == null ? null : late(saver.save(request), request.eventualUser());
        return new FilterResult.Continue(new ExchangeListener() {
            @Override
            public void onResponse(ResponseContext response) {
                if (response.status() < 200 || response.status() >= 400) {
                    return;
                }
                List<String> cacheControl = response.originalHeaders("cache-control");
                Expiry expiry = late == null ? configured : late.apply(response);
                if (expiry != null && !hasDirective(cacheControl, "no-store")) {
                    DatedEdits edits = edits(expiry);
                    response.editHeadersFirst(hasDirective(cacheControl, "private") ? edits.ofPrivate : edits.ofShared);
                    counters.add(Counter.RESPONSES, 1);
                }
            }
        });
    }

    /** Returns the lifetime of a response: null for none, and {@code no-cache} if a lookup has given up. */
    private Function<ResponseContext, @Nullable Expiry> late(
            SavedVariables saved, Supplier<@Nullable AuthenticatedUser> user) {
        return response -> {
            String text =
                    saved.expand(Objects.requireNonNull(configured.template()), LateValues.of(response, user.get()));
            return text == null ? Expiry.NO_CACHE : Expiry.parse(text);
        };
    }

    /** Ignores arguments, so {@code private="set-cookie"} counts as {@code private}. */
    private static boolean hasDirective(List<String> lines, String name) {
        for (String line : lines) {
            for (String directive : line.split(",", -1)) {
                int equals = directive.indexOf('=');
                if (name.equalsIgnoreCase((equals < 0 ? directive : directive.substring(0, equals)).strip())) {
                    return true;
                }
            }
        }
        return false;
    }

    private DatedEdits edits(Expiry expiry) {
        long expiresSeconds = expiry.expiresSeconds(System.currentTimeMillis() / 1000);
        DatedEdits dated = latest;
        if (dated == null || dated.expiresSeconds != expiresSeconds || !dated.expiry.equals(expiry)) {
            HeaderEdits date = REMOVAL.add("expires", HttpDate.format(expiresSeconds));
            dated = new DatedEdits(
                    expiry,
                    expiresSeconds,
                    date.add("cache-control", expiry.cacheControl()),
                    date.add("cache-control", "private, " + expiry.cacheControl()));
            latest = dated;
        }
        return dated;
    }
}
