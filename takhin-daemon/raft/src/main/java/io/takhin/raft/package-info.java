/** The types that all packages of this module use, members and log positions, and their conversion to Ratis's types. */
@NullMarked
package io.takhin.raft;

import org.jspecify.annotations.NullMarked;
