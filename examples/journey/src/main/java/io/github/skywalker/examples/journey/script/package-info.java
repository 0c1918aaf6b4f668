/**
 * Runs the Lua scripts of EVAL, with the same result on every replica.
 *
 * <p>LuaJ compiles a script to bytecode. This package executes the bytecode and implements the
 * libraries, because the runtime of LuaJ cannot count its memory or its work, and orders tables by
 * the addresses of objects. A script has no access to clocks, files or Java classes.
 *
 * <p>The log of an upgraded cluster has scripts that ran in machine version 0, with more
 * differences from Redis. {@code Run.isV0} selects that behaviour.
 *
 * <p>A value is {@code NIL}, a {@code Boolean}, a {@code Double}, a {@code String} with one byte in
 * each character, a {@code Table}, a {@code Closure} or a {@code Builtin}.
 */
@NullMarked
package io.github.skywalker.examples.journey.script;

import org.jspecify.annotations.NullMarked;
