/** Raises the version of one group, and checks its stored types against those of this release. */
@NullMarked
package io.github.skywalker.paxos.group.versions;

import org.jspecify.annotations.NullMarked;
