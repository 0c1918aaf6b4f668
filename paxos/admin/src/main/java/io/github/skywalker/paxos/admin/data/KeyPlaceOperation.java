package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonObject;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.records.RecordCodec;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Returns a {@link KeyPlace}, for the command {@code restore-key}. */
public final class KeyPlaceOperation implements DataOperation {
  private static final RecordCodec<KeyPlace> CODEC = RecordCodec.of(KeyPlace.class);

  KeyPlaceOperation() {}

  @Override
  public String name() {
    return "key-place";
  }

  @Override
  public List<String> parameters() {
    return List.of("name", "key");
  }

  @Override
  public CompletableFuture<JsonObject> run(Node node, Arguments given) {
    byte[] place = CODEC.encode(KeyPlace.of(node, given));
    return CompletableFuture.completedFuture(
        Json.of("place", Base64.getEncoder().encodeToString(place)));
  }

  /** Returns the place in an answer. */
  public static KeyPlace read(JsonObject answer) throws IOException {
    return CODEC.decode(Base64.getDecoder().decode(Json.text(answer, "place")));
  }
}
