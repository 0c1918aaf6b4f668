package io.github.skywalker.api.records;

import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.NoOutputException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The commands or the queries of a service, with the types of their results. Thread: any.
 *
 * @param <T> {@code Command<?>} or {@code Query<?>}
 */
final class Requests<T> {
  final RecordCodec<T> codec;

  private final String kind;
  private final ChoiceShape choice = new ChoiceShape();
  private final Map<Class<?>, RecordCodec<?>> results = new LinkedHashMap<>();

  /**
   * Selects the records that implement an interface.
   *
   * @param declared the records, with the versions that have added them
   */
  Requests(Class<?> marker, Map<ResolvedType, Integer> declared) {
    this.kind = marker.getSimpleName();
    Shapes shapes = new Shapes();
    declared.forEach((type, since) -> {
      ResolvedType request = type.as(marker);
      if (request != null) {
        add(type, since, request.arguments().get(0), shapes);
      }
    });
    this.codec = new RecordCodec<T>(marker, kind, choice).usable();
  }

  private void add(ResolvedType type, int since, ResolvedType result, Shapes shapes) {
    try {
      shapes.add(choice, type, since);
    } catch (Mismatch mismatch) {
      throw RecordCodec.invalid("Cannot store ", kind, mismatch);
    }
    String name = "the result " + result + " of " + type;
    try {
      results.put(type.raw(), new RecordCodec<>(result.raw(), name, shapes.of(result)).usable());
    } catch (Mismatch mismatch) {
      throw RecordCodec.invalid("Cannot store ", name, mismatch);
    }
  }

  @SuppressWarnings("unchecked") // The constructor has selected them by T.
  List<Class<? extends T>> classes() {
    return results.keySet().stream()
        .<Class<? extends T>>map(each -> (Class<? extends T>) each)
        .toList();
  }

  private RecordCodec<?> resultsOf(T request) {
    Class<?> type = ChoiceShape.classOf(request);
    RecordCodec<?> found = results.get(type);
    if (found == null) {
      throw new IllegalArgumentException(type.getName() + " is not declared; add it to Service.of");
    }
    return found;
  }

  Result encodeResult(T request, @Nullable Object value) {
    return new Result(resultsOf(request).encodeAny(value));
  }

  /** A machine may return null in place of the {@link Result} of a request without one. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  @Nullable Object decodeResult(T request, Result result) {
    RecordCodec<?> decoder = resultsOf(request);
    try {
      boolean isAbsent = result.bytes.length == 0 && decoder.shape() == Scalars.VOID;
      return isAbsent ? null : decoder.decodeResult(result.bytes);
    } catch (IOException | RuntimeException invalid) {
      NoOutputException failure =
          new NoOutputException("The machine has replied. " + invalid.getMessage());
      failure.initCause(invalid);
      throw failure;
    }
  }

  /** Finds the key in each request that has one. */
  Map<String, KeyPath> keyPaths(String field) {
    Map<String, KeyPath> paths = new TreeMap<>();
    for (Shape.Part request : choice.parts()) {
      try {
        KeyPath path = KeyPath.in(request.shape(), field);
        if (path != null) {
          paths.put(request.name(), path);
        }
      } catch (Mismatch mismatch) {
        throw RecordCodec.invalid("Cannot find the key of ", request.name(), mismatch);
      }
    }
    return paths;
  }

  /** Returns the key of a request; empty if it has none in a version. */
  Optional<byte[]> keyOf(T request, Map<String, KeyPath> paths, int version) {
    try {
      Shape.Part part = choice.partOf(ChoiceShape.classOf(request));
      KeyPath path = paths.get(part.name());
      return path == null || path.since() > version
          ? Optional.empty()
          : Optional.of(path.keyOf(part.shape(), request));
    } catch (Mismatch mismatch) {
      throw RecordCodec.invalid(
          "Cannot find the key of ", request.getClass().getSimpleName(), mismatch);
    }
  }

  String nameOf(Class<?> request) {
    return choice.partOf(request).name();
  }

  /** Returns the label of encoded bytes; empty if they do not begin like a declared request. */
  Optional<MachineTypes.Label> labelOf(byte[] encoded, Map<String, KeyPath> paths) {
    try {
      CborReader in = new CborReader(encoded, 0, encoded.length);
      Shape.Part request = in.beginFields() == 1 ? choice.partNamed(in.text()) : null;
      if (request == null) {
        return Optional.empty();
      }
      Optional<String> key =
          Optional.ofNullable(paths.get(request.name()))
              .map(path -> path.type().wordOf(path.keyOf(in)))
              .map(word ->
                  word.length() <= 100
                      ? word
                      : word.substring(0, word.offsetByCodePoints(0, 48)) + "...");
      return Optional.of(new MachineTypes.Label(request.name(), key));
    } catch (Mismatch refusedByTheMachine) {
      return Optional.empty();
    }
  }

  /** Returns the version that has added the request with a stored name. */
  int sinceOf(String name) {
    return choice.parts().stream()
        .filter(part -> part.name().equals(name))
        .mapToInt(part -> Math.max(part.since(), part.shape().since()))
        .max()
        .orElseThrow();
  }

  int version() {
    return results.values().stream()
        .mapToInt(RecordCodec::version)
        .reduce(codec.version(), Math::max);
  }

  /** Adds each request, and its result. */
  void describe(String word, Description description) {
    results.forEach((type, result) -> {
      Shape.Part request = choice.partOf(type);
      String path = word + " " + request.name();
      description.add(path, request.since(), request.shape());
      description.addDependent("result of " + path, request.since(), result.shape());
    });
  }
}
