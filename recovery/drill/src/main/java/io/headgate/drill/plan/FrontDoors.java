package io.headgate.drill.plan;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.error.ConfigRefused;
import io.headgate.configuration.model.FrontDoor;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.Problem;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.dns.wire.IpAddress;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.config.SharedConfiguration;
import io.headgate.store.Store;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The front door's configuration that a plan is about: a file, or what nodes share.
 *
 * @param frontDoor the model
 * @param text as a file has it
 * @param folder where names of other files are taken from
 * @param revision of the shared configuration; 0 for a file
 */
public record FrontDoors(FrontDoor frontDoor, String text, Path folder, long revision) {
    /**
     * Reads it as it is now.
     *
     * @param folder of the plan
     * @throws ConfigRefused saying what is wrong with it
     */
    public static FrontDoors read(DrillPlan plan, Store store, Path folder) {
        return read(plan.configuration(), store, folder);
    }

    /** @param file null: what nodes share */
    public static FrontDoors read(@Nullable Path file, Store store, Path folder) {
        return file == null ? shared(store, folder) : ofFile(file);
    }

    private static FrontDoors ofFile(Path file) {
        try {
            Path folder = file.toAbsolutePath().normalize().getParent();
            return new FrontDoors(
                    valid(ConfigReader.read(file)),
                    TextFile.read(file),
                    folder == null ? Path.of("").toAbsolutePath() : folder,
                    0);
        } catch (IOException e) {
            throw new ConfigRefused(List.of(e + " (expected: the front door's configuration)"));
        }
    }

    private static FrontDoors shared(Store store, Path folder) {
        var editor = new ConfigEditor(new SharedConfiguration(store), ConfigFiles.elsewhere(folder));
        ConfigRevision newest = editor.newest();
        if (newest.number() == 0) {
            throw new ConfigRefused(List.of("the store has no configuration (expected: one that nodes share, or"
                    + " configuration: FILE in the plan)"));
        }
        YamlNode document = editor.document(newest, Set.of());
        return new FrontDoors(
                valid(ConfigReader.read(document, ConfigFiles.elsewhere(folder))),
                ConfigObjects.text(document) + "\n",
                folder,
                newest.number());
    }

    private static FrontDoor valid(ConfigResult result) {
        return switch (result) {
            case ConfigResult.Valid(var frontDoor, var _) -> frontDoor;
            case ConfigResult.Invalid(var problems) ->
                throw new ConfigRefused(problems.stream().map(Problem::toString).toList());
        };
    }

    /** Where clients of a site come to; none if DNS sends nobody there. */
    public List<InetAddress> addresses(String site) {
        return frontDoor.sites().stream()
                .filter(each -> each.name().equals(site))
                .map(SiteConfig::addresses)
                .flatMap(List::stream)
                .map(IpAddress::toString)
                .map(InetAddress::ofLiteral)
                .toList();
    }
}
