/** APIs of producers. */
@NullMarked
package io.takhin.daemon.kafka.produce;

import org.jspecify.annotations.NullMarked;
