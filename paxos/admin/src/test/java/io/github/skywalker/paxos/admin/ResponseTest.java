package io.github.skywalker.paxos.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonParser;
import io.github.skywalker.paxos.operations.MachineExceptions;
import io.github.skywalker.util.ExceptionText;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class ResponseTest {

  private static String throughJson(String text, UnaryOperator<String> change) {
    byte[] json = Response.json(text).withTexts(change).content();
    return JsonParser.parseString(new String(json, UTF_8)).getAsString();
  }

  @Test
  void valuesWithoutATypeInJsonBecomeNullOrText() {
    List<Object> values =
        Arrays.asList(Double.NaN, 1.5, 1L << 60, null, Duration.ZERO, Map.of(1, "<"));
    assertEquals(
        "[null,1.5,1152921504606846976,null,\"PT0S\",{\"1\":\"\\u003c\"}]",
        new String(Response.json(values).content(), UTF_8));
  }

  @Test
  void onlyTheQuotedExceptionsOfAJsonTextChange() {
    String other = "[[a: b]]\t\"ä\" ";
    String text = other + ExceptionText.quote(new Error("a \"secret\""));

    assertEquals(other + "java.lang.Error", throughJson(text, MachineExceptions::hide));
    assertEquals(
        other + "java.lang.Error: a \"secret\"", throughJson(text, MachineExceptions::show));
  }
}
