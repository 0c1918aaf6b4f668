package io.github.skywalker.api.records;

import io.github.skywalker.api.MachineTypes;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The types of a {@link Service}, for its machines. It keeps its last answers, because a node asks
 * the same for thousands of groups. Thread: any.
 */
final class ServiceTypes implements MachineTypes {
  private record Described(int version, String text) {}

  private record Compared(String description, List<String> conflicts) {}

  private final LongFunction<Description> inVersion;
  private final BiFunction<Boolean, byte[], Optional<Label>> labels;

  private volatile @Nullable Described described;
  private volatile @Nullable Compared compared;

  ServiceTypes(
      LongFunction<Description> inVersion, BiFunction<Boolean, byte[], Optional<Label>> labels) {
    this.labels = labels;
    this.inVersion = inVersion;
  }

  @Override
  public Optional<Label> labelOf(boolean isQuery, byte[] request) {
    return labels.apply(isQuery, request);
  }

  @Override
  public String describe(int version) {
    Described last = described;
    if (last == null || last.version != version) {
      last = new Described(version, inVersion.apply(version).toString());
      described = last;
    }
    return last.text;
  }

  @Override
  public List<String> conflictsWith(String description) {
    Compared last = compared;
    if (last == null || !last.description.equals(description)) {
      Description stored = Description.parse(description);
      Comparison comparison = new Comparison(inVersion.apply(stored.version), stored);
      last = new Compared(description, List.copyOf(comparison.forbiddenChanges()));
      compared = last;
    }
    return last.conflicts;
  }
}
