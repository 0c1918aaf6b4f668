package io.github.skywalker.network.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.util.HeldBytes;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** The disk has lost an output or an answer that waited for its receiver. Rule Q12. */
final class UnreadableOutputTest {
  private int owners = 1;

  private final HeldBytes lost =
      new HeldBytes() {
        @Override
        public int length() {
          return 5_000;
        }

        @Override
        public boolean isOnHeap() {
          return false;
        }

        @Override
        public byte[] read() throws IOException {
          throw new IOException("bad sector");
        }

        @Override
        public byte[] read(int offset, int length) throws IOException {
          return read();
        }

        @Override
        public Executor reader() {
          return Runnable::run;
        }

        @Override
        public void retain() {
          owners++;
        }

        @Override
        public void release() {
          owners--;
        }
      };

  @Test
  void aLocalProposalIsStillReportedAsExecuted() {
    ProposeResult result =
        HeldOutputs.read(new ProposeResult(Status.OK, 7, lost, Optional.empty(), "", true, false));
    assertEquals(Status.OK, result.status());
    assertEquals(7, result.instance());
    assertNull(result.output());
    assertEquals("the output is lost: bad sector", result.detail());
    assertEquals(0, owners);
  }

  @Test
  void aLocalQueryFails() {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    HeldOutputs.complete(answer, lost);
    Throwable failure = assertThrows(CompletionException.class, answer::join).getCause();
    assertEquals(Status.OVERLOADED, assertInstanceOf(NodeException.class, failure).status());
    assertEquals(0, owners);
  }

  @Test
  void aClientRepeatsAQueryButNoProposal() {
    assertEquals(GroupReply.Kind.RETRY, kindOfReplyTo(0));
    assertEquals(GroupReply.Kind.OUTPUT_LOST, kindOfReplyTo(1));
  }

  private GroupReply.Kind kindOfReplyTo(long sequence) {
    GroupReply message = GroupReply.newBuilder().setSequence(sequence).build();
    return new OutgoingReply(message, lost, ended -> {}).read().getKind();
  }
}
