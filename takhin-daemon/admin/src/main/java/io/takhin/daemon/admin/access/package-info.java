/** Authentication, permissions and auditing of admin requests. */
@NullMarked
package io.takhin.daemon.admin.access;

import org.jspecify.annotations.NullMarked;
