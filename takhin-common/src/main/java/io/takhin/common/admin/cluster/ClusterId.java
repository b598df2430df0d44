package io.takhin.common.admin.cluster;

import io.takhin.common.json.Doc;

@Doc("The identity of a cluster.")
public record ClusterId(
        @Doc("The cluster's id; empty while the node starts.")
        String clusterId) {

    @Doc("No parameters.")
    public record Request() {}
}
