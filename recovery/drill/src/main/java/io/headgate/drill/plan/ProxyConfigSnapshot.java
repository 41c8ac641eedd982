package io.headgate.drill.plan;

import io.headgate.base.ErrorText;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.datastore.DataStoreConfig;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.dns.wire.IpAddress;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.rollout.split.CanaryRepository;
import io.headgate.store.Store;
import io.headgate.writer.WriterRecord;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The proxy configuration that a drill plan applies to, loaded from a file or from the store. One from the store
 * includes its {@link PromotedCanaries}.
 *
 * @param configuration the model
 * @param text as a file has it
 * @param folder where names of other files are taken from
 * @param revision of the shared configuration; 0 for a file
 */
public record ProxyConfigSnapshot(Configuration configuration, String text, Path folder, long revision) {
    /**
     * Reads it as it is now.
     *
     * @param folder of the plan
     * @throws ConfigRejectedException saying what is wrong with it
     */
    public static ProxyConfigSnapshot read(DrillPlan plan, Store store, Path folder) {
        return read(plan.configuration(), store, folder);
    }

    /**
     * Reads the configuration from a file or from the store.
     *
     * @param file null: what nodes share
     */
    public static ProxyConfigSnapshot read(@Nullable Path file, Store store, Path folder) {
        return file == null ? shared(store, folder) : ofFile(file);
    }

    private static ProxyConfigSnapshot ofFile(Path file) {
        try {
            Path folder = file.toAbsolutePath().normalize().getParent();
            return new ProxyConfigSnapshot(
                    valid(ConfigReader.read(file)),
                    TextFile.read(file),
                    folder == null ? Path.of("").toAbsolutePath() : folder,
                    0);
        } catch (IOException e) {
            throw new ConfigRejectedException(List.of("Cannot read the proxy's configuration: " + ErrorText.of(e)));
        }
    }

    private static ProxyConfigSnapshot shared(Store store, Path folder) {
        var editor = new ConfigEditor(new ConfigRepository(store), ConfigFiles.elsewhere(folder));
        ConfigRevision newest = editor.newest();
        if (newest.number() == 0) {
            throw new ConfigRejectedException(
                    List.of("The store has no configuration. Apply a shared configuration, or set configuration: FILE"
                            + " in the plan."));
        }
        YamlNode document = editor.document(newest, Set.of());
        Configuration configuration = valid(ConfigReader.read(document, ConfigFiles.elsewhere(folder)));
        Set<String> promoted = new CanaryRepository(store).promoted(configuration.canaries());
        if (!promoted.isEmpty()) {
            document = new PromotedCanaries(promoted).applyTo(document);
            configuration = valid(ConfigReader.read(document, ConfigFiles.elsewhere(folder)));
        }
        return new ProxyConfigSnapshot(configuration, ConfigObjects.text(document) + "\n", folder, newest.number());
    }

    private static Configuration valid(ConfigResult result) {
        return switch (result) {
            case ConfigResult.Valid(var configuration, var _) -> configuration;
            case ConfigResult.Invalid(var problems) ->
                throw new ConfigRejectedException(
                        problems.stream().map(ConfigProblem::toString).toList());
        };
    }

    /** Where clients of a site come to; none if DNS sends nobody there. */
    public List<InetAddress> addresses(String site) {
        return configuration.sites().stream()
                .filter(each -> each.name().equals(site))
                .map(SiteConfig::addresses)
                .flatMap(List::stream)
                .map(IpAddress::toString)
                .map(InetAddress::ofLiteral)
                .toList();
    }

    public Optional<SiteConfig> site(String name) {
        return configuration.sites().stream()
                .filter(site -> site.name().equals(name))
                .findFirst();
    }

    /** Returns the hosts of a plan's services; all hosts if it lists none. */
    public List<HostConfig> hosts(DrillPlan plan) {
        Set<String> names = plan.services().stream()
                .flatMap(service -> service.hosts().stream())
                .collect(Collectors.toSet());
        return configuration.hosts().stream()
                .filter(host -> names.isEmpty()
                        || host.names().stream().map(Object::toString).anyMatch(names::contains))
                .toList();
    }

    /** Returns the names of the pools that the {@link #hosts} of a plan use. */
    public Set<String> pools(DrillPlan plan) {
        return hosts(plan).stream()
                .flatMap(host -> host.reachablePools().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the site to which a data store's tied traffic goes; empty between a fence and a promotion. */
    public Optional<String> writer(String dataStore, Map<String, WriterRecord> records) {
        WriterRecord record = records.get(dataStore);
        return record != null
                ? Optional.ofNullable(record.site())
                : configuration.all(ObjectKind.DATA_STORES).stream()
                        .filter(each -> each.name().equals(dataStore))
                        .map(DataStoreConfig::initialWriter)
                        .findFirst();
    }

    /** Returns the {@code data-stores} section with one site as every initial writer. */
    public Map<String, Map<String, String>> dataStoresAt(String site) {
        Map<String, Map<String, String>> section = new TreeMap<>();
        configuration
                .all(ObjectKind.DATA_STORES)
                .forEach(each -> section.put(each.name(), Map.of("initial-writer", site)));
        return section;
    }
}
