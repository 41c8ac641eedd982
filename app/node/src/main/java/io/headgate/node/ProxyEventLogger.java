package io.headgate.node;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.balance.BalanceEvent;
import io.headgate.balance.EndpointHealth;
import io.headgate.base.AddressText;
import io.headgate.proxy.health.HealthFeed;
import io.headgate.proxy.health.HealthUpdate;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.telemetry.DisplayText;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;

/** Converts the data plane's reports into entries of the event log. Stateless. */
public final class ProxyEventLogger implements ProxyEvent.Sink, HealthFeed.Listener {
    /** Bounds the text that a client can put into the log with its server name and certificate. */
    private static final int MAX_DETAIL_CHARS = 800;

    private final EventLog log;

    public ProxyEventLogger(EventLog log) {
        this.log = log;
    }

    @Override
    public void onUpdates(List<HealthUpdate> updates) {
        updates.stream().filter(HealthUpdate::isChange).forEach(this::logHealthChange);
    }

    private void logHealthChange(HealthUpdate update) {
        String pool = update.endpoint().pool();
        String endpoint = AddressText.canonical(update.endpoint().id());
        String from = word(update.from());
        String to = word(update.to());
        log.publish(
                NodeEvent.Kind.HEALTH,
                "pool " + pool + ", endpoint " + endpoint + ": " + from + " -> " + to + ": " + update.reason(),
                fields(
                        entry("pool", pool),
                        entry("endpoint", endpoint),
                        entry("from", from),
                        entry("to", to),
                        entry("reason", update.reason())));
    }

    @Override
    public void accept(ProxyEvent event) {
        switch (event) {
            case ProxyEvent.TlsFailed(var pool, var endpoint, var why) ->
                log.publish(
                        NodeEvent.Kind.HEALTH,
                        "pool " + pool + ", endpoint " + endpoint + ": requests are failing with a TLS error: " + why,
                        fields(entry("pool", pool), entry("endpoint", endpoint), entry("reason", why)));
            case ProxyEvent.ConnectFailed(var pool, var endpoint, var reason) ->
                log.publish(
                        NodeEvent.Kind.CONNECT_FAILED,
                        "pool " + pool + ", endpoint " + endpoint + ": cannot connect: " + reason,
                        fields(entry("pool", pool), entry("endpoint", endpoint), entry("reason", reason)));
            case ProxyEvent.ClientRejected rejected -> clientRejected(rejected);
            case ProxyEvent.Balance(var pool, var worker, var what) -> balance(pool, worker, what);
            case ProxyEvent.DatagramsDropped(var listener, var reason) ->
                log.publish(
                        NodeEvent.Kind.DATAGRAMS_DROPPED,
                        "listener " + listener + " dropped datagrams (" + reason.code() + "): " + reason.explanation(),
                        fields(entry("listener", listener), entry("reason", reason.code())));
            case ProxyEvent.ErrorOutput(var pool, var endpoint, var text, var suppressed) ->
                log.publish(
                        NodeEvent.Kind.STDERR,
                        "pool " + pool + ", endpoint " + endpoint + ": " + DisplayText.text(text)
                                + (suppressed == 0 ? "" : " (" + suppressed + " earlier messages suppressed)"),
                        fields(entry("pool", pool), entry("endpoint", endpoint), entry("suppressed", suppressed)));
            case ProxyEvent.DescriptorsLow(var descriptors) ->
                log.publish(
                        NodeEvent.Kind.DESCRIPTORS,
                        "rejecting clients: nearly all of the " + descriptors
                                + " file descriptors are in use. Raise the limit with ulimit -n or systemd's"
                                + " LimitNOFILE.",
                        fields(entry("limit", (long) descriptors)));
        }
    }

    private void clientRejected(ProxyEvent.ClientRejected event) {
        String client = AddressText.of(event.client());
        String detail = (event.serverName() == null ? "" : " for " + event.serverName()) + ": " + event.problem();
        log.publish(
                NodeEvent.Kind.CLIENT_REJECTED,
                "listener " + event.listener() + " rejected " + client
                        + DisplayText.text(detail.substring(0, Math.min(detail.length(), MAX_DETAIL_CHARS))),
                fields(
                        entry("listener", event.listener()),
                        entry("client", client),
                        entry("reason", event.reason().code())));
    }

    private void balance(String pool, int worker, BalanceEvent event) {
        String where = "pool " + pool + ": ";
        SequencedMap<String, Object> fields = fields(entry("pool", pool), entry("worker", (long) worker));
        switch (event) {
            case BalanceEvent.Ejected(var id, var failures, var duration) -> {
                String endpoint = AddressText.canonical(id);
                fields.put("endpoint", endpoint);
                fields.put("failures", (long) failures);
                fields.put("seconds", duration.toSeconds());
                log.publish(
                        NodeEvent.Kind.EJECTED,
                        where + "endpoint " + endpoint + " failed " + failures + " times in a row, ejected for "
                                + duration.toSeconds() + " s",
                        fields);
            }
            case BalanceEvent.Returned(var id) -> {
                String endpoint = AddressText.canonical(id);
                fields.put("endpoint", endpoint);
                log.publish(NodeEvent.Kind.RETURNED, where + "endpoint " + endpoint + " is back in use", fields);
            }
            case BalanceEvent.PanicEntered(var available, var known) ->
                log.publish(
                        NodeEvent.Kind.PANIC_ENTERED,
                        where
                                + (available == 0
                                        ? "no endpoint is available; using unavailable endpoints"
                                        : "only " + available + " of " + known
                                                + " endpoints are available; also using unavailable ones"),
                        counts(fields, available, known));
            case BalanceEvent.PanicLeft(var available, var known) ->
                log.publish(
                        NodeEvent.Kind.PANIC_LEFT,
                        where + available + " of " + known + " endpoints are available again",
                        counts(fields, available, known));
        }
    }

    private static SequencedMap<String, Object> counts(SequencedMap<String, Object> fields, int available, int known) {
        fields.put("available", (long) available);
        fields.put("known", (long) known);
        return fields;
    }

    private static String word(EndpointHealth health) {
        return health.name().toLowerCase(Locale.ROOT);
    }
}
