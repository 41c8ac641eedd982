package io.headgate.console.pages;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.Href;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Button;
import io.headgate.console.view.DiffListing;
import io.headgate.console.view.Formats;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.InputForm.Field;
import io.headgate.console.view.PageView;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Asks for the confirmation of a {@link ConsoleAction}, with its diff if it has one, and performs it. Stateless. */
final class ActionPages {
    /** Work of many steps stops after this time, well before the admin server's limit for a response. */
    private static final Duration STEPS_LIMIT = Duration.ofSeconds(20);

    /** The parameters of the editor that affect a dry run. */
    private static final List<String> OPTIONS = Stream.concat(
                    Stream.of("base", "prune"),
                    ConfigurationPages.STAGING.stream().map(Field::name))
            .toList();

    /** The parameters of the editor, which a review passes on. */
    private static final List<String> EDITOR =
            Stream.concat(Stream.of("name", "text"), OPTIONS.stream()).toList();

    private ActionPages() {}

    static Banner failure(Refused refused) {
        String expected =
                refused.expected().isEmpty() ? "" : " (expected: " + String.join(", ", refused.expected()) + ")";
        List<String> lines = (refused.getMessage() + expected)
                .lines()
                .map(line -> line.replaceFirst("^body:", "line "))
                .toList();
        if (refused.status() == 503 || refused.status() == 504) {
            return new Banner(
                    StatusLevel.BAD, "The request has failed. Check on the Store page that there is a leader.", lines);
        }
        return lines.size() == 1
                ? new Banner(StatusLevel.BAD, lines.getFirst())
                : new Banner(StatusLevel.BAD, "There are " + lines.size() + " problems.", lines);
    }

    static PageView confirm(PageRequest request) throws InterruptedException {
        ConsoleAction action = ConsoleAction.of(request);
        String obstacle = action.obstacle(request);
        if (obstacle != null) {
            throw new Refused(403, obstacle, List.of());
        }
        PageView view = new PageView(action.title(action.values(request))).subtitle(action.effect);
        InputForm form = InputForm.post("").hidden("action", action.word());
        request.parameters(action == ConsoleAction.APPLY ? EDITOR : action.keys).forEach(form::hidden);
        action.inputs.forEach(field -> form.add(field, request.parameter(field.name())));
        try {
            if (action.changesConfiguration() && !preview(request, action, view, form)) {
                return view.buttons(List.of(Button.of("Back", action.origin(request))));
            }
        } catch (Refused refused) {
            return rejected(request, action, refused);
        }
        form.submit(action.label, "perform");
        if (action == ConsoleAction.APPLY) {
            form.submit("Keep editing", "edit");
        }
        return view.add(form.link("Cancel", action.origin(request)));
    }

    /** Adds the result of a dry run to the page and its form. Returns false if there is nothing to change. */
    private static boolean preview(PageRequest request, ConsoleAction action, PageView view, InputForm form)
            throws InterruptedException {
        Map<String, String> parameters = request.parameters(action == ConsoleAction.APPLY ? OPTIONS : action.keys);
        parameters.put("dry-run", "true");
        DataRow result;
        boolean needsForce = false;
        try {
            result = request.call("POST", action.path, parameters, body(request, action));
        } catch (Refused refused) {
            // If the change passes with force, only a safety check was in its way.
            if (refused.status() != 409 || !routeParameters(request, action).contains("force")) {
                throw refused;
            }
            parameters.put("force", "true");
            result = request.call("POST", action.path, parameters, body(request, action));
            needsForce = true;
            view.add(new Banner(
                    StatusLevel.BAD,
                    "This change fails a safety check.",
                    String.valueOf(refused.getMessage()).lines().toList()));
        }
        if (action == ConsoleAction.ROLL_BACK && !result.rows("differences").isEmpty()) {
            view.add(ConfigurationPages.undoneRevisions(request, request.number("revision"), result.count("before")));
        }
        addOutcome(view, result, "Changes to revision " + result.count("before"));
        if (action == ConsoleAction.ROLL_BACK) {
            form.hidden("base", result.text("before"));
        }
        form.add(Field.optional("message", "Reason, for the history", ""), request.parameter("message"));
        if (needsForce) {
            form.add(
                    Field.required("force", "Apply it despite the safety check", "")
                            .as(InputForm.Kind.CONSENT),
                    "");
        }
        return !result.rows("differences").isEmpty();
    }

    private static void addOutcome(PageView view, DataRow result, String title) {
        List<DataRow> differences = result.rows("differences");
        view.add(
                differences.isEmpty()
                        ? new Banner(StatusLevel.NEUTRAL, "There is nothing to change.")
                        : new DiffListing(title, differences));
        if (!result.texts("warnings").isEmpty()) {
            view.add(new Banner(StatusLevel.WARNING, "Warnings", result.texts("warnings")));
        }
    }

