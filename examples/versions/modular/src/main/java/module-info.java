/** A program that uses the library on the module path. */
module modular {
  requires io.github.skywalker.client;
  requires io.github.skywalker.machine.rocksdb;
  requires io.github.skywalker.paxos.admin;
  requires static org.jspecify;
}
