package io.headgate.console.pages;

import io.headgate.admin.AdminServer.Refused;
import io.headgate.configuration.model.AdminRole;
import io.headgate.console.data.Href;
import io.headgate.console.view.Button;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.InputForm.Field;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes that the console offers. Each is one POST route of the admin API, and needs that route's role. */
@SuppressWarnings("ImmutableEnumChecker") // the lists are immutable
enum ConsoleAction {
    DRAIN_SITE(
            "Drain",
            "Drain site %s",
            "DNS stops sending new clients to the site. Clients that still reach it are served.",
            "/v1/drain",
            List.of("site"),
            Field.optional("over", "Move clients gradually over", "at once; or 10m")),
    RESTORE_SITE(
            "Restore",
            "Restore site %s",
            "DNS sends clients to the site again.",
            "/v1/undrain",
            List.of("site"),
            Field.optional("over", "Send clients back gradually over", "at once; or 10m")),
    DRAIN_ENDPOINT(
            "Drain",
            "Drain endpoint %s of pool %s",
            "The endpoint keeps its connections and sticky clients, and gets no new ones.",
            "/v1/endpoints/drain",
            List.of("endpoint", "pool")),
    RESTORE_ENDPOINT(
            "Restore",
            "Restore endpoint %s of pool %s",
            "The endpoint gets new clients again.",
            "/v1/endpoints/undrain",
            List.of("endpoint", "pool")),
    ROLL_BACK(
            "Roll back",
            "Roll back to revision %s",
            "A new revision restores everything but drains, on all nodes at once. A running rollout is aborted.",
            "/v1/rollback",
            List.of("revision")),
    APPLY(
            "Apply",
            "Review the change",
            "The configuration is valid. Nothing has been changed yet.",
            "/v1/apply",
            List.of()),
    PAUSE_ROLLOUT(
            "Pause",
            "Pause rollout %s",
            "The rollout stays in its current stage. Its gates still roll it back.",
            "/v1/rollout/pause",
            List.of("number")),
    PROMOTE_ROLLOUT(
            "Promote",
            "Promote rollout %s",
            "A paused rollout resumes. Otherwise the rest of its current stage is skipped.",
            "/v1/rollout/promote",
            List.of("number"),
            Field.optional("full", "Skip all remaining stages, and give the change to every node now", "")
                    .as(InputForm.Kind.CONSENT)),
    ABORT_ROLLOUT(
            "Abort",
            "Abort rollout %s",
            "All nodes return to the stable revision, and the change is discarded.",
            "/v1/rollout/abort",
            List.of("number")),
    FREEZE_MAP(
            "Freeze",
            "Freeze map %s",
            "DNS keeps the current version, even if a site becomes overloaded. Health and drains still apply.",
            "/v1/dns/maps/freeze",
            List.of("name")),
    UNFREEZE_MAP(
            "Unfreeze",
            "Unfreeze map %s",
            "The map follows latency and load again.",
            "/v1/dns/maps/unfreeze",
            List.of("name")),
    ROLL_BACK_MAP(
            "Roll back",
            "Roll map %s back to version %s",
            "All nodes get that content as a new version, and the map is frozen. Version 0 is the fallback map alone.",
            "/v1/dns/maps/rollback",
            List.of("name", "version")),
    REMOVE_NODE(
            "Remove",
            "Remove node %s",
            "The node is no longer listed or waited for. It registers again if it returns.",
            "/v1/nodes/remove",
            List.of("node")),
    BAN(
            "Ban a key",
            "Ban a key of limit %s",
            "All nodes reject the key's requests until the ban ends.",
            "/v1/limits/ban",
            List.of("limit"),
            Field.required("key", "Key, with one line for each of its parts", "192.0.2.7")
                    .as(InputForm.Kind.LINES),
            Field.required("for", "Duration", "1h")),
    BAN_LISTED(
            "Ban",
            "Ban key %s of limit %s",
            "All nodes reject the key's requests until the ban ends.",
            "/v1/limits/ban",
            List.of("key", "limit"),
            Field.required("for", "Duration", "1h")),
    UNBAN(
            "Lift",
            "Lift ban %s of limit %s",
            "All nodes admit the key again.",
            "/v1/limits/unban",
            List.of("key", "limit")),
    PURGE(
            "Purge",
            "Purge cached responses",
            "No node serves these responses again; the next requests go to the endpoints. Enter one item per line.",
            "/v1/cache/purge",
            List.of(),
            Field.optional("urls", "URLs", "shop.example.com/products/42").as(InputForm.Kind.LINES),
            Field.optional("prefixes", "URL prefixes", "shop.example.com/images/")
                    .as(InputForm.Kind.LINES),
            Field.optional("tags", "Tags", "product-42").as(InputForm.Kind.LINES)),
    PURGE_ALL(
            "Purge all",
            "Purge all cached responses",
            "All requests go to the endpoints until the caches have filled again, and nothing can be served stale.",
            "/v1/cache/purge",
            List.of()),
    SCALE(
            "Set the size",
            "Set the size of %s",
            "The size stays fixed for this time, whatever the load.",
            "/v1/scale",
            List.of("pool"),
            Field.required("size", "Size", "4"),
            Field.required("for", "Duration", "1h")),
    RELEASE(
            "End the override",
            "End the override of %s",
            "The size follows the load again.",
            "/v1/scale/release",
            List.of("pool")),
    RESUME_SCALING(
            "Resume",
            "Resume autoscaling of %s",
            "Autoscaling continues from the size that was set externally.",
            "/v1/scale/resume",
            List.of("pool")),
    RENEW(
            "Renew",
            "Renew the certificate of %s",
            "A new certificate is ordered now. The order counts towards the CA's rate limits.",
            "/v1/certs/renew",
            List.of("name")),
    PAUSE(
            "Pause",
            "Pause subscription %s",
            "Its events wait until it is resumed.",
            "/v1/delivery/subscriptions/pause",
            List.of("subscription")),
    RESUME(
            "Resume",
            "Resume subscription %s",
            "Its backlog is delivered at the configured rate.",
            "/v1/delivery/subscriptions/resume",
            List.of("subscription")),
    REPLAY(
            "Replay",
            "Replay subscription %s",
            "The subscriber gets all retained events since this time again.",
            "/v1/delivery/subscriptions/replay",
            List.of("subscription"),
            Field.required("since", "Since", "2030-01-31T08:00:00Z")),
    ACKNOWLEDGE_LOSS(
            "Acknowledge the loss",
            "Acknowledge the lost events of subscription %s",
            "They stay counted, and are no longer reported as a problem.",
            "/v1/delivery/subscriptions/acknowledge",
            List.of("subscription")),
    RETRY(
            "Retry",
            "Retry event %s of subscription %s",
            "The dead letter is delivered again.",
            "/v1/delivery/dead-letters/retry",
            List.of("id", "subscription")),
    RETRY_ALL(
            "Retry all",
            "Retry all dead letters of subscription %s",
            "They are delivered again, at the configured rate.",
            "/v1/delivery/dead-letters/retry",
            List.of("subscription"));

