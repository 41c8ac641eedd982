package io.headgate.server;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.AndFullName.Predicates.fullNameMatching;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.headgate.base.AddressText;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the dependency rules of ARCHITECTURE.md on the compiled classes. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
    /** Modules that are not on the class path of this test. */
    private static final List<String> OUTSIDE_THE_PROGRAM = List.of("release", "bench", "tools");

    private static final String[] TEST_LIBRARIES = headgate("property history testkit simulation");
    private static final String[] DATA_PLANE = headgate("http preamble gossip balance nftables dns proxy");

    /** Not static, because it takes more heap than all later tests of this JVM. */
    private final JavaClasses product = new ClassFileImporter()
            .withImportOption(location -> !location.contains("-tests.jar") && !location.contains("/test-classes/"))
            .importPackages("io.headgate");

    /** Returns ArchUnit's patterns for these packages below {@code io.headgate}, with their subpackages. */
    private static String[] headgate(String names) {
        return patterns("io.headgate.", names).toArray(String[]::new);
    }

    private static Stream<String> patterns(String prefix, String names) {
        return Arrays.stream(names.split(" ")).filter(name -> !name.isEmpty()).map(name -> prefix + name + "..");
    }

    /** A rule passes on classes that it does not see. */
    @Test
    void everyClassOfEveryModuleIsChecked() throws IOException {
        for (String module : Modules.all()) {
            if (!OUTSIDE_THE_PROGRAM.contains(module)) {
                assertThat(Modules.classNames(module)).as(module).allMatch(product::contain);
            }
        }
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.headgate.(**)").should().beFreeOfCycles().check(product);
    }

    /** Maven allows every transitive dependency. These packages may use only base and what is listed. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # package         | may use, of Headgate            | and of libraries
            property          | ''                              | javax.tools org.junit org.opentest4j
            history           | ''                              | ''
            coordination      | ''                              | ''
            testkit           | ''                              | com.sun.net.httpserver javax.net org.junit
            disk              | ''                              | ''
            simulation        | property history disk           | ''
            base              | ''                              | org.slf4j tools.jackson
            libc              | ''                              | ''
            subprocess        | ''                              | ''
            pki               | ''                              | javax.crypto javax.naming javax.net \
                                                                  javax.security org.slf4j
            apiclient         | pki                             | javax.net tools.jackson
            kubernetes.client | apiclient pki subprocess        | javax.net tools.jackson
            report            | ''                              | com.samskivert
            telemetry         | ''                              | ''
            consensus         | ''                              | ''
            log               | disk                            | ''
            pages             | disk                            | ''
            store             | pages                           | ''
            events            | pages store                     | ''
            writer            | store                           | ''
            replica           | pki consensus log store events pages disk libc | com.sun.management \
                                                                  io.netty javax.net org.slf4j
            grpcjson          | ''                              | com.google io.grpc io.netty org.slf4j tools.jackson
            bbolt             | ''                              | ''
            sql               | store libc                      | ''
            pgwire            | sql pki                         | javax.net javax.security jdk.net org.slf4j
            http              | ''                              | ''
            balance           | ''                              | javax.crypto
            limit             | ''                              | javax.crypto
            gossip            | ''                              | javax.crypto
            preamble          | pki                             | ''
            handover          | libc                            | ''
            nftables          | balance pki                     | ''
            dns               | handover libc                   | javax.crypto io.netty org.slf4j
            proxy             | http preamble handover balance pki libc dns subprocess | javax.net \
                                                                  javax.security javax.crypto io.netty org.slf4j
            autoscale.forecast | ''                             | ''
            autoscale.recommend | autoscale.forecast            | ''
            sandbox           | telemetry pki preamble dns      | javax.net io.netty
            """)
    void aPackageUsesOnlyWhatItMay(String name, String ours, String libraries) {
        String[] allowed = Stream.concat(
                        Arrays.stream(headgate(name + " base " + ours)), patterns("", libraries + " java org.jspecify"))
                .toArray(String[]::new);
        classes()
                .that()
                .resideInAnyPackage(headgate(name))
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(allowed)
                .check(product);
    }

    /**
     * The etcd API and the fleet use only the store's interface, so that they also work with a real etcd. The component
     * of delivery is exempt, because it locates the event store, which only Headgate's members have.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # packages                             | must not use
            etcd                                   | consensus log replica
            fleet ratelimit autoscale certificates | consensus log replica etcd
            auth rollout steering tracing          | consensus log replica etcd
            delivery                               | consensus log replica etcd fleet
            kubernetes                             | delivery configuration.delivery configuration.filter.publish
            failover sandbox probe                 | drill configuration fleet
            autoscale.metrics autoscale.kubernetes | configuration fleet proxy store
            """)
    void packagesStayIndependent(String names, String forbidden) {
        noClasses()
                .that()
                .resideInAnyPackage(headgate(names))
                .and()
                .resideOutsideOfPackage("io.headgate.delivery.node")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(headgate(forbidden))
                .check(product);
    }

    @Test
    void productionCodeUsesNoTestLibrary() {
        noClasses()
                .that()
                .resideOutsideOfPackages(TEST_LIBRARIES)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(TEST_LIBRARIES)
                .check(product);
    }

    @Test
    void consensusLogAndStoresUseNoSocketOrFile() {
        noClasses()
                .that()
                .resideInAnyPackage(headgate("consensus log pages store events"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.net..", "java.nio.file..", "java.nio.channels..")
                .check(product);
    }

    /** They may use the address classes of java.net, which are values. */
    @Test
    void trafficPoliciesAndCodecsDoNoIoAndStartNoThread() {
        noClasses()
                .that()
                .resideInAnyPackage(headgate("http preamble balance limit gossip dns"))
                .and()
                .resideOutsideOfPackages(headgate("dns.server"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.nio.file..", "java.nio.channels..", "io.netty..", "org.slf4j..")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java\\.net\\..*(Socket|Channel|URL|URI|NetworkInterface)")
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage(headgate("handover libc"))
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Thread.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Executor.class)
                .check(product);
    }

    /** Trust, deadlines, size limits and the outbound proxy have one set-up. acme4j's API has the JDK's types. */
    @Test
    void onlyTheApiClientSetsUpHttpClients() {
        noClasses()
                .that()
                .resideOutsideOfPackages(headgate("apiclient certificates.acme"))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.net.http..")
                .check(product);
        noClasses()
                .that()
                .resideOutsideOfPackages(headgate("apiclient"))
                .should()
                .accessClassesThat()
                .haveFullyQualifiedName("java.net.http.HttpClient")
                .check(product);
        noClasses()
                .that()
                .resideOutsideOfPackages(headgate("demo"))
                .and()
                .haveNameNotMatching(".*[.]AdminClient([$].*)?")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(".*[.]Https?URLConnection")
                .check(product);
    }

    /** Background work belongs in a supervised task. These threads are something else. */
    @Test
    void onlyListedClassesOfTheControlPlaneCreateThreads() {
        String allowed = String.join(
                "|",
                // The start and the end of the process.
                "DeferredSetup|EventWriter|GracefulShutdown|HeapTrimmer|ServiceLoaderWarmup|ShutdownWatchdog",
                "PrefetchingConfigSource|WarmUp|WarmUpComponent|StubHttpEndpoint|StubUdpEndpoint",
                // Readers of a socket, a watch or a pipe.
                "AdminServer|HandoverRequestListener|PeerQueryServer|PrivateMemberSocket",
                "BufferedWatch|StoreWatches|ExecPlugin|ScalingCommandRun",
                // Writers that may block for good, which a supervised task replaces.
                "LogWriterPool",
                // Work whose result goes to its caller.
                "DnsNode|HashingPool|KafkaWorker|MemberClocks|PeerQueryCall|PrivateMemberClient|StoreMember",
                "PublishHandler|HttpSubscriberClient|UrlSender|StatsResponder");
        noClasses()
                .that()
                .resideInAnyPackage(headgate("configuration writer fleet process admin member component node"
                        + " auth autoscale certificates delivery importer kubernetes ratelimit rollout steering"
                        + " systables tracing"))
                .and()
                .haveNameNotMatching(".*[.](" + allowed + ")([$].*)?")
                .should()
                .accessTargetWhere(target(fullNameMatching(
                        "java[.].*[.](Thread[.](of|startVirtual|<init>)|Executors[.]new|\\w*PoolExecutor[.]<init>).*")))
                .check(product);
    }

    @Test
    void onlyTheAcmeClientUsesAcme4j() {
        noClasses()
                .that()
                .resideOutsideOfPackages(headgate("certificates.acme"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.shredzone..", "org.jose4j..")
                .check(product);
    }

    /** Bouncy Castle has thousands of classes, which a node loads only to order certificates or to verify bcrypt. */
    @Test
    void onlyAcmeAndPasswordChecksUseBouncyCastle() {
        noClasses()
                .that()
                .resideOutsideOfPackages(headgate("certificates.acme auth.basic etcd.auth"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.bouncycastle..")
                .check(product);
    }

    @Test
    void onlyTopicsInKafkaUseItsClient() {
        noClasses()
                .that()
                .resideOutsideOfPackages(headgate("delivery.kafka"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.apache.kafka..")
                .check(product);
    }

    @Test
    void onlyJwtAndOidcUseNimbus() {
        noClasses()
                .that()
                .resideOutsideOfPackages(headgate("auth.jwt auth.oidc"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.nimbusds..")
                .check(product);
    }

    @Test
    void onlyAddressTextUsesTheJdksAddressFormat() {
        noClasses()
                .that()
                .resideOutsideOfPackages(headgate("property testkit.dns"))
                .and()
                .doNotBelongToAnyOf(AddressText.class)
                .should()
                .accessTargetWhere(target(name("getHostAddress")))
                .because("it does not write IPv6 addresses as RFC 5952 requires")
                .check(product);
    }

    @Test
    void theDataPlaneHasNoThreadLocalsAndPrintsNothing() {
        noClasses()
                .that()
                .resideInAnyPackage(DATA_PLANE)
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
                .check(product);
    }

    @Test
    void theDataPlaneDoesNotReflect() {
        noClasses()
                .that()
                .resideInAnyPackage(DATA_PLANE)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.lang.reflect..")
                .orShould()
                .callMethod(Class.class, "forName", String.class)
                .check(product);
    }
}
