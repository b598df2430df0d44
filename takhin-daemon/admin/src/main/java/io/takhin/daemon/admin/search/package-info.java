/** Decides whether a record matches a filter: its key, a text, a regular expression or a JSON field. */
@NullMarked
package io.takhin.daemon.admin.search;

import org.jspecify.annotations.NullMarked;
