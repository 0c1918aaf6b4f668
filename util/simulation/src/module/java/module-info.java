/** A simulated disk, virtual time and seeded random sequences. Internal. */
module io.github.skywalker.simulation {
  requires io.github.skywalker.storage.disk;
  requires static org.jspecify;

  exports io.github.skywalker.simulation to
      io.github.skywalker.testkit;
}
