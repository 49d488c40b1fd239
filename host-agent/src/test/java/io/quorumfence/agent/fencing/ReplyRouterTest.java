package io.quorumfence.agent.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.command.ReplyCommand;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplyRouterTest {
    private final ReplyRouter router = new ReplyRouter(1);

    @Test
    void eachCallerGetsItsOwnReplyInAnyOrder() {
        ReplyRouter.Ticket first = router.open();
        ReplyRouter.Ticket second = router.open();
        router.deliver(replyTo(second));
        assertThat(first.reply()).isNotDone();
        router.deliver(replyTo(first));
        assertThat(first.reply()).isCompletedWithValue(replyTo(first));
        assertThat(second.reply()).isCompletedWithValue(replyTo(second));
    }

    @Test
    void forgetsACallerThatWasAnsweredOrHasLeft() {
        ReplyRouter.Ticket answered = router.open();
        ReplyRouter.Ticket left = router.open();
        router.deliver(replyTo(answered));
        left.close();
        List<ReplyCommand> passedOn = new ArrayList<>();
        router.deliver(replyTo(answered), passedOn::add);
        router.deliver(replyTo(left), passedOn::add);
        assertThat(passedOn).containsExactly(replyTo(answered), replyTo(left));
    }

    private static ReplyCommand replyTo(ReplyRouter.Ticket ticket) {
        return new ReplyCommand.ReplyHold(ticket.id());
    }
}
