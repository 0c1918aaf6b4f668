package io.github.skywalker.examples.torture.node;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.TypeAdapter;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON of the client port. */
public final class Json {
  /** Also writes and reads the optional parts and the times of a layout. */
  public static final Gson GSON =
      new GsonBuilder()
          .registerTypeAdapterFactory(Json::ofOptional)
          .registerTypeAdapter(Duration.class, new DurationAdapter())
          .serializeNulls()
          .create();

  private Json() {}

  @SuppressWarnings("unchecked") // T is the type Optional.
  private static <T> @Nullable TypeAdapter<T> ofOptional(Gson gson, TypeToken<T> type) {
    if (type.getRawType() != Optional.class) {
      return null;
    }
    Type value = ((ParameterizedType) type.getType()).getActualTypeArguments()[0];
    return (TypeAdapter<T>) new OptionalAdapter<>(gson.getAdapter(TypeToken.get(value)));
  }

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

    OptionalAdapter(TypeAdapter<T> values) {
      this.values = values;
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
      return Optional.ofNullable(values.nullSafe().read(in));
    }
  }
}
