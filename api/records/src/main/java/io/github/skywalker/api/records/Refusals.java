package io.github.skywalker.api.records;

import io.github.skywalker.api.typed.RefusalCodec;
import java.io.IOException;
import java.util.Map;

/** The {@link Refusal}s of a service. Thread: any. */
final class Refusals implements RefusalCodec {
  private final ChoiceShape choice = new ChoiceShape();
  private final RecordCodec<Object> codec;

  /**
   * Selects the refusals.
   *
   * @param declared the records of the service, with the versions that have added them
   */
  Refusals(Map<ResolvedType, Integer> declared) {
    Shapes shapes = new Shapes();
    try {
      declared.forEach((type, since) -> {
        if (type.as(Refusal.class) != null) {
          shapes.add(choice, type, since);
        }
      });
    } catch (Mismatch mismatch) {
      throw RecordCodec.invalid("Cannot store ", "Refusal", mismatch);
    }
    this.codec = new RecordCodec<>(Refusal.class, "Refusal", choice).usable();
  }

  @Override
  public String nameOf(Object reason) {
    return choice.partOf(ChoiceShape.classOf(reason)).name();
  }

  @Override
  public byte[] encode(Object reason) {
    return codec.encode(reason);
  }

  @Override
  public Object decode(byte[] bytes) throws IOException {
    return codec.decodeResult(bytes);
  }

  int version() {
    return codec.version();
  }

  void describe(Description description) {
    choice
        .parts()
        .forEach(each -> description.add("refusal " + each.name(), each.since(), each.shape()));
  }
}
