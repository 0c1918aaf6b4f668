/** Raises the versions of machines. Rule U3. */
@NullMarked
package io.github.skywalker.paxos.controllers.versions;

import org.jspecify.annotations.NullMarked;
