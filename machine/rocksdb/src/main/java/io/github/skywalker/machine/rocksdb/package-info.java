/**
 * State machines that keep their state in RocksDB.
 *
 * <p>A node has one {@link io.github.skywalker.machine.rocksdb.RocksEngine}, which holds the budget
 * of memory, threads and open files. The engine opens one {@link
 * io.github.skywalker.machine.rocksdb.RocksDatabase} for each replica. A service extends {@link
 * io.github.skywalker.machine.rocksdb.RocksMachine} with its commands and queries. Only a machine
 * with a cache or a format of its own calls the database itself.
 *
 * <p>The log of the group makes each change durable, so RocksDB runs without its own log. Each
 * write includes the number of its instance. After a crash, the database is at an earlier instance,
 * and the library executes the log from there. A damaged database is replaced by an empty one,
 * which the library fills from a checkpoint and the log.
 */
@NullMarked
package io.github.skywalker.machine.rocksdb;

import org.jspecify.annotations.NullMarked;
