/** APIs that create, change and delete topics, and delete records. */
@NullMarked
package io.takhin.daemon.kafka.topic;

import org.jspecify.annotations.NullMarked;
