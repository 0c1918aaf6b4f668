package io.github.skywalker.examples.benchmark.ycsb;

/** The core workloads of YCSB. Each reads whole rows, and updates single fields. */
public enum Mix {
  A(50),
  B(95),
  C(100);

  private final int readPercent;

  Mix(int readPercent) {
    this.readPercent = readPercent;
  }

  public int readPercent() {
    return readPercent;
  }
}
