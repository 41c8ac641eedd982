package io.headgate.console.pages;

import io.headgate.admin.AdminServer.Refused;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetRows;
import io.headgate.console.data.Href;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Button;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.InputForm.Field;
import io.headgate.console.view.PageView;
import io.headgate.systables.TrafficKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One quota, and the usage of one of its keys. Stateless. */
final class QuotaPages {
    private QuotaPages() {}

    static PageView quota(PageRequest request, FleetRows rows, String name) throws InterruptedException {
        List<DataRow> nodes = rows.where("quotas", "name", name);
        if (nodes.isEmpty()) {
            throw PageRequest.notFound("rate limit or quota", name);
        }
        var quota = new RowGroup(nodes);
        return new PageView("Quota " + name)
                .buttons(ConfigurationPages.definition(request, "limits/" + name))
                .add(Cards.facts()
                        .add("Quota", Cell.of(quota.text("quota")))
                        .add("Key", Cell.of(quota.text("key")))
                        .add("Period ends", request.time(quota.first().time("period_end")))
                        .add("Keys in this period", Cell.of((long) quota.max("keys")))
                        .add("Admitted since start", Cell.of(quota.sum("admitted")))
                        .add("Rejected since start", LimitPages.rejected(quota)))
                .add(RateCells.decisionCards(request.fleet().traffic().limit(name)))
                .add(lookup(name))
                .add(LimitPages.rejectedKeys(request, rows.where("top_quota_keys", "limit_name", name), _ -> false))
                .add(TrafficCharts.of(request, TrafficKey.limit(name)));
    }

    /** The form is posted and never filled in again, because a key may be a credential. */
    private static InputForm lookup(String quota) {
        return InputForm.post("Look up a customer's usage")
                .hidden("name", quota)
                .add(
                        Field.optional("key", "The whole key, with one line for each of its parts", "")
                                .as(InputForm.Kind.LINES),
                        "")
                .submit("Look up", "usage");
    }

    static PageView usage(PageRequest request) {
        String name = request.parameter("name");
        var view = new PageView("Usage of quota " + name).buttons(List.of(Button.of("Back", Href.to("limit", name))));
        try {
            // Only a quota has a previous period, so this rejects a rate limit.
            DataRow previous = Objects.requireNonNull(ask(request, "previous").part("quota"));
            DataRow usage = ask(request, "current");
            DataRow current = Objects.requireNonNull(usage.part("quota"));
            view.add(Cards.facts()
                            .add("Key", Cell.code(usage.text("key")))
                            .add(
                                    "Used in this period",
                                    Cell.of(current.count("used")).withNote(period(current)))
                            .add(
                                    "Used in the previous period",
                                    Cell.of(previous.count("used")).withNote(period(previous))))
                    .add(allowances(current));
        } catch (Refused refused) {
            view.add(ActionPages.failure(refused)).withStatus(refused.status());
        }
        return view.add(lookup(name));
    }

    private static DataRow ask(PageRequest request, String period) {
        return request.call(
                "POST",
                "/v1/limits/usage",
                Map.of("limit", request.parameter("name"), "period", period),
                LimitPages.keyBody(request));
    }

    private static String period(DataRow count) {
        return Formats.time(Objects.requireNonNull(count.time("periodStart"))) + " to "
                + Formats.time(Objects.requireNonNull(count.time("periodEnd")));
    }

    private static DataTable<String> allowances(DataRow count) {
        DataRow allowed = Objects.requireNonNull(count.part("allowed"));
        List<String> plans = ((Map<?, ?>) Objects.requireNonNull(count.value("allowed")))
                .keySet().stream().map(String::valueOf).sorted().toList();
        return new DataTable<>("Allowance", plans)
                .hint(plans.size() > 1 ? "A key's plan is known only during a request, so each plan is listed." : "")
                .column("Plan", plan -> Cell.of(plan.isEmpty() ? "Default, or the key's override" : plan))
                .column("Used", plan -> used(count.count("used"), allowed.count(plan)))
                .number(
                        "Remaining",
                        plan -> allowed.count(plan) < 0
                                ? Cell.of("unlimited")
                                : Cell.of(Math.max(0, allowed.count(plan) - count.count("used"))));
    }

    private static Cell used(long used, long allowed) {
        return allowed < 0
                ? Cell.of(used)
                : Cell.of(Formats.count(used) + " of " + Formats.count(allowed))
                        .withBar(
                                0,
                                allowed == 0 ? 1 : (double) used / allowed,
                                used >= allowed ? StatusLevel.BAD : StatusLevel.GOOD);
    }
}
