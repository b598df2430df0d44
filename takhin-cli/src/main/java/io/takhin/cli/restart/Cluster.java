package io.takhin.cli.restart;

import java.util.List;

/**
 * What a rolling restart needs from the cluster. Each method has a deadline of its own, and throws a
 * {@link io.takhin.common.error.TakhinException} if it gets no answer.
 */
interface Cluster {

    /**
     * The process of a node.
     *
     * @param nodeMs the node's time, in ms since the epoch
     */
    record NodeProcess(String version, long nodeMs, long uptimeMs) {}

    /** The cluster as any reachable node reports it, after that node has contacted the others. */
    Observation observe();

    /** The cluster as this node reports it, with the results of its client probe. */
    Observation observeAt(String id);

    NodeProcess process(String id);

    /** Moves leadership from a node to the first successors that can take it. Nothing has to be reversed later. */
    void moveLeadership(String id, List<String> successors);
}