    private static final Set<ConsoleAction> OF_CONFIGURATION = EnumSet.range(DRAIN_SITE, APPLY);

    final String label;
    final String effect;
    final String path;

    /** The parameters that identify the object, in the order of the title. */
    final List<String> keys;

    final List<Field> inputs;
    private final String title;

    ConsoleAction(String label, String title, String effect, String path, List<String> keys, Field... inputs) {
        this.label = label;
        this.title = title;
        this.effect = effect;
        this.path = path;
        this.keys = keys;
        this.inputs = List.of(inputs);
    }

    /** @throws Refused if the parameter {@code action} names none */
    static ConsoleAction of(PageRequest request) {
        return Stream.of(values())
                .filter(action -> action.word().equals(request.parameter("action")))
                .findFirst()
                .orElseThrow(() -> new Refused(
                        404,
                        "action: " + request.parameter("action"),
                        Stream.of(values()).map(ConsoleAction::word).toList()));
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether it creates a revision, so that it has a diff and a message. */
    boolean changesConfiguration() {
        return OF_CONFIGURATION.contains(this);
    }

    /** Returns the action that undoes this one, with the same keys. */
    Optional<ConsoleAction> opposite() {
        return Optional.ofNullable(
                switch (this) {
                    case DRAIN_SITE -> RESTORE_SITE;
                    case DRAIN_ENDPOINT -> RESTORE_ENDPOINT;
                    case PAUSE -> RESUME;
                    case FREEZE_MAP -> UNFREEZE_MAP;
                    default -> null;
                });
    }

    /** Returns the page that shows its object. */
    Href origin(PageRequest request) {
        return switch (this) {
            case DRAIN_SITE, RESTORE_SITE, REMOVE_NODE -> Href.to("overview");
            case DRAIN_ENDPOINT, RESTORE_ENDPOINT -> Href.to("pool", request.parameter("pool"));
            case ROLL_BACK, APPLY -> Href.to("configuration");
            case PAUSE_ROLLOUT, PROMOTE_ROLLOUT, ABORT_ROLLOUT -> Href.to("rollout");
            case FREEZE_MAP, UNFREEZE_MAP, ROLL_BACK_MAP -> Href.to("steering", request.parameter("name"));
            case BAN, BAN_LISTED, UNBAN -> Href.to("limit", request.parameter("limit"));
            case SCALE, RELEASE, RESUME_SCALING -> Href.to("scaling", request.parameter("pool"));
            case PURGE, PURGE_ALL -> Href.to("cache");
            case RENEW -> Href.to("certificates");
            case PAUSE, RESUME, REPLAY, ACKNOWLEDGE_LOSS, RETRY, RETRY_ALL ->
                Href.to("subscription", request.parameter("subscription"));
        };
    }

    String title(String... values) {
        return String.format(Locale.ROOT, title, (Object[]) values);
    }

    /** Returns the values of its {@link #keys} in a request. */
    String[] values(PageRequest request) {
        return keys.stream().map(request::parameter).toArray(String[]::new);
    }

    /** Returns why the viewer cannot perform it, or null. The admin API checks the role again. */
    @Nullable
    String obstacle(PageRequest request) {
        AdminRole needed =
                Objects.requireNonNull(request.api().route("POST", path).role());
        if (!request.caller().role().covers(needed)) {
            return request.hasTokens()
                    ? "This needs the role " + needed.word() + ". You have the role "
                            + request.caller().role().word() + "."
                    : "The console is read-only, because admin.tokens is not configured.";
        }
        return changesConfiguration() ? ConfigurationPages.whyReadOnly(request) : null;
    }

    /** Returns its button for the object with these {@link #keys}; none if the viewer cannot perform it. */
    List<Button> button(PageRequest request, String... values) {
        if (obstacle(request) != null) {
            return List.of();
        }
        Href href = Href.to("confirm").with("action", word());
        for (int i = 0; i < keys.size(); i++) {
            href = href.with(keys.get(i), values[i]);
        }
        return List.of(new Button(label, title(values), href));
    }
}
