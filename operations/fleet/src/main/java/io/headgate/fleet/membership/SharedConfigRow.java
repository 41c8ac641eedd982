package io.headgate.fleet.membership;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.items;
import static io.headgate.telemetry.StatusColumn.optionalItems;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.part;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.telemetry.Relation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status that operators see of a node's shared configuration and of its connection to the store.
 *
 * @param site null: none was given
 * @param store addresses of its members
 * @param files the folders in which files are that the configuration names; null: it may name any
 * @param isUp whether the store answers; if it does not, the node goes on with what it has
 * @param problem why it does not; null if it does
 * @param newest the newest revision that the node has heard of; 0 for none
 * @param present nodes that share their health checks, this one included; none if this one checks by itself
 * @param secrets numbers of the nodes' secrets that this one uses and accepts; null before it has any
 */
public record SharedConfigRow(
        String node,
        @Nullable String site,
        String store,
        @Nullable String files,
        boolean isUp,
        @Nullable String problem,
        long newest,
        List<String> present,
        FleetSecrets.@Nullable Known secrets) {

    /** The secrets that a node says it knows. */
    static final Relation<FleetSecrets.Known> SECRETS = Relation.<FleetSecrets.Known>of("secrets")
            .with(
                    count(
                            "uses",
                            "The number of the secret that it uses.",
                            FleetSecrets.Known::uses,
                            gauge("headgate_config_secret")
                                    .saying("The number of the nodes' secret that the node uses; of nodes"
                                            + " that share their configuration.")),
                    items(
                            "accepts",
                            "The numbers of all that it accepts, this one included.",
                            Long.class,
                            FleetSecrets.Known::accepts),
                    optionalItems(
                            "hears",
                            "The nodes that it hears, while one of the secrets is to be used next.",
                            String.class,
                            FleetSecrets.Known::hears));

    public static final Relation<SharedConfigRow> RELATION = Relation.<SharedConfigRow>of("shared")
            .with(
                    text("node", "The name of the node.", SharedConfigRow::node),
                    optionalText("site", "Null: none was given.", SharedConfigRow::site),
                    text("store", "The addresses of the store's members.", SharedConfigRow::store),
                    optionalText(
                            "files",
                            "The folders of the files that the configuration may name; null: any.",
                            SharedConfigRow::files),
                    flag(
                            "isUp",
                            "Whether the store answers.",
                            SharedConfigRow::isUp,
                            gauge("headgate_config_store_up")
                                    .saying("1 while the store of the configuration answers, 0 while not.")),
                    optionalText("problem", "Why it does not answer.", SharedConfigRow::problem),
                    count(
                            "newest",
                            "The newest revision that the node has heard of; 0 for none.",
                            SharedConfigRow::newest,
                            gauge("headgate_config_newest_revision")
                                    .saying("The newest revision that the node has heard of; of nodes that"
                                            + " share their configuration, as the next one.")),
                    items(
                            "present",
                            "Nodes that share their health checks, this one included; none if it checks by itself.",
                            String.class,
                            SharedConfigRow::present),
                    part("secrets", "The nodes' secrets; null before it has any.", SECRETS, SharedConfigRow::secrets));
}
