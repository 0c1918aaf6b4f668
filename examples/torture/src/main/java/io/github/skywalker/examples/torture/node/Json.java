package io.github.skywalker.examples.torture.node;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.TypeAdapter;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.github.skywalker.api.Layout;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** The JSON of the client port. */
public final class Json {
  /** Also writes and reads the optional parts and the times of a layout. */
  public static final Gson GSON =
      new GsonBuilder()
          .registerTypeAdapter(
              new TypeToken<Optional<Layout.Move>>() {}.getType(),
              new OptionalAdapter<>(Layout.Move.class))
          .registerTypeAdapter(
              new TypeToken<Optional<Layout.Volume>>() {}.getType(),
              new OptionalAdapter<>(Layout.Volume.class))
          .registerTypeAdapter(
              new TypeToken<Optional<String>>() {}.getType(), new OptionalAdapter<>(String.class))
          .registerTypeAdapter(Duration.class, new DurationAdapter())
          .serializeNulls()
          .create();

  private Json() {}

  /** Writes a duration in nanoseconds. */
  private static final class DurationAdapter extends TypeAdapter<Duration> {
    @Override
    public void write(JsonWriter out, Duration value) throws IOException {
      out.value(value.toNanos());
    }

    @Override
    public Duration read(JsonReader in) throws IOException {
      return Duration.ofNanos(in.nextLong());
    }
  }

  /** Writes an empty value as null. */
  private static final class OptionalAdapter<T> extends TypeAdapter<Optional<T>> {
    private final TypeAdapter<T> values;

    OptionalAdapter(Class<T> type) {
      this.values = new Gson().getAdapter(type);
    }

    @Override
    public void write(JsonWriter out, Optional<T> value) throws IOException {
      if (value.isPresent()) {
        values.write(out, value.get());
      } else {
        out.nullValue();
      }
    }

    @Override
    public Optional<T> read(JsonReader in) throws IOException {
      return Optional.ofNullable(values.read(in));
    }
  }
}
