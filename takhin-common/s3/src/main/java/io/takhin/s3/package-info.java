/** Buckets as stores of backups, with Amazon's library. */
@NullMarked
package io.takhin.s3;

import org.jspecify.annotations.NullMarked;
