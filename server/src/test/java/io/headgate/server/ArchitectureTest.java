package io.headgate.server;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.headgate.identity.AddressText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The rules that ARCHITECTURE.md states about what may know what. */
class ArchitectureTest {
    private static final String PROPERTY = "io.headgate.property";
    private static final String HISTORY = "io.headgate.history";
    private static final String COORDINATION = "io.headgate.coordination";
    private static final String TESTKIT = "io.headgate.testkit";
    private static final String DISK = "io.headgate.disk";
    private static final String SIMULATION = "io.headgate.simulation";
    private static final String IDENTITY = "io.headgate.identity";
    private static final String CONSENSUS = "io.headgate.consensus";
    private static final String LOG = "io.headgate.log";
    private static final String STORE = "io.headgate.store";
    private static final String REPLICA = "io.headgate.replica";
    private static final String GATEWAY = "io.headgate.gateway";
    private static final String BBOLT = "io.headgate.bbolt";
    private static final String ETCD = "io.headgate.etcd";
    private static final String HTTP = "io.headgate.http";
    private static final String GREETING = "io.headgate.greeting";
    private static final String HANDOVER = "io.headgate.handover";
    private static final String GOSSIP = "io.headgate.gossip";
    private static final String LIMIT = "io.headgate.limit";
    private static final String BALANCE = "io.headgate.balance";
    private static final String KERNEL = "io.headgate.kernel";
    private static final String DNS = "io.headgate.dns";

    /** What serves DNS; everything else there is pure. */
    private static final Set<String> DNS_SOCKETS = Set.of(
            "DnsServer",
            "DnsService",
            "DnsSockets",
            "DnsTransport",
            "UdpSocket",
            "DatagramBatch",
            "UdpWorker",
            "TcpWorker",
            "TcpConnection");

    private static final String PROXY = "io.headgate.proxy";
    private static final String VIEW = "io.headgate.view";
    private static final String CONFIGURATION = "io.headgate.configuration";
    private static final String ADMISSION = "io.headgate.admission";
    private static final String FLEET = "io.headgate.fleet";
    private static final String ENVOY = "io.headgate.envoy";
    private static final String SCALE = "io.headgate.scale";
    private static final String USAGE = "io.headgate.usage";
    private static final String KUBERNETES = "io.headgate.kubernetes";
    private static final String CAPACITY = "io.headgate.capacity";
    private static final String SQL = "io.headgate.sql";
    private static final String POSTGRES = "io.headgate.postgres";
    private static final String TABLES = "io.headgate.tables";
    private static final String DATASTORE = "io.headgate.datastore";
    private static final String BUBBLE = "io.headgate.bubble";
    private static final String CANARY = "io.headgate.canary";
    private static final String DRILL = "io.headgate.drill";
    private static final String SERVER = "io.headgate.server";

    /** From jars or folders: how Maven was called decides. */
    private static final JavaClasses PRODUCT = new ClassFileImporter()
            .withImportOption(location -> !location.contains("-tests.jar") && !location.contains("/test-classes/"))
            .importPackages("io.headgate");

    /** A rule about nothing holds. The least is a little below what was there when this was written. */
    @Test
    void enoughClassesOfEachPackageAreLookedAt() {
        Map.ofEntries(
                        entry(PROPERTY, 150),
                        entry(HISTORY, 90),
                        entry(COORDINATION, 20),
                        entry(TESTKIT, 1),
                        entry(DISK, 4),
                        entry(SIMULATION, 80),
                        entry(IDENTITY, 6),
                        entry(CONSENSUS, 70),
                        entry(LOG, 60),
                        entry(STORE, 140),
                        entry(REPLICA, 70),
                        entry(GATEWAY, 10),
                        entry(BBOLT, 8),
                        entry(ETCD, 300),
                        entry(HTTP, 45),
                        entry(GREETING, 10),
                        entry(HANDOVER, 30),
                        entry(GOSSIP, 7),
                        entry(LIMIT, 6),
                        entry(BALANCE, 48),
                        entry(KERNEL, 20),
                        entry(DNS, 50),
                        entry(PROXY, 90),
                        entry(VIEW, 40),
                        entry(CONFIGURATION, 100),
                        entry(ADMISSION, 8),
                        entry(FLEET, 70),
                        entry(ENVOY, 40),
                        entry(SCALE, 60),
                        entry(USAGE, 25),
                        entry(KUBERNETES, 25),
                        entry(CAPACITY, 50),
                        entry(SQL, 90),
                        entry(POSTGRES, 40),
                        entry(TABLES, 30),
                        entry(DATASTORE, 55),
                        entry(BUBBLE, 45),
                        entry(CANARY, 35),
                        entry(DRILL, 60),
                        entry(SERVER, 160))
                .forEach((name, least) -> assertThat(PRODUCT.stream()
                                .filter(type -> type.getPackageName().equals(name)))
                        .as(name)
                        .hasSizeGreaterThanOrEqualTo(least));
    }

