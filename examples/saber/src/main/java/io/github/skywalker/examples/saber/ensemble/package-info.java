/**
 * Decides which nodes of the library form the ensemble.
 *
 * <p>A <i>server</i> is a {@code myid}, which outlives its disks. A <i>node</i> is one data
 * directory of a server. A founder's node has the id of its server; a server that joins with an
 * empty directory draws a new node id, so it never votes in the name of a lost directory.
 *
 * <p>Servers read each other's {@code Card} through the port for peers. An empty server waits in
 * the {@code Lobby} until its {@code Search} has decided whether it founds or joins, and stores the
 * result as its {@code Identity}. The {@code Roster} of each running member then makes the
 * membership changes that the cards call for. The {@code Standing} of any other server explains why
 * it is not a member.
 */
@NullMarked
package io.github.skywalker.examples.saber.ensemble;

import org.jspecify.annotations.NullMarked;
