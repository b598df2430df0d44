/** What the REST API and the admin methods share: the store, the permissions and the names of subjects. */
@NullMarked
package io.takhin.daemon.registry.api;

import org.jspecify.annotations.NullMarked;
