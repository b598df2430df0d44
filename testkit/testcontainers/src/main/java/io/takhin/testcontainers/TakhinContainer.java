package io.takhin.testcontainers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * One node of takhin in a container, for Kafka clients of the test and of other containers.
 *
 * <pre>
 * try (var takhin = new TakhinContainer("takhin:0.3.0").withTopic("orders", 3)) {
 *     takhin.start();
 *     var application = new Application(takhin.getBootstrapServers());
 * }
 * </pre>
 *
 * <p>Every configuration key has a variable, which {@code withEnv} sets. A node must advertise the port of the host,
 * and that is chosen only when the container starts. So the container's command waits for a file with the address
 * before it becomes the node. Not thread-safe.
 */
public final class TakhinContainer extends GenericContainer<TakhinContainer> {

    private static final int KAFKA_PORT = 9092;
    private static final int NETWORK_PORT = 29092;
    private static final int PROBES_PORT = 7080;
    private static final String ADDRESS_FILE = "/tmp/takhin-advertised";

    /** {@code read} fails until the file has a whole line. */
    private static final String COMMAND = "until read -r TAKHIN_KAFKA_ADVERTISED 2>/dev/null <" + ADDRESS_FILE
            + "; do sleep 0.05; done; export TAKHIN_KAFKA_ADVERTISED; exec takhin serve";

    private final Map<String, Integer> topics = new LinkedHashMap<>();

    /** A container of an image such as {@code takhin:0.3.0}. */
    public TakhinContainer(String image) {
        this(DockerImageName.parse(image));
    }

    /** A container of takhin's image, under whichever name it has in your registry. */
    public TakhinContainer(DockerImageName image) {
        super(image);
        withExposedPorts(KAFKA_PORT, PROBES_PORT);
        withCreateContainerCmdModifier(create -> create.withEntrypoint("/bin/sh", "-c"));
        setCommandParts(new String[] {COMMAND});
        // A consumer group starts at once, and the coordinators' topics are created quickly.
        withEnv("TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s");
        withEnv("TAKHIN_GROUPS_OFFSETS_PARTITIONS", "3");
        withEnv("TAKHIN_TRANSACTIONS_PARTITIONS", "3");
        waitingFor(Wait.forHttp("/readyz").forPort(PROBES_PORT).withStartupTimeout(Duration.ofMinutes(2)));
    }

    /** Adds a topic whose partitions have a leader when {@link #start} returns. */
    public TakhinContainer withTopic(String name, int partitions) {
        topics.put(name, partitions);
        return this;
    }

    /** The value of {@code bootstrap.servers} for clients of the test. The container must be started. */
    public String getBootstrapServers() {
        return getHost() + ":" + getMappedPort(KAFKA_PORT);
    }

    /**
     * The value of {@code bootstrap.servers} for other containers in the network of {@code withNetwork}. Its host is
     * the last network alias.
     *
     * @throws IllegalStateException without a network
     */
    public String getNetworkBootstrapServers() {
        if (getNetwork() == null) {
            throw new IllegalStateException("the container has no network: call withNetwork first");
        }
        var aliases = getNetworkAliases();
        return aliases.get(aliases.size() - 1) + ":" + NETWORK_PORT;
    }

    @Override
    protected void configure() {
        // Without a network the alias can't be resolved. The alias is also random, so advertising it would prevent the
        // container from being reused.
        if (getNetwork() != null) {
            withEnv("TAKHIN_KAFKA_LISTENERS_NETWORK_LISTEN", "0.0.0.0:" + NETWORK_PORT);
            withEnv("TAKHIN_KAFKA_LISTENERS_NETWORK_ADVERTISED", getNetworkBootstrapServers());
        }
    }

    @Override
    protected void containerIsStarting(InspectContainerResponse container) {
        copyFileToContainer(Transferable.of(getBootstrapServers() + "\n"), ADDRESS_FILE);
    }

    @Override
    protected void containerIsStarted(InspectContainerResponse container) {
        topics.forEach(this::createTopic);
    }

    private void createTopic(String name, int partitions) {
        try {
            // A container that is reused has the topic already.
            var result = execInContainer(
                    "takhin", "topic", "create", "--if-not-exists", "--partitions=" + partitions, "--", name);
            if (result.getExitCode() != 0) {
                throw new IllegalStateException("topic " + name + " was not created: " + result.getStderr());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while topic " + name + " was created", e);
        }
    }
}
