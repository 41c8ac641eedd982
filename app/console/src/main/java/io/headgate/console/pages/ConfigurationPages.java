package io.headgate.console.pages;

import io.headgate.admin.AdminServer.Refused;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.console.data.ConfigHistory;
import io.headgate.console.data.ConfigHistory.Entry;
import io.headgate.console.data.ConfigHistory.StoredObject;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.Href;
import io.headgate.console.data.NodeSummary;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Button;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.CodeListing;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.DiffListing;
import io.headgate.console.view.Formats;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.InputForm.Field;
import io.headgate.console.view.PageView;
import io.headgate.console.view.Tabs;
import io.headgate.fleet.carry.CarriedFileNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;

/** The history of the configuration, its objects and their editor. Stateless. */
final class ConfigurationPages {
    private static final YAMLMapper YAML = YAMLMapper.builder()
            .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER)
            .build();

    /** Longer text is neither shown nor edited here. It is about 3,000 endpoints. */
    private static final int MAX_CHARS = 100_000;

    private static final int MAX_UNDONE = 10;

    /** The editor's inputs under a rollout policy, which are parameters of {@code /v1/apply}. */
    static final List<Field> STAGING = List.of(
            Field.optional("ignore", "Signals that do not roll it back", "none; or 4xx,latency"),
            Field.optional(
                    "allow-removal", "Names that it may remove despite their traffic", "none; or shop.example.com/old"),
            Field.optional("emergency", "Emergency: apply it to all nodes at once, without a rollout", "")
                    .as(InputForm.Kind.CONSENT));

    private ConfigurationPages() {}

    /** Returns where the configuration is changed if that is not the console, or null. */
    static @Nullable String whyReadOnly(PageRequest request) {
        if (request.sources().isKubernetes()) {
            return "The configuration comes from Kubernetes. Change its Ingresses, Gateways and routes with kubectl,"
                    + " and the rest in the Helm values.";
        }
        return request.sources().store() != null
                ? null
                : "The configuration comes from " + request.sources().file() + ". Edit that file; the node reloads it.";
    }

    /** Returns the button that leads to an object's definition, if the store has that. */
    static List<Button> definition(PageRequest request, String object) {
        return whyReadOnly(request) == null ? List.of(Button.of("Definition", Href.to("object", object))) : List.of();
    }

    static Tabs tabs(PageRequest request) {
        String page = request.self().page();
        return new Tabs("Configuration views")
                .add("History", Href.to("configuration"), page.equals("configuration"))
                .add("Objects", Href.to("objects"), page.equals("objects"))
                .add("Rollout", Href.to("rollout"), page.equals("rollout"));
    }

    static PageView history(PageRequest request) throws InterruptedException {
        FleetSnapshot fleet = request.fleet();
        boolean hasStore = request.sources().store() != null;
        PageView view = heading(request);
        if (hasStore) {
            view.add(tabs(request));
        }
        RolloutPage.addNotice(request, fleet, view);
        fleet.rows().rows("nodes").stream()
                .flatMap(node -> NodePages.rejection(node).stream())
                .limit(3)
                .forEach(view::add);
        DataRow own =
                fleet.rows().where("nodes", "node", request.sources().node()).getFirst();
        long revision = own.count("configuration_revision");
        long current = fleet.nodes().stream()
                .filter(node -> !node.isSilent() && node.revision() == revision)
                .count();
        view.add(Cards.facts()
                .add("Active revision", own.has("configuration_revision") ? Cell.of(revision) : Cell.UNKNOWN)
                .add("Applied", request.time(own.time("configuration_applied")))
                .add(
                        "Served by",
                        Cell.of(current + " of " + Formats.count(fleet.nodes().size(), "node"))
                                .withNote(
                                        fleet.nodes().stream().anyMatch(NodeSummary::isSilent)
                                                ? "not counting those that do not respond"
                                                : ""))
                .add("Contents", Cell.of(own.text("configuration_summary"))));
        if (!hasStore && own.has("rollout_result_time")) {
            view.buttons(List.of(Button.of("Last rollout", Href.to("rollout"))));
        }
        ConfigHistory history = hasStore ? request.optional(request.data().history()) : null;
        if (history != null) {
            view.add(revisions(request, history));
        }
        return view.addUnlessEmpty(OverviewPage.sites(request, fleet))
                .addUnlessEmpty(new DataTable<>(
                                "Problems of Kubernetes objects",
                                fleet.rows()
                                        .where(
                                                "kubernetes_notices",
                                                "node",
                                                request.sources().node()))
                        .paged(request.self(), "notices")
                        .column("Object", notice -> Cell.of(notice.text("object")))
                        .column("Severity", notice -> Cell.badge(StatusLevel.WARNING, notice.text("severity")))
                        .column("Problem", notice -> Cell.of(notice.text("message"))));
    }

    private static PageView heading(PageRequest request) {
        var view = new PageView("Configuration");
        String readOnly = whyReadOnly(request);
        if (readOnly != null) {
            view.add(new Banner(StatusLevel.NEUTRAL, readOnly));
        }
        return mayEdit(request)
                ? view.buttons(List.of(
                        Button.of("Edit all", Href.to("edit")),
                        Button.of("Add objects", Href.to("edit").with("new", true))))
                : view;
    }

    private static boolean mayEdit(PageRequest request) {
        return ConsoleAction.APPLY.obstacle(request) == null;
    }

    private static DataTable<Entry> revisions(PageRequest request, ConfigHistory history) {
        return new DataTable<>("History", history.revisions())
                .paged(request.self(), "page", 15)
                .keyedBy(entry -> Long.toString(entry.number()))
                .ifEmpty("No configuration has been applied yet.")
                .column("Revision", entry -> revisionLink(entry.number()))
                .column("Time", entry -> request.time(entry.time()))
                .column("Author", entry -> Cell.of(entry.author()))
                .column("Change", entry -> Cell.of(entry.message()).withNote(ProblemCollector.listed(entry.objects())))
                .buttons(entry -> entry.number() == history.newest()
                        ? List.of()
                        : ConsoleAction.ROLL_BACK.button(request, Long.toString(entry.number())).stream()
                                .map(button -> new Button("Roll back to this", button.description(), button.href()))
                                .toList());
    }

    private static List<Button> rollBack(PageRequest request, String label, long target) {
        return ConsoleAction.ROLL_BACK.button(request, Long.toString(target)).stream()
                .map(button -> Button.of(label, button.href()))
                .toList();
    }

    /** Names the revisions that a rollback undoes, oldest first. The history may lack the very latest. */
    static Banner undoneRevisions(PageRequest request, long target, long newest) throws InterruptedException {
        ConfigHistory history = request.data().history().value();
        List<Entry> known = history == null ? List.of() : history.revisions();
        List<String> lines = new ArrayList<>();
        for (long number = target + 1; number <= Math.min(newest, target + MAX_UNDONE); number++) {
            lines.add("Revision " + number + summary(known, number));
        }
        long later = newest - target - 1;
        if (later >= MAX_UNDONE) {
            lines.add("and " + Formats.count(later + 1 - MAX_UNDONE) + " more, up to revision " + newest);
        }
        return new Banner(
                later == 0 ? StatusLevel.NEUTRAL : StatusLevel.WARNING,
                "This undoes revision " + (target + 1)
                        + (later == 0 ? "." : " and " + Formats.count(later, "later revision") + "."),
                lines);
    }

    private static String summary(List<Entry> revisions, long number) {
        return revisions.stream()
                .filter(entry -> entry.number() == number)
                .findFirst()
                .map(entry -> " by " + entry.author() + ": " + ProblemCollector.listed(entry.objects())
                        + (entry.message().isEmpty() ? "" : " (" + entry.message() + ")"))
                .orElse("");
    }

    static Cell revisionLink(long number) {
        return Cell.of("Revision " + number).linkedTo(Href.to("revision").with("number", number));
    }

    static PageView objects(PageRequest request) throws InterruptedException {
        ConfigHistory history = request.required(request.data().history());
        return heading(request)
                .add(tabs(request))
                .add(InputForm.search(request.self(), "Search objects"))
                .add(new DataTable<>(
                                "Objects of revision " + history.newest(),
                                request.search(history.objects(), StoredObject::searchText))
                        .paged(request.self(), "page")
                        .keyedBy(StoredObject::id)
                        .ifEmpty("No object matches.")
                        .column("Object", object -> Cell.code(object.id()).linkedTo(Href.to("object", object.id())))
                        .column("Last change", object -> revisionLink(object.changed()))
                        .buttons(object -> editButton(request, object.id())));
    }

    private static List<Button> editButton(PageRequest request, String object) {
        return mayEdit(request) && !CarriedFileNames.isFile(object)
                ? List.of(new Button("Edit", "Edit " + object, Href.to("edit", object)))
                : List.of();
    }

    static PageView object(PageRequest request) throws InterruptedException {
        String name = request.parameter("name");
        DataRow stored = request.required(request.poll("the definition", "/v1/get", Map.of("objects", name)));
        String text = yaml(stored, name);
        return new PageView(name.isEmpty() ? "All objects" : name)
                .subtitle("As of revision " + stored.count("revision"))
                .buttons(editButton(request, name))
                .add(new CodeListing("Definition", text));
    }

    private static String yaml(DataRow stored, String name) {
        if (!(stored.value("objects") instanceof Map<?, ?> objects) || objects.isEmpty()) {
            if (name.isEmpty()) {
                return "";
            }
            throw PageRequest.notFound("object", name);
        }
        String text = YAML.writeValueAsString(objects);
        if (text.length() > MAX_CHARS) {
            throw new Refused(
                    413,
                    "This is too large for the console: " + Formats.count(text.length(), "character")
                            + ". Choose a single object, or use headgate get and headgate apply.",
                    List.of("at most " + Formats.count(MAX_CHARS)));
        }
        return text;
    }

    static PageView revision(PageRequest request) throws InterruptedException {
        long number = request.number("number");
        var view = new PageView("Revision " + number);
        ConfigHistory history = request.required(request.data().history());
        history.revisions().stream()
                .filter(entry -> entry.number() == number)
                .forEach(entry -> view.add(Cards.facts()
                        .add("Author", Cell.of(entry.author()))
                        .add("Time", Cell.of(entry.time() == null ? "" : Formats.time(entry.time())))
                        .add("Reason", Cell.of(entry.message()))));
        if (number > 1) {
            view.buttons(rollBack(request, "Roll back to before this revision", number - 1));
        }
        if (number != history.newest()) {
            view.buttons(rollBack(request, "Roll back to this revision", number));
        }
        DataRow diff =
                request.required(request.poll("the changes", "/v1/diff", Map.of("revision", Long.toString(number))));
        return view.add(new DiffListing("Changes", diff.rows("items")));
    }

    /** Opens the latest revision of an object or of the whole configuration, or continues with a posted text. */
    static PageView edit(PageRequest request) {
        String obstacle = ConsoleAction.APPLY.obstacle(request);
        if (obstacle != null) {
            throw new Refused(403, obstacle, List.of());
        }
        if (!request.parameter("base").isEmpty()) {
            return editor(request, /* problem= */ null);
        }
        String name = request.parameter("name");
        boolean isNew = !request.parameter("new").isEmpty();
        DataRow stored = request.call("GET", "/v1/get", Map.of("objects", isNew ? "none" : name), "");
        // A text that set the drains would undo those that others make while it is being edited.
        removeKey(stored, "sites", "drain");
        removeKey(stored, "pools", "drained");
        return editor(
                request,
                name,
                stored.text("revision"),
                name.isEmpty() && !isNew,
                isNew ? "" : yaml(stored, name),
                null);
    }

    private static void removeKey(DataRow stored, String kind, String key) {
        if (stored.value("objects") instanceof Map<?, ?> objects && objects.get(kind) instanceof Map<?, ?> named) {
            for (Object object : named.values()) {
                if (object instanceof Map<?, ?> keys) {
                    keys.remove(key);
                }
            }
        }
    }

    /** Returns the editor with the text of a request. */
    static PageView editor(PageRequest request, @Nullable Banner problem) {
        return editor(
                request,
                request.parameter("name"),
                request.parameter("base"),
                request.parameter("prune").equals("true"),
                request.parameter("text"),
                problem);
    }

    private static PageView editor(
            PageRequest request, String name, String base, boolean isWhole, String text, @Nullable Banner problem) {
        Configuration active = request.sources().configuration().get();
        boolean hasPolicy = active != null && active.rollout() != null;
        String deletions =
                "Objects that you delete here are removed" + (hasPolicy ? ", except the rollout policy." : ".");
        var view = new PageView(isWhole ? "Edit the configuration" : name.isEmpty() ? "Add objects" : "Edit " + name)
                .subtitle(
                        "Based on revision " + base + ". " + (isWhole ? deletions : "Other objects stay as they are."));
        if (problem != null) {
            view.add(problem);
        }
        InputForm form = InputForm.post("")
                .hidden("action", ConsoleAction.APPLY.word())
                .hidden("name", name)
                .hidden("base", base)
                .hidden("prune", isWhole ? "true" : "")
                .add(
                        Field.required("text", "YAML", "pools:\n  api: { endpoints: [\"10.0.1.10:9000\"] }")
                                .as(InputForm.Kind.EDITOR),
                        text);
        if (hasPolicy) {
            STAGING.forEach(field -> form.add(field, request.parameter(field.name())));
        }
        return view.add(form.submit("Validate and review", "confirm").link("Cancel", Href.to("objects")));
    }
}
