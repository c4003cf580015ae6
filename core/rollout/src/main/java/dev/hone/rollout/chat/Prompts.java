package dev.hone.rollout.chat;

import module java.base;
import dev.hone.decision.LongTexts;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Role;
import dev.hone.text.Span;
import dev.hone.text.TemplateException;
import dev.hone.text.TextSources;
import dev.hone.text.encode.PlainTokens;
import dev.hone.text.image.ImageTokenizer;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Converts conversations to tokens. Only the template can produce special tokens. If a message contains the name of a
 * special token, it is encoded as plain text, so it cannot end a turn or start another one.
 */
record Prompts(Tokenizer tokenizer, Optional<ChatTemplate> template, Pattern special, int positions) {
    static Prompts of(Tokenizer tokenizer, Optional<ChatTemplate> template, int positions) {
        return new Prompts(tokenizer, template, tokenizer.vocabulary().specialNames(), positions);
    }

    /**
     * A prompt as text. It must be split at {@code cuts} before encoding, so that messages contain no special tokens.
     */
    record Written(String text, List<Integer> cuts) {}

    /**
     * Encodes the end of a rendered conversation.
     *
     * @param messages that were rendered
     * @param from index of the first character
     */
    int[] encode(RenderedText rendered, List<Message> messages, int from) {
        PromptTooLongException.refuseLong(tokenizer, rendered.text().substring(from), positions);
        return encode(new Written(rendered.text().substring(from), cuts(rendered, messages).stream()
                .filter(cut -> cut > from).map(cut -> cut - from).toList()));
    }

    /**
     * Renders a conversation. If the template refuses or omits a system message after the first message, all system
     * messages become one first message.
     */
    Written write(ChatRequest request) {
        List<Message> messages = request.messages();
        // shorter messages are checked after the rendering, because a template can drop their reasoning
        messages.forEach(message -> {
            if (message.content().length() > LongTexts.MOST) {
                PromptTooLongException.refuseLong(tokenizer, message.content(), positions);
            }
        });
        List<Message> later = messages.stream().skip(1).filter(message -> message.role() == Role.SYSTEM).toList();
        try {
            Written written = write(request, messages);
            if (later.stream().allMatch(message -> written.text.contains(message.content().strip()))) {
                return written;
            }
        } catch (TemplateException refused) {
            if (later.isEmpty()) { throw refused; }
        }
        Message system = Message.system(messages.stream().filter(message -> message.role() == Role.SYSTEM)
                .map(Message::content).collect(Collectors.joining("\n\n")));
        return write(request,
                Stream.concat(Stream.of(system), messages.stream().filter(message -> message.role() != Role.SYSTEM))
                        .toList());
    }

    private Written write(ChatRequest request, List<Message> messages) {
        ChatTemplate chosen = template.orElseThrow(() -> new DataException("the model has no chat template, which"
                + " conversations need: choose one with chat_template, or ask for a completion of plain text"));
        List<?> tools = request.choice() == ChatRequest.ToolChoice.NONE ? List.of() : request.tools();
        messages.forEach(message -> ImageTokenizer.requireSupport(tokenizer, message.content()));
        UnwrittenTools.check(chosen, messages, tools);
        RenderedText rendered = request.continues()
                ? chosen.render(messages, new ChatTemplate.Options(false, true, tools, request.variables()))
                : ConversationRenderer.ofTexts(chosen).withTools(tools).withVariables(request.variables())
                        .render(messages, true);
        PromptTooLongException.refuseLong(tokenizer, rendered.text(), positions);
        return new Written(rendered.text(), cuts(rendered, messages));
    }

    /** The positions after the first character of each special token's name in a message. */
    private List<Integer> cuts(RenderedText rendered, List<Message> messages) {
        List<Span> contents = rendered.sources().pieces().isEmpty()
                ? messages.stream().map(Message::content).filter(content -> rendered.text().contains(content))
                        .map(content -> new Span(rendered.text().indexOf(content),
                                rendered.text().indexOf(content) + content.length()))
                        .toList()
                : rendered.sources().pieces().stream().map(TextSources.Piece::span).toList();
        List<Integer> cuts = new ArrayList<>();
        Matcher marks = special.matcher(rendered.text());
        while (marks.find()) {
            int start = marks.start();
            if (contents.stream().anyMatch(span -> span.start() <= start && start < span.end())) {
                cuts.add(start + 1);
            }
        }
        return cuts;
    }

    /** Encodes a prompt with the beginning of a reply. As in training, no token crosses the end of the prompt. */
    int[] encode(Written prompt, String added) {
        int[] ids = encode(prompt);
        if (added.isEmpty()) { return ids; }
        int[] joined = encode(new Written(prompt.text + added, prompt.cuts));
        return PlainTokens.startsWith(joined, ids)
                ? joined
                : IntStream.concat(Arrays.stream(ids), Arrays.stream(tokenizer.encode(added))).toArray();
    }

    int[] encode(Written prompt) {
        IntStream.Builder ids = IntStream.builder();
        int from = 0;
        for (int cut : Stream.concat(prompt.cuts.stream(), Stream.of(prompt.text.length())).toList()) {
            Arrays.stream(tokenizer.encode(prompt.text.substring(from, cut))).forEach(ids);
            from = cut;
        }
        return ids.build().toArray();
    }
}