    static PageView perform(PageRequest request) {
        ConsoleAction action = ConsoleAction.of(request);
        String readOnly = action.changesConfiguration() ? ConfigurationPages.whyReadOnly(request) : null;
        if (readOnly != null) {
            throw new Refused(403, readOnly, List.of());
        }
        Map<String, String> parameters = request.parameters(routeParameters(request, action));
        parameters.remove("dry-run");
        var view =
                new PageView(action == ConsoleAction.APPLY ? "Apply the change" : action.title(action.values(request)));
        try {
            if (action.changesConfiguration()) {
                DataRow result = request.call("POST", action.path, parameters, body(request, action));
                DataRow rollout = result.part("rollout");
                if (rollout != null) {
                    view.buttons(List.of(Button.of("Follow the rollout", Href.to("rollout"))))
                            .add(new Banner(
                                    StatusLevel.NEUTRAL, "Rollout " + rollout.count("number") + " has started."));
                } else if (result.count("revision") != result.count("before")) {
                    view.add(new Banner(
                            StatusLevel.GOOD,
                            "Done. The configuration is at revision " + result.count("revision") + "."));
                }
                addOutcome(view, result, "Changes");
            } else if (EnumSet.of(ConsoleAction.REPLAY, ConsoleAction.RETRY_ALL).contains(action)) {
                view.add(performInSteps(request, action, parameters));
            } else if (EnumSet.of(ConsoleAction.PURGE, ConsoleAction.PURGE_ALL).contains(action)) {
                CachePage.purgeResult(request.call("POST", action.path, parameters, body(request, action)))
                        .forEach(view::add);
            } else {
                DataRow result = request.call("POST", action.path, parameters, body(request, action));
                // The effect of a promotion depends on the rollout's state.
                String effect = action == ConsoleAction.PROMOTE_ROLLOUT
                        ? RolloutPage.sentence(result.text("summary"))
                        : action.effect;
                view.add(new Banner(StatusLevel.GOOD, "Done. " + effect));
            }
        } catch (Refused refused) {
            return rejected(request, action, refused);
        }
        request.data().invalidate();
        action.opposite().ifPresent(undo -> view.buttons(undo.button(request, action.values(request))));
        return view.buttons(List.of(Button.of("Continue", action.origin(request))));
    }

    private static Banner performInSteps(PageRequest request, ConsoleAction action, Map<String, String> parameters) {
        if (action == ConsoleAction.RETRY_ALL) {
            parameters.put("all", "true");
        }
        long deadlineNanos = System.nanoTime() + STEPS_LIMIT.toNanos();
        long count = 0;
        do {
            DataRow step = request.call("POST", action.path, parameters, "");
            count += step.count("count");
            if (step.flag("isComplete")) {
                return new Banner(StatusLevel.GOOD, "Done. " + action.effect);
            }
            if (step.has("next")) {
                parameters.put("from", step.text("next"));
            }
        } while (deadlineNanos - System.nanoTime() > 0);
        return new Banner(
                StatusLevel.WARNING,
                "Stopped after " + Formats.count(count, "event") + ". Repeat the action to continue.");
    }

    /** Keeps what the user has typed. */
    private static PageView rejected(PageRequest request, ConsoleAction action, Refused refused) {
        if (action == ConsoleAction.APPLY && action.obstacle(request) == null) {
            return ConfigurationPages.editor(request, failure(refused)).withStatus(refused.status());
        }
        var view = new PageView(action.title(action.values(request)))
                .add(failure(refused))
                .withStatus(refused.status());
        if (action.inputs.isEmpty() || refused.status() != 400) {
            return view.buttons(action.button(request, action.values(request)).stream()
                            .map(button -> Button.of("Review again", button.href()))
                            .toList())
                    .buttons(List.of(Button.of("Back", action.origin(request))));
        }
        InputForm form = InputForm.post("").hidden("action", action.word());
        request.parameters(action.keys).forEach(form::hidden);
        request.parameters(List.of("message")).forEach(form::hidden);
        action.inputs.forEach(field -> form.add(field, request.parameter(field.name())));
        return view.add(form.submit("Review again", "confirm").link("Cancel", action.origin(request)));
    }

    private static List<String> routeParameters(PageRequest request, ConsoleAction action) {
        return request.api().route("POST", action.path).parameters().stream()
                .map(AdminRoute.Parameter::name)
                .toList();
    }

    private static String body(PageRequest request, ConsoleAction action) {
        return switch (action) {
            case APPLY -> request.parameter("text");
            case BAN, BAN_LISTED, UNBAN -> LimitPages.keyBody(request);
            case PURGE -> CachePage.purgeBody(request);
            case PURGE_ALL -> "{\"all\": true}";
            default -> "";
        };
    }
}
