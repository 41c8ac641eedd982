package io.headgate.drill.draft;

import io.headgate.configuration.datastore.DataStoreConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.ties.WriterTies;
import java.util.List;

/** Connects the stores of a draft plan with the configuration's {@code data-stores}. Immutable. */
record TieDraft(Configuration configuration) {
    private List<String> declared() {
        return configuration.all(ObjectKind.DATA_STORES).stream()
                .map(DataStoreConfig::name)
                .toList();
    }

    /** Returns the configuration's name for a database if only one can be meant, and otherwise its own. */
    String storeName(String database, int databases) {
        List<String> declared = declared();
        return databases == 1 && declared.size() == 1 ? declared.getFirst() : database;
    }

    /** Writes comments with what the plan or the configuration lacks for traffic to follow the writer. */
    void write(DraftYaml yaml, List<String> stores, String from) {
        List<String> declared = declared();
        for (String name : declared) {
            if (!stores.contains(name)) {
                yaml.blank();
                yaml.todo(
                        0,
                        "Traffic that follows " + name
                                + " moves only if this plan fences and promotes a store of that name.");
            }
        }
        var ties = new WriterTies(configuration);
        List<HostConfig> untied = configuration.hosts().stream()
                .filter(host -> ties.dataStores(host).isEmpty()
                        && !ties.untiedPools(host).isEmpty())
                .toList();
        if (stores.isEmpty() || untied.isEmpty()) {
            return;
        }
        yaml.blank();
        yaml.todo(0, "Add these keys to the proxy's configuration, so that writes never reach a former primary:");
        String follows = "follows: " + DraftYaml.scalar(stores.getFirst());
        section(
                yaml,
                "data-stores",
                stores.stream().filter(name -> !declared.contains(name)).toList(),
                "initial-writer: " + DraftYaml.scalar(from));
        section(
                yaml,
                "hosts",
                untied.stream()
                        .filter(host -> !host.routes().isEmpty())
                        .map(host -> host.pattern().toString())
                        .toList(),
                follows);
        section(
                yaml,
                "pools",
                untied.stream()
                        .flatMap(host -> host.pools().stream())
                        .distinct()
                        .toList(),
                follows);
    }

    private static void section(DraftYaml yaml, String key, List<String> names, String setting) {
        if (!names.isEmpty()) {
            yaml.line(0, "#   " + key + ":");
            names.forEach(name -> yaml.line(0, "#     " + DraftYaml.scalar(name) + ": { " + setting + " }"));
        }
    }
}
