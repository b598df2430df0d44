/** The streams of the admin RPC: produce, consume and watch; and record.read, which reads as consume does. */
@NullMarked
package io.takhin.daemon.admin.stream;

import org.jspecify.annotations.NullMarked;
