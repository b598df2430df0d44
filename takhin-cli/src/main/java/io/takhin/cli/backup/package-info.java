/** Commands for backups that need no code of the daemon, and the options that all of them share. */
@NullMarked
package io.takhin.cli.backup;

import org.jspecify.annotations.NullMarked;
