package io.quorumfence.agent.vm;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.core.ImageQuestion;
import io.quorumfence.model.recovery.Part;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangedVmsTest {

    @Test
    void aPeerReadsTheQuestionAndLeavesOutACommonBase() throws InvalidMessage {
        var sent = ImageQuestion.about(
                List.of(new Part("path /top", Part.Use.DISK, List.of("id")), Part.of("path /base", Part.Use.BACKING)));

        var question = Messages.readRequest(Messages.tree(Messages.toMap(sent)), ImageQuestion.class);

        assertThat(List.of(
                        Part.of("path /top", Part.Use.BACKING),
                        Part.of("path /base", Part.Use.DISK),
                        new Part("device alias", Part.Use.DISK, List.of("id"))))
                .allMatch(question::concerns);
        assertThat(List.of(Part.of("path /base", Part.Use.BACKING), Part.of("path /other", Part.Use.DISK)))
                .noneMatch(question::concerns);
    }
}
