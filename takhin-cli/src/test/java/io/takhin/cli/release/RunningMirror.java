package io.takhin.cli.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.Operator;
import io.takhin.daemon.harness.ProcessCluster;

/** A mirror that copies a topic from another cluster. */
final class RunningMirror {

    static final String TOPIC = "mirrored";

    private final MixedCluster cluster;
    private final Operator source;
    private String values = "";
    private int count;

    RunningMirror(MixedCluster cluster, ProcessCluster source) {
        this.cluster = cluster;
        this.source = new Operator(source, 1);
        this.source.run("topic create " + TOPIC + " -p 1");
        cluster.run(1, "mirror create old --topics " + TOPIC + " --from " + source.kafka(1));
        cluster.run(1, "wait topic=" + TOPIC);
    }

    /** Changes the mirror, writes to the source, and reads the copy. */
    void change(int through) {
        var value = "record-" + ++count + "\n";
        values += value;
        cluster.run(through, "mirror alter old --rate " + count + "MiB");
        source.run(ExitCode.OK, "produce " + TOPIC, value);
        assertEquals(values, cluster.run(through, "consume " + TOPIC + " -n " + count));
    }

    /** Compares the copy with the source, and ends the mirror. */
    void promote() {
        cluster.await(1, "mirror status old");
        cluster.run(1, "mirror verify old");
        cluster.run(1, "mirror promote old " + TOPIC + " --yes");
    }
}
