package io.takhin.daemon;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.ClientAppends;
import io.takhin.daemon.port.log.MirrorAppends;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.LinkedTransferQueue;

/** The rules for the daemon's packages that the dependencies between its modules do not enforce. */
@AnalyzeClasses(packages = "io.takhin.daemon", importOptions = MainClasses.class)
class DaemonArchitectureTest {

    /** They write the state of coordinators, and transaction markers. */
    private static final String COORDINATOR_WRITERS = ".*\\.(coordinator\\.StateLog|txn\\.LocalMarkers)";

    private static final String CORE = "io.takhin.daemon.core..";
    private static final String PORT = "io.takhin.daemon.port..";
    private static final String STORAGE = "io.takhin.daemon.storage";
    private static final String APP = "io.takhin.daemon.app..";
    private static final String COMMON = "io.takhin.common..";

    @ArchTest
    static final ArchRule coreSeesTheJdkAndCommonOnly = classes()
            .that()
            .resideInAPackage(CORE)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "org.jspecify..", "org.pcollections..", COMMON, CORE);

    @ArchTest
    static final ArchRule coreKnowsNoFileSocketOrThread = noClasses()
            .that()
            .resideInAPackage(CORE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "java.io..", "java.net..", "java.nio.channels..", "java.nio.file..", "java.util.concurrent..")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class)
            .because("the core decides the same on every replica");

    @ArchTest
    static final ArchRule coreKnowsNoClockOrChance = noClasses()
            .that()
            .resideInAPackage(CORE)
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .callMethod(UUID.class, "randomUUID")
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Clock.class)
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Random.class)
            .because("time and random values are fixed before a command is proposed");

    @ArchTest
    static final ArchRule portsSeeTheJdkCommonAndCoreOnly = classes()
            .that()
            .resideInAPackage(PORT)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "javax.net.ssl..", "org.jspecify..", COMMON, CORE, PORT);

    /** The other adapters are in different modules. */
    @ArchTest
    static final ArchRule adaptersOfOneModuleNeverSeeEachOther = slices().matching("io.takhin.daemon.(*)..")
            .that(describe(
                    "share a module",
                    slice -> Set.of("admin", "metrics", "storage", "metadata").contains(slice.getNamePart(1))))
            .should()
            .notDependOnEachOther();

    @ArchTest
    static final ArchRule storageIsLayered = layeredArchitecture()
            .consideringOnlyDependenciesInAnyPackage(STORAGE + "..")
            .layer("store")
            .definedBy(STORAGE)
            .layer("compact")
            .definedBy(STORAGE + ".compact")
            .layer("digest")
            .definedBy(STORAGE + ".digest")
            .layer("log")
            .definedBy(STORAGE + ".log")
            .layer("repair")
            .definedBy(STORAGE + ".repair")
            .layer("validate")
            .definedBy(STORAGE + ".validate")
            .layer("segment")
            .definedBy(STORAGE + ".segment")
            .layer("config")
            .definedBy(STORAGE + ".config")
            .whereLayer("store")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("compact")
            .mayOnlyBeAccessedByLayers("store")
            .whereLayer("repair")
            .mayOnlyBeAccessedByLayers("store")
            .whereLayer("digest")
            .mayOnlyBeAccessedByLayers("store")
            .whereLayer("validate")
            .mayOnlyBeAccessedByLayers("store", "compact", "digest")
            .whereLayer("log")
            .mayOnlyBeAccessedByLayers("store", "compact", "repair")
            .whereLayer("segment")
            .mayOnlyBeAccessedByLayers("store", "compact", "digest", "repair", "log")
            .whereLayer("config")
            .mayOnlyBeAccessedByLayers("store", "compact");

    @ArchTest
    static final ArchRule onlyTheExecutorOfAFateCutsOrRemovesTheLogOfAReplica = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(FateExecutor|Log|LazyLog|RestoredRecords)(\\$.*)?")
            .should()
            .accessTargetWhere(describe(
                    "it cuts or removes a log",
                    access -> access.getTargetOwner().getName().matches(".*\\.(Log|ReplicaLog|LogFiles)")
                            && Set.of("revertTo", "resetTo", "remove").contains(access.getName())
                            // The first batch of a mirror sets the start of a log without records.
                            && !(access.getName().equals("resetTo")
                                    && access.getOriginOwner().getSimpleName().equals("LogEffects"))))
            .because("LogFate decides that; only a restore fills logs before any data group has them");

    @ArchTest
    static final ArchRule storageHasNoCycleOfClasses = noCycleOfClasses(STORAGE);

    @ArchTest
    static final ArchRule coreHasNoCycleOfClasses = noCycleOfClasses("io.takhin.daemon.core");

    @ArchTest
    static final ArchRule mirrorHasNoCycleOfClasses = noCycleOfClasses("io.takhin.daemon.mirror");

    @ArchTest
    static final ArchRule appHasNoCycleOfPackages =
            slices().matching("io.takhin.daemon.app.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule nothingSeesTheWiring = noClasses()
            .that()
            .resideInAPackage("io.takhin.daemon.app.*")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.takhin.daemon.app");

    private static ArchRule noCycleOfClasses(String prefix) {
        return slices().assignedFrom(new SliceAssignment() {
                    @Override
                    public SliceIdentifier getIdentifierOf(JavaClass type) {
                        return type.getName().startsWith(prefix)
                                ? SliceIdentifier.of(type.getName().replaceFirst("[$].*", ""))
                                : SliceIdentifier.ignore();
                    }

                    @Override
                    public String getDescription() {
                        return "the top-level classes of " + prefix;
                    }
                })
                .should()
                .beFreeOfCycles();
    }

    @ArchTest
    static final ArchRule theAppDoesNotSeeKafka = noClasses()
            .that()
            .resideInAPackage(APP)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.kafka..")
            .because("Kafka's internals change at nearly every minor release");

    @ArchTest
    static final ArchRule ratisStaysInItsModule =
            noClasses().should().dependOnClassesThat().resideInAPackage("org.apache.ratis..");

    /**
     * The parts of a cluster node that its simulation does not run: handshakes, large entries, verification, and work
     * on stopped nodes.
     */
    private static final String NOT_SIMULATED =
            ".*\\.(PeerRegistry|MemberProcesses|FirstVoterAdmission|ForwardedEntries|SnapshotRequests|verify\\..*|recover\\..*)(\\$.*)?";

    @ArchTest
    static final ArchRule clustersRunOnTheTimeOfTheirEnvironment = noClasses()
            .that()
            .resideInAPackage("io.takhin.daemon.cluster..")
            .and()
            .haveNameNotMatching(NOT_SIMULATED)
            .should()
            .accessTargetWhere(describe(
                    "the target is the system's clock or timer",
                    access -> access.getTargetOwner().isEquivalentTo(System.class)
                            ? Set.of("nanoTime", "currentTimeMillis").contains(access.getName())
                            : access.getTargetOwner().isEquivalentTo(CompletableFuture.class)
                                    && access.getTarget().getFullName().contains("TimeUnit")))
            .because("the simulation replaces NodeTime");

    @ArchTest
    static final ArchRule chronicleStaysInItsAdapter = noClasses()
            .that(not(resideInAPackage("io.takhin.daemon.metadata..")))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("net.openhft..");

    private static final DescribedPredicate<JavaCall<?>> BACKEND_APPEND = describe(
            "append to a backend",
            call -> call.getName().equals("append") && call.getTargetOwner().isAssignableTo(RecordBatches.class));

    @ArchTest
    static final ArchRule recordsOfClientsEnterInOnePlace = noClasses()
            .that(not(assignableTo(RecordBatches.class))
                    .and(not(belongToAnyOf(ClientAppends.class, MirrorAppends.class)))
                    .and(not(nameMatching(".*\\.registry\\.SchemaTopic")))
                    .and(not(nameMatching(COORDINATOR_WRITERS))))
            .should()
            .callMethodWhere(BACKEND_APPEND)
            .orShould()
            .callConstructorWhere(describe(
                    "create a request to append",
                    call -> call.getTargetOwner().isEquivalentTo(AppendRequest.class)
                            && !call.getOriginOwner().isEquivalentTo(AppendRequest.class)))
            .because("ClientAppends checks permissions, internal topics and transactions for every port");

    @ArchTest
    static final ArchRule onlyCoordinatorsWriteAsCoordinators = noClasses()
            .that(not(nameMatching(COORDINATOR_WRITERS)))
            .should()
            .callMethod(AppendRequest.class, "fromCoordinator", ByteBuffer.class);

    @ArchTest
    static final ArchRule onlyTheBudgetReadsTheSizeOfTheHeap = noClasses()
            .that(not(belongToAnyOf(MemoryBudget.class)))
            .should()
            .accessTargetWhere(describe(
                    "is Runtime.maxMemory",
                    access -> access.getTarget().getFullName().equals("java.lang.Runtime.maxMemory()")))
            .because("every part of the heap is a MemoryShare, so that their sum is known");

    /** Queues without a capacity, where something else bounds them: a permit for each element, or a fixed set. */
    private static final String BOUNDED_OTHERWISE = ".*\\.(ResponseWriter|ConsumeSession|IntervalFlusher|Processor)";

    @ArchTest
    static final ArchRule queuesHaveACapacity = noClasses()
            .that()
            .haveNameNotMatching(BOUNDED_OTHERWISE)
            .should()
            .callConstructor(LinkedBlockingQueue.class)
            .orShould()
            .callConstructor(LinkedBlockingDeque.class)
            .orShould()
            .callConstructor(ConcurrentLinkedQueue.class)
            .orShould()
            .callConstructor(ConcurrentLinkedDeque.class)
            .orShould()
            .callConstructor(LinkedTransferQueue.class)
            .because(
                    "what others fill without a limit crashes the node; see MemoryShare for data of clients and nodes");
}
