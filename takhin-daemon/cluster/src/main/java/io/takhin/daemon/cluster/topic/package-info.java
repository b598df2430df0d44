/** Changes of the metadata, and the placement of topics' partitions in data groups. */
@NullMarked
package io.takhin.daemon.cluster.topic;

import org.jspecify.annotations.NullMarked;
