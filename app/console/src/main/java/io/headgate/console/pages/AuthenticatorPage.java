package io.headgate.console.pages;

import io.headgate.configuration.filter.auth.AuthRule;
import io.headgate.configuration.model.AuthenticatorConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.console.data.AuthenticatorText;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.Href;
import io.headgate.console.data.RouteSummary;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Button;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.PageView;
import java.util.List;
import java.util.Optional;

/** One authenticator: what it accepts, its state on each node, and the routes that use it. Stateless. */
final class AuthenticatorPage {
    private AuthenticatorPage() {}

    static PageView render(PageRequest request) throws InterruptedException {
        String name = request.parameter("name");
        FleetSnapshot fleet = request.fleet();
        AuthenticatorConfig config = find(fleet, name).orElseThrow(() -> PageRequest.notFound("authenticator", name));
        List<RouteSummary> routes = fleet.hosts().stream()
                .flatMap(host -> host.routes().stream())
                .filter(route -> route.config().filter(AuthRule.class).stream()
                        .flatMap(rule -> rule.condition().authenticators())
                        .anyMatch(name::equals))
                .toList();
        return new PageView("Authenticator " + name)
                .buttons(List.of(Button.of("Events", Href.to("events").with("q", name))))
                .buttons(ConfigurationPages.definition(request, "authenticators/" + name))
                .add(Cards.facts()
                        .add("Method", Cell.of(config.method()))
                        .add("Accepts", Cell.of(AuthenticatorText.credentials(config)))
                        .add("Verification", Cell.of(AuthenticatorText.source(config))))
                .add(new DataTable<>("On each node", fleet.rows().where("authenticators", "name", name))
                        .paged(request.self(), "nodes")
                        .column("Node", request::nodeOf)
                        .column("State", row -> state(List.of(row))))
                .add(new TrafficTables(request, fleet).routes("Routes that use it", routes));
    }

    static Optional<AuthenticatorConfig> find(FleetSnapshot fleet, String name) {
        return Optional.ofNullable(fleet.configuration()).stream()
                .flatMap(configuration -> configuration.all(ObjectKind.AUTHENTICATORS).stream())
                .filter(authenticator -> authenticator.name().equals(name))
                .findFirst();
    }

    /** Returns the worst state among rows of the table {@code authenticators}. */
    static Cell state(List<DataRow> nodes) {
        String problem = HttpUrls.withoutSecrets(new RowGroup(nodes).anyText("problem"));
        if (problem.isEmpty()) {
            return nodes.isEmpty() ? Cell.UNKNOWN : Cell.badge(StatusLevel.GOOD, "working");
        }
        return Cell.badge(StatusLevel.BAD, "has a problem").withNote(Formats.sentence(problem));
    }
}
