/** The built-in state of a group, and the queue of its state machines. Internal. */
module io.github.skywalker.machine {
  requires io.github.skywalker.api;
  requires io.github.skywalker.util;
  requires static org.jspecify;

  exports io.github.skywalker.machine to
      io.github.skywalker.paxos,
      io.github.skywalker.testkit;
}
