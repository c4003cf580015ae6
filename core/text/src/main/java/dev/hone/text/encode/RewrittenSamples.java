package dev.hone.text.encode;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.WrittenTurns;

/**
 * Detects texts that already went through a chat template and restores their messages, so that the template is not
 * applied twice.
 */
public final class RewrittenSamples {
    private static final Pattern OPENING = Pattern.compile("(?:<[^<>\\s]+>\\s*)+");

    private final WrittenTurns written;

    RewrittenSamples(ConversationRenderer renderer) { this.written = WrittenTurns.of(renderer); }

    /** A warning with the number of such samples; empty if there are none. */
    public static Optional<String> warning(Dataset dataset, Optional<ChatTemplate> template) {
        if (template.isEmpty()) { return Optional.empty(); }
        RewrittenSamples samples = new RewrittenSamples(ConversationRenderer.ofTexts(template.get()));
        List<Sample> found = dataset.samples().parallelStream()
                .filter(sample -> !samples.plain(sample).equals(sample)).toList();
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(String.format(Locale.ROOT,
                        "%,d of %,d rows already went through a chat template, the first %s. Its markers were removed,"
                                + " so that the template is not applied twice; set chat_template: none to train on"
                                + " these texts as they are",
                        found.size(), dataset.size(), found.getFirst().origin()));
    }

    /** The sample with the messages that its texts contain; the same sample for ordinary texts. */
    Sample plain(Sample sample) {
        if (!(sample.prompt() instanceof Passage.Dialogue prompt)) { return compared(sample); }
        List<Message> before = withoutOpened(turns(prompt.messages()));
        List<List<Message>> answers = sample.answers().stream().map(answer -> turns(answer.messages())).toList();
        // an answer that repeats its prompt, as in rows without a column for the prompt
        List<Message> shared = shared(answers);
        List<Message> turns = Stream.concat(before.stream(), shared.stream()).toList();
        if (turns.equals(prompt.messages()) && IntStream.range(0, answers.size())
                .allMatch(i -> answers.get(i).equals(sample.answers().get(i).messages()))) {
            return sample;
        }
        return new Sample(prompt.with(turns), answers.stream()
                .<Passage>map(answer -> new Passage.Dialogue(answer.subList(shared.size(), answer.size()))).toList(),
                sample.numbers(), sample.fields(), sample.origin());
    }

    /** For compared answers that are texts with their prompts; a single text does not change. */
    private Sample compared(Sample sample) {
        if (sample.numbers().isEmpty()) { return sample; }
        List<List<Message>> texts = sample.answers().stream()
                .map(answer -> written.read(sample.prompt().text() + answer.text()).orElse(List.of())).toList();
        List<Message> shared = shared(texts);
        return shared.isEmpty()
                ? sample
                : new Sample(new Passage.Dialogue(shared), texts.stream()
                        .<Passage>map(turns -> new Passage.Dialogue(List.of(turns.getLast()))).toList(),
                        sample.numbers(), sample.fields(), sample.origin());
    }

    /** The template opens a reply itself, with its thinking block. */
    private static List<Message> withoutOpened(List<Message> turns) {
        boolean opened = turns.size() > 1 && turns.getLast().role() == Role.ASSISTANT
                && OPENING.matcher(turns.getLast().content()).matches();
        return opened ? turns.subList(0, turns.size() - 1) : turns;
    }

    /** The messages before the last one, if they are the same for all answers and begin with a question. */
    private static List<Message> shared(List<List<Message>> answers) {
        if (answers.isEmpty() || answers.getFirst().size() < 2
                || answers.getFirst().getFirst().role() == Role.ASSISTANT) {
            return List.of();
        }
        List<Message> shared = answers.getFirst().subList(0, answers.getFirst().size() - 1);
        return answers.stream().allMatch(answer -> answer.size() == shared.size() + 1
                && answer.subList(0, shared.size()).equals(shared)) ? shared : List.of();
    }

    private List<Message> turns(List<Message> messages) {
        return messages.stream().flatMap(message -> turns(message, messages.size() == 1)).toList();
    }

    /** @param alone whether the message can contain several turns */
    private Stream<Message> turns(Message message, boolean alone) {
        Optional<List<Message>> read = written.read(message.content());
        boolean same = read.isPresent() && read.get().size() == 1 && read.get().getFirst().role() == message.role();
        if (same || read.isPresent() && alone && read.get().size() > 1) {
            return same
                    ? Stream.of(new Message(message.role(), read.get().getFirst().content(), message.extras()))
                    : read.get().stream();
        }
        if (message.role() != Role.ASSISTANT) { return Stream.of(message); }
        String words = written.withoutEnd(message.content());
        return Stream.of(words.equals(message.content())
                ? message
                : new Message(message.role(), words.strip(), message.extras()));
    }
}
