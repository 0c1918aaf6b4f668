/** Watches the log and the volume of a node, and frees their space. Rules C13 to C18, L14, W3. */
@NullMarked
package io.github.skywalker.paxos.controllers.disk;

import org.jspecify.annotations.NullMarked;