    @Test
    void everyModuleIsOneFlatPackage() {
        classes()
                .should()
                .resideInAnyPackage(
                        PROPERTY,
                        HISTORY,
                        COORDINATION,
                        TESTKIT,
                        DISK,
                        SIMULATION,
                        IDENTITY,
                        CONSENSUS,
                        LOG,
                        STORE,
                        REPLICA,
                        GATEWAY,
                        BBOLT,
                        ETCD,
                        HTTP,
                        GREETING,
                        HANDOVER,
                        GOSSIP,
                        LIMIT,
                        BALANCE,
                        KERNEL,
                        DNS,
                        PROXY,
                        VIEW,
                        CONFIGURATION,
                        ADMISSION,
                        FLEET,
                        ENVOY,
                        SCALE,
                        USAGE,
                        KUBERNETES,
                        CAPACITY,
                        SQL,
                        POSTGRES,
                        TABLES,
                        DATASTORE,
                        BUBBLE,
                        CANARY,
                        DRILL,
                        SERVER)
                .because("a second package is a second module, and a new module needs its rules here")
                .check(PRODUCT);
    }

    @Test
    void noTwoPackagesKnowEachOther() {
        slices().matching("io.headgate.(*)..").should().beFreeOfCycles().check(PRODUCT);
    }

    @Test
    void theProofKitKnowsNothingOfHeadgate() {
        onlyDepends(PROPERTY, "javax.tools..", "org.junit..", "org.opentest4j..");
        onlyDepends(HISTORY);
        onlyDepends(COORDINATION);
        onlyDepends(TESTKIT, "org.junit..");
        onlyDepends(DISK);
        onlyDepends(SIMULATION, PROPERTY, HISTORY, DISK);
    }

    @Test
    void keysAndCertificatesKnowNothingOfHeadgate() {
        onlyDepends(IDENTITY, "javax.naming..", "javax.net.ssl..", "javax.security.auth.x500..", "org.slf4j..");
    }

    @Test
    void consensusLogAndStoreKnowNeitherOneAnotherNorAnySocketOrFile() {
        onlyDepends(CONSENSUS);
        onlyDepends(LOG, DISK);
        onlyDepends(STORE, "com.sun.management.."); // a part of the JDK, which tells how the heap is divided
        noClasses()
                .that()
                .resideInAnyPackage(CONSENSUS, LOG, STORE)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.net..", "java.nio.file..", "java.nio.channels..")
                .check(PRODUCT);
    }

    @Test
    void theReplicaKnowsNoGrpcAndTheEtcdApiNoReplica() {
        onlyDepends(REPLICA, IDENTITY, CONSENSUS, LOG, STORE, DISK, "io.netty..", "javax.net.ssl..", "org.slf4j..");
        noClasses()
                .that()
                .resideInAPackage(ETCD)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(CONSENSUS, LOG, REPLICA)
                .check(PRODUCT);
    }

    @Test
    void theGatewayKnowsNoService() {
        onlyDepends(GATEWAY, "com.google.protobuf..", "io.grpc..", "io.netty..", "org.slf4j..", "tools.jackson.core..");
    }

    @Test
    void filesOfBboltAreReadWithoutKnowingWhatIsInThem() {
        onlyDepends(BBOLT);
    }

