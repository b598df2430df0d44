/** APIs with which consumers read records and look up offsets. */
@NullMarked
package io.takhin.daemon.kafka.fetch;

import org.jspecify.annotations.NullMarked;
