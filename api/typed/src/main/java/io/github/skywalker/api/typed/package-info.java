/**
 * Typed commands, queries and results.
 *
 * <p>A service defines its {@link io.github.skywalker.api.typed.Codecs} once. Its {@link
 * io.github.skywalker.api.typed.TypedMachine} and its callers both use them.
 */
@NullMarked
package io.github.skywalker.api.typed;

import org.jspecify.annotations.NullMarked;
