/** The node's storage options, and the validation of topic configs. */
@NullMarked
package io.takhin.daemon.storage.config;

import org.jspecify.annotations.NullMarked;
