package io.headgate.node.stats;

import io.headgate.configuration.filter.stats.StatsConfig;
import io.headgate.configuration.filter.stats.StatsFilterType;
import io.headgate.configuration.model.Configuration;
import io.headgate.http.RequestMethod;
import io.headgate.node.status.TrafficStatus;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.SharedBody;
import io.headgate.proxy.filter.SharedWork;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.telemetry.ScrapeWriter;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Responds to the requests of all {@code stats} routes. A page is rendered on a thread of its own, and then serves all
 * requests for a second, so that a flood costs no more than a scraper. Thread-safe.
 */
final class StatsResponder implements AutoCloseable {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The requests that may wait for a rendering, and the memory for their bodies. */
    private static final RequestQueue QUEUE = new RequestQueue("stats:rendering", 16_384, 16 << 20);

    private static final FilterResult METHOD_NOT_ALLOWED =
            new FilterResult.Respond(LocalResponse.error(405, "stats-method").with("allow", "GET, HEAD"));

    private enum Page {
        HTML("content-type: text/html; charset=utf-8\r\ncache-control: no-cache\r\n"
                + "content-security-policy: default-src 'none'; style-src 'unsafe-inline'\r\n"),
        CSV("content-type: text/plain\r\ncache-control: no-cache\r\n"),
        STUB_STATUS("content-type: text/plain\r\n"),
        PROMETHEUS("content-type: " + ScrapeWriter.Format.PROMETHEUS.contentType() + "\r\n");

        private final String headerLines;

        Page(String headerLines) {
            this.headerLines = headerLines;
        }
    }

    private record Rendering(SharedBody body, long doneNanos) {}

    private final Proxy proxy;
    private final Supplier<Configuration> configuration;
    private final Map<Page, Rendering> latest = new ConcurrentHashMap<>();

    /** Has at most one task for each page. Its threads exit after a minute without work. */
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("headgate-stats-", 1).daemon().factory());

    private final SharedWork<Page, SharedBody> renderings = new SharedWork<>(
            this::recentOrNew,
            (_, task) -> offer(task),
            QUEUE,
            TIMEOUT_NANOS,
            LocalResponse.error(503, "stats-unavailable"));

    StatsResponder(Proxy proxy, Supplier<Configuration> configuration) {
        this.proxy = proxy;
        this.configuration = configuration;
    }

    HttpFilter filter(StatsConfig.Format format) {
        return request -> respond(
                request,
                switch (format) {
                    case HTML -> request.originalTarget().contains(";csv") ? Page.CSV : Page.HTML;
                    case NGINX -> Page.STUB_STATUS;
                    case PROMETHEUS -> Page.PROMETHEUS;
                });
    }

    private FilterResult respond(FilterContext request, Page page) {
        RequestMethod method = request.head().method();
        if (method != RequestMethod.GET && method != RequestMethod.HEAD) {
            return METHOD_NOT_ALLOWED;
        }
        request.count(StatsFilterType.Counter.PAGES);
        SharedBody recent = recent(page);
        return recent != null
                ? recent.respond(request, page.headerLines, /* prefix= */ "")
                : renderings.await(
                        request, page, (resumed, body) -> body.respond(resumed, page.headerLines, /* prefix= */ ""));
    }

    private @Nullable SharedBody recent(Page page) {
        Rendering rendering = latest.get(page);
        return rendering != null && System.nanoTime() - rendering.doneNanos() < MAX_AGE_NANOS ? rendering.body() : null;
    }

    private SharedBody recentOrNew(Page page) {
        SharedBody body = recent(page);
        if (body == null) {
            body = render(page);
            latest.put(page, new Rendering(body, System.nanoTime()));
        }
        return body;
    }

    private SharedBody render(Page page) {
        var status = new TrafficStatus(configuration.get(), proxy.stats());
        var out = new SharedBody.Builder();
        switch (page) {
            case HTML -> out.append(StatsHtml.render(status, Instant.now()));
            case CSV -> out.append(HaproxyCsv.render(status));
            case STUB_STATUS -> out.append(StubStatus.render(status, proxy.connectionActivity()));
            case PROMETHEUS -> {
                var scrape = new ScrapeWriter(ScrapeWriter.Format.PROMETHEUS, out);
                status.addTo(scrape);
                scrape.end();
            }
        }
        return out.build();
    }

    private boolean offer(Runnable task) {
        try {
            threads.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    LoggerFactory.getLogger(StatsResponder.class).error("could not render the statistics", e);
                }
            });
            return true;
        } catch (RejectedExecutionException | OutOfMemoryError _) {
            return false; // The node is closing, or the system allows no more threads.
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
