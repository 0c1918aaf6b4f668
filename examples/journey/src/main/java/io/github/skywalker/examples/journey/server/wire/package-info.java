/** The wire protocol of the client port: parsing requests, encoding replies, and their limits. */
@NullMarked
package io.github.skywalker.examples.journey.server.wire;

import org.jspecify.annotations.NullMarked;
