/** The types that programs use: nodes, state machines, options and results. */
module io.github.skywalker.api {
  requires org.slf4j;
  requires static org.bouncycastle.pkix;
  requires static org.bouncycastle.provider;
  requires static org.jspecify;

  exports io.github.skywalker.api;
}
