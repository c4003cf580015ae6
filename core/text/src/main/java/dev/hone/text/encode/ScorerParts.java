package dev.hone.text.encode;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.PartsEncoder.Parts;
import dev.hone.text.encode.ScorerInput.Format;
import dev.hone.text.encode.ScorerInput.Mark;

/**
 * Applies a {@link ScorerInput} to the texts and tokens of a row.
 *
 * @param observer sees each row before it changes
 */
record ScorerParts(ScorerInput input, PartsEncoder parts, Consumer<Sample> observer) {
    ScorerParts {
        requireToken(input.beginToken(), parts.tokenizer().vocabulary().bos(), "begin_token", "bos_token");
        requireToken(input.endToken(), parts.tokenizer().vocabulary().eos(), "end_token", "eos_token");
    }

    private static void requireToken(Mark mark, OptionalInt token, String key, String role) {
        if (mark == Mark.ALWAYS && token.isEmpty()) {
            throw new DataException(ScorerInput.KEY + " has " + key + "=always, but the tokenizer has no such token:"
                    + " remove this value, or name " + role + " in tokenizer_config.json");
        }
    }

    /** The texts that the model reads. */
    Sample texts(Sample given) {
        observer.accept(given);
        Sample sample = input.systemPrompts() ? given : withoutSystem(given);
        if (input.format() != Format.TEMPLATE) { sample = map(sample, each -> new Passage.Plain(each.text())); }
        if (parts.renderer() == null && parts.plain().trailing().length > 0) {
            sample = map(sample, ScorerParts::joined);
        }
        if (!input.prefix().isEmpty()) {
            sample = sample.prompt().text().isEmpty()
                    ? sample.withAnswers(sample.answers().stream().map(this::prefixed).toList())
                    : sample.withPrompt(prefixed(sample.prompt()));
        }
        return input.lowerCase()
                ? map(sample, each -> changed(each, _ -> true, text -> text.toLowerCase(Locale.ROOT)))
                : sample;
    }

    /** An encoder has no template, so it reads the turns of a dialogue and their calls as the lines of one text. */
    private static Passage joined(Passage passage) {
        if (!(passage instanceof Passage.Dialogue dialogue)) { return passage; }
        return new Passage.Plain(dialogue.messages().stream()
                .flatMap(turn -> Stream.concat(Stream.of(turn.content()).filter(text -> !text.isEmpty()),
                        turn.toolCalls().stream().map(call -> call.name() + " " + call.arguments())))
                .collect(Collectors.joining("\n")));
    }

    static Sample map(Sample sample, UnaryOperator<Passage> change) {
        return sample.withPrompt(change.apply(sample.prompt()))
                .withAnswers(sample.answers().stream().map(change).toList());
    }

    private Passage prefixed(Passage passage) {
        long first = passage.messages().stream().takeWhile(turn -> turn.role() == Role.SYSTEM).count();
        return changed(passage, turn -> turn == first, input.prefix()::concat);
    }

    private static Passage changed(Passage passage, IntPredicate turns, UnaryOperator<String> change) {
        if (!(passage instanceof Passage.Dialogue dialogue)) { return new Passage.Plain(change.apply(passage.text())); }
        return dialogue.with(IntStream.range(0, dialogue.messages().size()).mapToObj(i -> {
            Message turn = dialogue.messages().get(i);
            return turns.test(i) ? new Message(turn.role(), change.apply(turn.content()), turn.extras()) : turn;
        }).toList());
    }

    /** @param sample a result of {@link #texts} */
    Parts encode(Sample sample) {
        try {
            Parts joined = inFormat(sample);
            return new Parts(begun(joined.prompt()), joined.answers().stream().map(this::ended).toList(), false);
        } catch (TemplateException refused) {
            Sample reduced = withoutSystem(sample);
            if (reduced.prompt().equals(sample.prompt())) { throw refused; }
            inFormat(reduced); // throws if the template has another reason
            throw new TemplateException("the scorer's chat template refuses the system message. Leave it out with "
                    + ScorerInput.KEY + " system_prompts=false. For --reward_model, add \"scorer_input\":"
                    + " {\"system_prompts\": false} to its config.json. " + refused.getMessage(), refused);
        }
    }

    private static Sample withoutSystem(Sample sample) {
        return sample.prompt() instanceof Passage.Dialogue prompt
                ? sample.withPrompt(
                        prompt.with(prompt.messages().stream().filter(turn -> turn.role() != Role.SYSTEM).toList()))
                : sample;
    }

    private Parts inFormat(Sample sample) {
        if (!input.frame().isEmpty()) { return parts.framed(input.frame(), sample.prompt(), sample.answers()); }
        return input.format() == Format.PAIR && !sample.prompt().isBlank()
                ? pair(sample)
                : parts.encode(sample.prompt(), sample.answers(), input.wholeText());
    }

    private Parts pair(Sample sample) {
        return new Parts(parts.plain().firstOfPair(sample.prompt().text()), sample.answers().stream()
                .map(answer -> Parts.Answer.whole(parts.plain().answer(parts.tokenizer().encode(answer.text()))))
                .toList(), false);
    }

    /** Adds or removes the begin token of a prompt. */
    int[] begun(int[] ids) {
        int[] mark = tokens(input.beginToken(), parts.plain().leading(), parts.tokenizer().vocabulary().bos());
        boolean present = PlainTokens.startsWith(ids, mark);
        if (input.beginToken() == Mark.NEVER) { return Arrays.copyOfRange(ids, present ? mark.length : 0, ids.length); }
        return present ? ids : PlainTokens.concat(mark, ids);
    }

    /** Adds or removes the end token of an answer. An empty answer keeps it, because a score needs a token. */
    private Parts.Answer ended(Parts.Answer answer) {
        int[] mark = tokens(input.endToken(), parts.plain().trailing(), parts.tokenizer().vocabulary().eos());
        int[] ids = answer.ids();
        int before = ids.length - mark.length;
        boolean present = before >= 0 && Arrays.equals(ids, before, ids.length, mark, 0, mark.length);
        if (input.endToken() == Mark.NEVER) {
            return present && before > 0
                    ? new Parts.Answer(Arrays.copyOf(ids, before), Arrays.copyOf(answer.weight(), before))
                    : answer;
        }
        if (input.endToken() == Mark.OPENRLHF) { return answer.endingAs(parts.plain().withLastEnd(ids)); }
        return present ? answer : answer.endingAs(PlainTokens.concat(ids, mark));
    }

    private int[] tokens(Mark mark, int[] added, OptionalInt named) {
        if (mark == Mark.AUTO || mark == Mark.TOKENIZER && !input.frame().isEmpty()) { return new int[0]; }
        return mark == Mark.TOKENIZER || added.length > 0 ? added : named.stream().toArray();
    }
}
