package io.headgate.configuration.read;

import io.headgate.configuration.dnssec.DnssecConfig;
import io.headgate.configuration.file.StableFiles;
import io.headgate.configuration.model.SoaConfig;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.configuration.read.ConfigCache.Compiled;
import io.headgate.configuration.read.ConfigCache.Sources;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.configuration.zone.RecordWarningLocator;
import io.headgate.configuration.zone.TransferReader;
import io.headgate.configuration.zone.ZoneNameReader;
import io.headgate.configuration.zone.ZoneWarnings;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.transfer.TransferCheck;
import io.headgate.dns.transfer.TransferPolicy;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.wire.ResourceRecord;
import io.headgate.dns.zone.InvalidZoneException;
import io.headgate.dns.zone.Zone;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Reads one DNS zone from the configuration and compiles it, unless it is cached. Used for one read of a configuration.
 */
final class ZoneConfigReader {

    static final int DEFAULT_TTL_SECONDS = 3_600;

    private static final IntRange SERIAL = new IntRange(0, Integer.MAX_VALUE);

    private static final String FILE = "file";
    private static final String NAME_SERVERS = "name-servers";

    private final DnsName apex;
    private final ZoneNameReader names;
    private final Named entry;
    private final List<SteeredHost> hosts;
    private final List<ResourceRecord> defaults;
    private final ReferencedFiles files;
    private final ZoneWarnings warnings;

    /**
     * @param hosts that are served in the zone
     * @param defaults the records that the zone gets unless it has its own of their name and type
     */
    ZoneConfigReader(
            DnsName apex,
            Named entry,
            List<SteeredHost> hosts,
            List<ResourceRecord> defaults,
            ReferencedFiles files,
            ZoneWarnings warnings) {
        this.apex = apex;
        this.names = new ZoneNameReader(apex);
        this.entry = entry;
        this.hosts = hosts;
        this.defaults = defaults;
        this.files = files;
        this.warnings = warnings;
    }

    @Nullable
    ZoneConfig read() {
        return entry.value().object(this::zone);
    }

    private @Nullable ZoneConfig zone(YamlSection section) {
        int ttlSeconds = section.read("ttl", (Integer) DEFAULT_TTL_SECONDS, TtlReader::read);
        YamlValue file = section.find(FILE);
        Path path = section.read(FILE, files::file);
        if (file != null) {
            section.conflict(NAME_SERVERS, "cannot be combined with file. Put the NS records in the zone file.");
            section.conflict("soa", "cannot be combined with file. Put the SOA record in the zone file.");
        }
        // What does not stand in a file that only the nodes have can be checked all the same.
        boolean isElsewhere = file != null && path != null && files.isElsewhere(path, file);
        List<DnsName> servers = file == null
                ? section.require(NAME_SERVERS, this::servers)
                : isElsewhere ? List.of(DnsName.ROOT) : List.of();
        SoaConfig soa = section.object("soa", this::soa);
        DnssecConfig dnssec = section.read(DnssecConfig.KEY, value -> DnssecReader.read(value));
        var reader = new DnsRecordsReader(names, ttlSeconds);
        List<ResourceRecord> records = section.read("records", List.of(), reader::read);
        YamlValue secondaries = section.find("transfers");
        TransferPolicy transfers = secondaries == null ? null : transfers(secondaries, section);
        if (servers == null || soa == null || (servers.isEmpty() && path == null)) {
            return null;
        }
        var sources = new Sources(
                apex,
                ttlSeconds,
                soa,
                servers,
                records,
                isElsewhere ? null : path,
                hosts.stream().map(SteeredHost::name).toList(),
                defaults);
        Compiled compiled = files.accepted()
                .get(
                        sources,
                        files.opening(),
                        files.carried(),
                        isNewVersion -> file == null || sources.file() == null
                                ? compile(sources, reader)
                                : new ZoneFileLoader(file, files, problems -> refuse(reader, problems))
                                        .compile(sources.file(), sources, hosts, isNewVersion));
        if (compiled == null) {
            return null;
        }
        Zone zone = compiled.zone().with(hosts);
        if (secondaries != null) {
            TransferCheck.problems(zone)
                    .forEach(
                            problem -> secondaries.error(Kind.VALUE, problem + ". Secondaries would reject the zone."));
        }
        if (file != null) {
            ZoneFileLoader.warn(file, compiled.warnings());
        }
        YamlValue place = file == null ? section.find(NAME_SERVERS) : file;
        if (place != null && !isElsewhere) {
            var written = new RecordWarningLocator(names, place, reader::places);
            warnings.add(zone, file == null ? written::warn : written::warnOfFile);
        }
        return new ZoneConfig(entry.keyAt(), compiled.soa(), ttlSeconds, zone, path, transfers, dnssec);
    }

