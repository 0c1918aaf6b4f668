package io.github.skywalker.examples.torture.node;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.TypeAdapter;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.github.skywalker.api.Layout;
import java.io.IOException;
import java.util.Optional;

/** The JSON of the client port. */
public final class Json {
  /** Writes the optional move of a layout as a move or as null. */
  public static final Gson GSON =
      new GsonBuilder()
          .registerTypeAdapter(
              new TypeToken<Optional<Layout.Move>>() {}.getType(), new OptionalMove())
          .serializeNulls()
          .create();

  private Json() {}

  private static final class OptionalMove extends TypeAdapter<Optional<Layout.Move>> {
    private final TypeAdapter<Layout.Move> moves = new Gson().getAdapter(Layout.Move.class);

    @Override
    public void write(JsonWriter out, Optional<Layout.Move> move) throws IOException {
      moves.write(out, move.orElse(null));
    }

    @Override
    public Optional<Layout.Move> read(JsonReader in) throws IOException {
      return Optional.ofNullable(moves.read(in));
    }
  }
}
