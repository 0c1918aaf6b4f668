/** The configuration of logback for programs that use the tool. It is not part of the API. */
@NullMarked
package io.github.skywalker.paxos.tool.logging;

import org.jspecify.annotations.NullMarked;
