/**
 * The tasks that watch all groups of a node, and act on those that need it.
 *
 * <p>Each subpackage holds one controller: {@code masters}, {@code health}, {@code disk}, {@code
 * versions} and {@code time}. They find their groups through the work lists of {@code
 * runtime.changes}. The controllers that need the catalog are below {@code managed}.
 */
@NullMarked
package io.github.skywalker.paxos.controllers;

import org.jspecify.annotations.NullMarked;
