package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.examples.benchmark.load.Generator;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.load.Target;
import org.jspecify.annotations.Nullable;

/** An endpoint in this process, which is the target of its own generator. */
public abstract class LoadedEndpoint implements Endpoint, Target {

  private final int groups;
  private @Nullable Generator generator;

  protected LoadedEndpoint(int groups) {
    this.groups = groups;
  }

  @Override
  public void begin(Load load) {
    Generator begun = new Generator(this, load);
    generator = begun;
    begun.begin();
  }

  @Override
  public Sample take() {
    return generator == null ? Sample.nothing() : generator.take();
  }

  @Override
  public LoadTotals finish() {
    return generator == null ? LoadTotals.none(groups) : generator.finish();
  }
}
