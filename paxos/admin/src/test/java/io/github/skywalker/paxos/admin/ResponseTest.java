package io.github.skywalker.paxos.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonParser;
import io.github.skywalker.paxos.operations.MachineExceptions;
import io.github.skywalker.util.ExceptionText;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class ResponseTest {

  private static String throughJson(String text, UnaryOperator<String> change) {
    byte[] json = Response.json(Json.write(text)).withTexts(change).content();
    return JsonParser.parseString(new String(json, UTF_8)).getAsString();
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
