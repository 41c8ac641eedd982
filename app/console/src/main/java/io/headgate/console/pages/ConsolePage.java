package io.headgate.console.pages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.console.view.PageView;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All pages. The path of each is its name in lower case. */
public enum ConsolePage {
    OVERVIEW(Mode.LIVE, OverviewPage::render),
    NODE(OVERVIEW, Mode.LIVE, NodePages::node),
    TRAFFIC(Mode.LIVE, TrafficPages::all),
    LISTENER(TRAFFIC, Mode.LIVE, TrafficPages::listener),
    HOST(TRAFFIC, Mode.LIVE, TrafficPages::host),
    ROUTE(TRAFFIC, Mode.LIVE, TrafficPages::route),
    POOL(TRAFFIC, Mode.LIVE, TrafficPages::pool),
    ENDPOINT(TRAFFIC, Mode.LIVE, TrafficPages::endpoint),
    ERRORS(TRAFFIC, Mode.LIVE, ErrorsPage::render),
    TAIL(TRAFFIC, Mode.LIVE, TailPage::live),
    PAUSED(TRAFFIC, Mode.STATIC, TailPage::paused),
    REQUEST(TRAFFIC, Mode.STATIC, TailPage::request),
    AUTHENTICATOR(TRAFFIC, Mode.LIVE, AuthenticatorPage::render),
    EXPLAIN(TRAFFIC, Mode.STATIC, ExplainPage::render),
    CACHE(Mode.LIVE, CachePage::render),
    STEERING(Mode.LIVE, SteeringPage::render),
    CONFIGURATION(Mode.LIVE, ConfigurationPages::history),
    OBJECTS(CONFIGURATION, Mode.LIVE, ConfigurationPages::objects),
    ROLLOUT(CONFIGURATION, Mode.LIVE, RolloutPage::render),
    OBJECT(CONFIGURATION, Mode.STATIC, ConfigurationPages::object),
    REVISION(CONFIGURATION, Mode.STATIC, ConfigurationPages::revision),
    EDIT(CONFIGURATION, Mode.STATIC, ConfigurationPages::edit),
    CONFIRM(CONFIGURATION, Mode.STATIC, ActionPages::confirm),
    PERFORM(CONFIGURATION, Mode.POST_ONLY, ActionPages::perform),
    LIMITS(Mode.LIVE, LimitPages::all),
    LIMIT(LIMITS, Mode.LIVE, LimitPages::limit),
    USAGE(LIMITS, Mode.POST_ONLY, QuotaPages::usage),
    AUTOSCALING(Mode.LIVE, ScalingPages::all),
    SCALING(AUTOSCALING, Mode.LIVE, ScalingPages::target),
    CERTIFICATES(Mode.LIVE, CertificatesPage::render),
    DELIVERIES(Mode.LIVE, DeliveryPages::all),
    SUBSCRIPTION(DELIVERIES, Mode.LIVE, DeliveryPages::subscription),
    DELIVERY(DELIVERIES, Mode.LIVE, DeliveryPages::delivery),
    DRILLS(Mode.LIVE, DrillPages::all),
    DRILL(DRILLS, Mode.STATIC, DrillPages::report),
    STORE(Mode.LIVE, StorePage::render),
    SQL(Mode.STATIC, SqlPage::form),
    QUERY(SQL, Mode.POST_ONLY, SqlPage::run),
    EVENTS(Mode.LIVE, NodePages::events),
    RUNBOOK(Mode.STATIC, _ -> RunbookPage.render());

    private enum Mode {
        /** The script polls it. */
        LIVE,
        STATIC,
        /** It has an effect or takes a credential, so it needs a POST and with that an {@code Origin}. */
        POST_ONLY
    }

    @FunctionalInterface
    private interface Renderer {
        PageView render(PageRequest request) throws InterruptedException;
    }

    private final @Nullable ConsolePage parent;
    private final Mode mode;

    @SuppressWarnings("ImmutableEnumChecker") // a reference to a static method
    private final Renderer renderer;

    ConsolePage(Mode mode, Renderer renderer) {
        this(/* parent= */ null, mode, renderer);
    }

    ConsolePage(@Nullable ConsolePage parent, Mode mode, Renderer renderer) {
        this.parent = parent;
        this.mode = mode;
        this.renderer = renderer;
    }

    /** Returns the page at a path below the console's root, which itself is the overview. */
    public static Optional<ConsolePage> at(String path) {
        return path.isEmpty()
                ? Optional.of(OVERVIEW)
                : Stream.of(values()).filter(page -> page.path().equals(path)).findFirst();
    }

    public String path() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether the navigation has an entry for it. */
    public boolean isSection() {
        return parent == null;
    }

    public String title() {
        return this == SQL ? "SQL" : name().charAt(0) + path().substring(1);
    }

    public boolean needsPost() {
        return mode == Mode.POST_ONLY;
    }

    /** Renders the page, or else a page that explains why there is none. */
    public Answer render(PageRequest request) throws InterruptedException {
        PageView view;
        boolean isLive = mode == Mode.LIVE;
        try {
            view = renderer.render(request);
        } catch (PageRequest.NoValueException _) {
            view = new PageView(title());
            isLive = true;
        } catch (Refused refused) {
            view = new PageView(refused.status() == 404 ? "Not found" : "Request failed")
                    .add(ActionPages.failure(refused))
                    .withStatus(refused.status());
        }
        var frame = new PageView.Frame(
                Objects.requireNonNullElse(parent, this).path(),
                request.sources().node(),
                request.hasTokens()
                        ? request.caller().name() + " · "
                                + request.caller().role().word()
                        : "",
                SqlPage.isAvailable(request),
                request.readings(),
                mode == Mode.LIVE ? request.missingNodes() : List.of(),
                request.now());
        return Answer.of(
                view.status(),
                "text/html; charset=utf-8",
                view.html(frame, isLive).getBytes(UTF_8));
    }
}