    private static void onlyDepends(String on, String... others) {
        List<String> allowed = new ArrayList<>(List.of(on, "java..", "org.jspecify.."));
        allowed.addAll(List.of(others));
        classes()
                .that()
                .resideInAPackage(on)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(allowed.toArray(String[]::new)))
                .check(PRODUCT);
    }

    @Test
    void noProductionCodeStandsOnTheProofKit() {
        noClasses()
                .that()
                .resideOutsideOfPackages(PROPERTY, HISTORY, TESTKIT, SIMULATION)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(PROPERTY, HISTORY, TESTKIT, SIMULATION)
                .check(PRODUCT);
    }

    @Test
    void httpBalanceLimitAndGossipDependOnTheJdkOnly() {
        for (String pure : new String[] {HTTP, BALANCE, LIMIT, GOSSIP}) {
            classes()
                    .that()
                    .resideInAPackage(pure)
                    .should()
                    .onlyDependOnClassesThat(resideInAnyPackage(pure, "java..", "javax.crypto..", "org.jspecify.."))
                    .check(PRODUCT);
        }
    }

    /** Of java.net it has the addresses, which are values. */
    @Test
    void greetingsAreReadWithoutASocket() {
        onlyDepends(GREETING, IDENTITY);
        noClasses()
                .that()
                .resideInAPackage(GREETING)
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.net\\..*(Socket|Channel|URL|URI|NetworkInterface)")
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("java.io..", "java.nio.file..", "java.nio.channels..")
                .check(PRODUCT);
    }

    @Test
    void socketsArePassedOnWithoutKnowingWhatForAndOnlyDnssSocketsKnowOfIt() {
        onlyDepends(HANDOVER);
        noClasses()
                .that()
                .resideInAPackage(DNS)
                .and(areNoneOf(DNS_SOCKETS))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(HANDOVER)
                .check(PRODUCT);
    }

    @Test
    void httpBalanceLimitGossipAndWhatAnswersDnsDoNoInputOrOutputAndStartNoThread() {
        noClasses()
                .that()
                .resideInAnyPackage(HTTP, BALANCE, LIMIT, GOSSIP, DNS)
                .and(areNoneOf(DNS_SOCKETS))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.net..", "java.nio.file..", "java.nio.channels..", "java.util.logging..")
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Thread.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(java.util.concurrent.Executor.class)
                .check(PRODUCT);
    }

    @Test
    void dnsKnowsOfTheWorldOnlyNettyAndSlf4jAndThatAtItsSocketsOnly() {
        classes()
                .that()
                .resideInAPackage(DNS)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        DNS, HANDOVER, "java..", "javax.crypto..", "io.netty..", "org.slf4j..", "org.jspecify.."))
                .check(PRODUCT);
        noClasses()
                .that()
                .resideInAPackage(DNS)
                .and(areNoneOf(DNS_SOCKETS))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.netty..", "org.slf4j..")
                .check(PRODUCT);
    }

    /** A class that is nested in one of these belongs to it. */
    private static DescribedPredicate<JavaClass> areNoneOf(Set<String> names) {
        return DescribedPredicate.describe(
                "are none of " + names,
                found -> !names.contains(
                        found.getName().replaceFirst("[$].*", "").replaceFirst(".*[.]", "")));
    }

    @Test
    void theProxyKnowsWhatIsPureInTrafficAndOfTheWorldOnlyNettyAndSlf4j() {
        classes()
                .that()
                .resideInAPackage(PROXY)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        PROXY,
                        HTTP,
                        GREETING,
                        HANDOVER,
                        GOSSIP,
                        BALANCE,
                        IDENTITY,
                        "java..",
                        "javax.net..",
                        "io.netty..",
                        "org.slf4j..",
                        "org.jspecify.."))
                .check(PRODUCT);
    }

    @Test
    void theKernelsRulesKnowOnlyBalanceAndIdentity() {
        onlyDepends(KERNEL, BALANCE, IDENTITY);
    }

    @Test
    void limitsStandBetweenThoseWhoDecideAndThoseWhoAsk() {
        onlyDepends(ADMISSION, CONFIGURATION, FLEET, IDENTITY, LIMIT, PROXY, HTTP, VIEW);
    }

    @Test
    void envoysAreAnsweredByTheLimitsThatRequestsHave() {
        onlyDepends(
                ENVOY,
                ADMISSION,
                CONFIGURATION,
                HANDOVER,
                IDENTITY,
                PROXY,
                VIEW,
                "com.google.protobuf..",
                "io.grpc..",
                "io.netty..",
                "org.slf4j..");
    }

    @Test
    void whatOperatorsSeeIsWrittenDownWithoutKnowingTheObjects() {
        onlyDepends(VIEW);
    }

    /** So whoever has metrics, and whoever can change a size, may ask. */
    @Test
    void sizesAreRecommendedWithoutKnowingWhoMeasuresAndWhoScales() {
        onlyDepends(SCALE);
    }

    @Test
    void capacityStandsBetweenDemandAndWhoeverStartsReplicas() {
        onlyDepends(
                CAPACITY,
                CONFIGURATION,
                FLEET,
                SCALE,
                USAGE,
                KUBERNETES,
                STORE,
                PROXY,
                BALANCE,
                HTTP,
                IDENTITY,
                VIEW,
                "org.slf4j..");
    }

    /** So it serves any program that has a store, or something to show. */
    @Test
    void sqlKnowsTheStoreAndNoHeadgateAndItsProtocolKnowsSqlOnly() {
        onlyDepends(SQL, STORE, "com.sun.management..", "org.h2..", "org.slf4j..");
        onlyDepends(POSTGRES, SQL, IDENTITY, "javax.net..", "javax.security..", "org.slf4j..");
    }

    /** So each of them can be tried, and used, without a plan. */
    @Test
    void whatDrillsAreMadeOfKnowsNoDrill() {
        noClasses()
                .that()
                .resideInAnyPackage(DATASTORE, BUBBLE, CANARY)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(DRILL, CONFIGURATION, FLEET, SERVER)
                .check(PRODUCT);
    }

    /** So a bubble is opened for anything. Its sink reads greetings and requests as the proxy does. */
    @Test
    void aBubbleKnowsNothingOfWhatIsRehearsedInIt() {
        onlyDepends(BUBBLE, VIEW, IDENTITY, HTTP, GREETING, "javax.net.ssl..");
    }

    /** So whoever measures or scales elsewhere needs nothing of a node. */
    @Test
    void usageAndKubernetesKnowOfHeadgateOnlyWhatSamplesAre() {
        onlyDepends(USAGE, SCALE, IDENTITY, "javax.net.ssl..", "tools.jackson..");
        onlyDepends(KUBERNETES, USAGE, SCALE, IDENTITY, "javax.net.ssl..", "tools.jackson..");
    }

    /** A node that neither scales nor runs a drill does not load a second HTTP client. */
    @Test
    void onlyUsageAndDataStoresUseTheJdksHttpClient() {
        noClasses()
                .that()
                .resideOutsideOfPackages(USAGE, DATASTORE, "io.headgate.bench")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.net.http..")
                .check(PRODUCT);
    }

    /** So it is the same whether the store is Headgate's own or an etcd, and runs in the simulator. */
    @Test
    void nodesThatShareAConfigurationKnowOfTheStoreItsInterfaceOnly() {
        onlyDepends(
                FLEET,
                CONFIGURATION,
                VIEW,
                STORE,
                IDENTITY,
                GOSSIP,
                LIMIT,
                BALANCE,
                DNS,
                PROXY,
                "com.fasterxml.jackson.annotation..",
                "javax.crypto..",
                "org.slf4j..");
    }

    @Test
    void onlyAddressTextUsesTheJdksAddressFormat() {
        noClasses()
                .that()
                .resideOutsideOfPackage(PROPERTY)
                .and()
                .doNotBelongToAnyOf(AddressText.class)
                .should()
                .accessTargetWhere(target(name("getHostAddress")))
                .because("it does not write IPv6 addresses as RFC 5952 requires")
                .check(PRODUCT);
    }

    @Test
    void nobodyKnowsTheServer() {
        noClasses()
                .that()
                .resideOutsideOfPackage(SERVER)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(SERVER)
                .check(PRODUCT);
    }

    @Test
    void theDataPlaneHasNoThreadLocalsAndPrintsNothing() {
        noClasses()
                .that()
                .resideInAnyPackage(HTTP, GREETING, GOSSIP, BALANCE, KERNEL, DNS, PROXY)
                .should()
                .dependOnClassesThat()
                .areAssignableTo(ThreadLocal.class)
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("io.netty.util.concurrent.FastThreadLocal")
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("java.util.logging..")
                .orShould()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .check(PRODUCT);
    }

    @Test
    void theDataPlaneDoesNotReflect() {
        noClasses()
                .that()
                .resideInAnyPackage(HTTP, GREETING, GOSSIP, BALANCE, KERNEL, DNS, PROXY)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.lang.reflect..")
                .orShould()
                .callMethod(Class.class, "forName", String.class)
                .check(PRODUCT);
    }
}
