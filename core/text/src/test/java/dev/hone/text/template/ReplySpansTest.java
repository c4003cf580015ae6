package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Role;
import dev.hone.text.Span;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplySpansTest {
    @ParameterizedTest
    @EnumSource(value = TestRenderer.Marks.class, names = {"NONE", "WITH_END"})
    void aReplyOfWeightZeroIsContext(TestRenderer.Marks marks) {
        TestRenderer renderer = new TestRenderer("<end>", marks);
        Message wrong = new Message(Role.ASSISTANT, "Lyon", Map.of("weight", 0));
        Message right = new Message(Role.ASSISTANT, "Paris", Map.of("weight", 1));
        List<Message> talk = List.of(Message.user("Capital?"), wrong, Message.user("Sure?"), right);
        assertThat(learned(renderer, talk, ReplySpans::all)).containsExactly("Paris<end>");
        assertThat(learned(renderer, talk, ReplySpans::last)).containsExactly("Paris<end>");
        assertThat(learned(renderer, talk.subList(0, 2), ReplySpans::last)).isEmpty();
    }

    private static List<String> learned(TestRenderer renderer, List<Message> talk,
            Function<ReplySpans, List<Span>> which) {
        RenderedText text = renderer.render(talk, false);
        return which.apply(new ReplySpans(renderer, talk, text)).stream()
                .map(span -> text.text().substring(span.start(), span.end()).strip()).toList();
    }
}
