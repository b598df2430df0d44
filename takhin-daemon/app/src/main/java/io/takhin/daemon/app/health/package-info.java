/** What a node observes about itself: its faults, and the checks of the client probe. */
@NullMarked
package io.takhin.daemon.app.health;

import org.jspecify.annotations.NullMarked;