    private @Nullable TransferPolicy transfers(YamlValue value, YamlSection zone) {
        YamlValue soa = zone.find("soa");
        boolean isShared = files.isFromOthers() || files.missing() == ReferencedFiles.Missing.ELSEWHERE;
        return new TransferReader(new ReferencedCertificateFiles(files), isShared)
                .read(value, hosts, soa == null ? null : soa.peek("serial"), zone.has(FILE));
    }

    private @Nullable List<DnsName> servers(YamlValue value) {
        List<DnsName> servers = value.list(names::read);
        return value.isEmptyList() ? value.wrong("at least one name server") : servers;
    }

    private SoaConfig soa(YamlSection section) {
        return new SoaConfig(
                section.read("primary", names::read),
                section.read("mailbox", ZoneNameReader::mailbox),
                section.read("serial", value -> value.integer(SERIAL)),
                seconds(section, "refresh", SoaConfig.DEFAULT_REFRESH_SECONDS),
                seconds(section, "retry", SoaConfig.DEFAULT_RETRY_SECONDS),
                seconds(section, "expire", SoaConfig.DEFAULT_EXPIRE_SECONDS),
                seconds(section, "negative-ttl", SoaConfig.DEFAULT_NEGATIVE_TTL_SECONDS));
    }

    private static int seconds(YamlSection section, String key, int otherwise) {
        return section.read(key, (Integer) otherwise, TtlReader::read);
    }

    private @Nullable Compiled compile(Sources sources, DnsRecordsReader written) {
        RecordData.Soa soa = sources.soa().record(apex, sources.nameServers(), () -> digest(sources));
        List<ResourceRecord> records = new ArrayList<>(sources.records());
        records.add(new ResourceRecord(apex, sources.ttlSeconds(), soa));
        sources.nameServers()
                .forEach(server ->
                        records.add(new ResourceRecord(apex, sources.ttlSeconds(), new RecordData.Ns(server))));
        try {
            return new Compiled(
                    soa, Zone.of(apex, records, hosts, defaults), sources.nameServers(), new StableFiles(), List.of());
        } catch (InvalidZoneException e) {
            refuse(written, e.problems());
            return null;
        }
    }

    /** @param written knows where each name's records begin: what is wrong with them is said there */
    private void refuse(DnsRecordsReader written, List<InvalidZoneException.Problem> problems) {
        Set<DnsName> wrong =
                problems.stream().map(InvalidZoneException.Problem::name).collect(Collectors.toSet());
        Map<DnsName, Named> places = written.places(wrong);
        for (InvalidZoneException.Problem problem : problems) {
            places.getOrDefault(problem.name(), entry).refuseName(Kind.CONFLICT, problem.message());
        }
    }

    /**
     * A serial number that is the same on all nodes that serve the same records, and another one after a change. It
     * does not rise; a zone with transfers is served with one that does.
     */
    private static long digest(Sources sources) {
        var digest = new CRC32();
        List<ResourceRecord> records = new ArrayList<>(sources.records());
        records.addAll(sources.defaults());
        for (ResourceRecord record : records) {
            String text = record.owner() + " " + record.ttlSeconds() + " " + record.data();
            digest.update(text.getBytes(StandardCharsets.UTF_8));
        }
        digest.update(sources.nameServers().toString().getBytes(StandardCharsets.UTF_8));
        return digest.getValue();
    }
}
