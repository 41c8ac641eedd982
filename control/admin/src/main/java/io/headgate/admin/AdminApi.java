package io.headgate.admin;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.configuration.model.AdminRole;
import io.headgate.telemetry.DisplayText;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes of an admin endpoint, with their role checks and their audit log. Requests with a bearer token and those
 * of the web console both pass through it, so they have the same permissions. Thread-safe.
 */
public final class AdminApi {
    private static final Logger log = LoggerFactory.getLogger(AdminApi.class);

    /** The name of a caller without credentials. */
    public static final String ANYBODY = "anybody";

    private final List<AdminRoute> routes;
    private final EventLog events;

    /** By the caller's name. Only {@link #ANYBODY} is not authenticated. */
    private final Map<String, DenialThrottle> denials = new ConcurrentHashMap<>();

    /**
     * The origin of a request.
     *
     * @param from the client's IP address
     */
    public record Caller(String name, AdminRole role, String from) {}

    public AdminApi(List<AdminRoute> routes, EventLog events) {
        this.routes = List.copyOf(routes);
        this.events = events;
    }

    List<AdminRoute> routes() {
        return routes;
    }

    /**
     * Returns the route with this method and path.
     *
     * @throws IllegalArgumentException if there is none
     */
    public AdminRoute route(String method, String path) {
        return routes.stream()
                .filter(route -> route.path().equals(path) && route.method().equals(method))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no route " + method + " " + path));
    }

    /**
     * Runs a route for an authenticated caller.
     *
     * @throws Refused if the caller's role is too low, a parameter is invalid, or the route fails
     */
    public Answer call(AdminRoute route, Caller caller, Map<String, String> parameters, byte[] body) {
        authorize(route, caller, "the session");
        return invoke(route, caller, route.parameters(List.copyOf(parameters.entrySet())), /* accept= */ null, body);
    }

    /** @param credential what has the role, such as {@code the token} */
    void authorize(AdminRoute route, Caller caller, String credential) {
        AdminRole needed = route.role();
        if (needed != null && !caller.role().covers(needed)) {
            String role = " has the role " + caller.role().word();
            auditDenial(caller, route.path(), "refused: " + credential + role);
            throw new Refused(403, credential + " of " + caller.name() + role, List.of(needed.word()));
        }
    }

    Answer invoke(
            AdminRoute route, Caller caller, Map<String, String> parameters, @Nullable String accept, byte[] body) {
        String what = route.path() + (parameters.isEmpty() ? "" : " " + parameters);
        // Whatever ends the work, something may have been changed by then.
        String outcome = "failed, but may have taken effect; see the log";
        boolean isRefused = false;
        try {
            Answer answer = route.page()
                    .answer(new Request(parameters, accept, caller.name(), caller.role(), caller.from(), body));
            outcome = "done";
            return answer;
        } catch (Refused refused) {
            // A change that the store has not confirmed may also have been made.
            isRefused = refused.status() < 500;
            outcome = (isRefused ? "refused: " : "failed: ") + refused.logged();
            throw refused;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            outcome = "the node is shutting down; the request may have taken effect";
            throw new Refused(503, "the node is shutting down", List.of());
        } catch (RuntimeException e) {
            log.warn("admin: {}", DisplayText.text(what), e);
            throw new Refused(500, "internal error, see the log", List.of());
        } finally {
            boolean isChange = route.method().equals("POST");
            if (isChange && isRefused) {
                auditDenial(caller, what, outcome);
            } else if (isChange) {
                audit(caller, what, outcome);
            }
        }
    }

    /** Logs a request that was denied or rejected. Only a few per caller and minute get their own event. */
    public void auditDenial(Caller caller, String what, String outcome) {
        long omitted = denials.computeIfAbsent(caller.name(), _ -> new DenialThrottle())
                .add(System.nanoTime());
        if (omitted >= 0) {
            audit(caller, what, outcome + (omitted == 0 ? "" : "; " + omitted + " earlier attempts were also refused"));
        }
    }

    /** Logs a request and its outcome. */
    public void audit(Caller caller, String what, String outcome) {
        audit(events, caller, what, outcome);
    }

    /** Logs the start or end of an activity that outlasts its requests. */
    public static void audit(EventLog events, Caller caller, String what, String outcome) {
        events.publish(
                NodeEvent.Kind.AUDIT,
                caller.name() + " from " + caller.from() + ": " + what + ": " + outcome,
                fields(
                        entry("by", caller.name()),
                        entry("from", caller.from()),
                        entry("request", what),
                        entry("outcome", outcome)));
    }
}
