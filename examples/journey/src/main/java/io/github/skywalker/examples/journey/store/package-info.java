/**
 * The databases that hold the keys and values of the groups, and the commands that change them.
 *
 * <p>The log of a group makes a change durable, so RocksDB runs without its own log. A database is
 * rebuilt from a checkpoint and the log if it is damaged, or if its server was killed during a
 * command that wrote many megabytes. That includes the temporary records of a large KEYS, SORT or
 * union.
 *
 * <ul>
 *   <li>A value in the log is a {@code Proposal} with commands or steps of background work, or a
 *       {@code SessionUpdate} with the subscribers and waiting moves of a server.
 *   <li>A database has the records of {@code Layout}. A string of up to 1 MiB and a collection of
 *       up to 3 KiB are one record each. A longer string has pieces of 8 KiB, of which those with
 *       only zeros take no space. A larger collection has trees with pages of 3 KiB, and an index
 *       of its names. A stream has such trees for its entries, its pending entries and its
 *       consumers.
 *   <li>A checkpoint has the files of RocksDB in the directory {@code format-3}, and shares the
 *       tables with the database by hard links.
 * </ul>
 *
 * <p>The division into pages differs between replicas, so digests use {@code PortableRecords}.
 */
@NullMarked
package io.github.skywalker.examples.journey.store;

import org.jspecify.annotations.NullMarked;
