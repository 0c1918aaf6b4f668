/** The parts that the admin port and the gateway share. Programs do not use them. */
@NullMarked
package io.github.skywalker.paxos.admin.http;

import org.jspecify.annotations.NullMarked;
