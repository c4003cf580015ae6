package dev.hone.text.encode;

import module java.base;
import dev.hone.decision.LongTexts;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;

/** Measures very long samples before a chat template renders them. */
public final class LongSamples {
    private LongSamples() {}

    /** The characters of the prompt with its longest answer. */
    public static long characters(Sample sample) {
        return characters(sample.prompt())
                + sample.answers().stream().mapToLong(LongSamples::characters).max().orElse(0);
    }

    /** @throws DataException for a row that no tokenizer reads */
    public static void requireReadable(Sample sample) {
        if (characters(sample) > LongTexts.MOST) {
            throw new DataException(sample.origin() + ": the row has " + characters(sample) + " characters, expected at"
                    + " most " + LongTexts.MOST + ": shorten or remove it");
        }
    }

    private static long characters(Passage passage) { return texts(passage).mapToLong(String::length).sum(); }

    static String text(Sample sample) {
        return Stream.concat(Stream.of(sample.prompt()), sample.answers().stream()).flatMap(LongSamples::texts)
                .collect(Collectors.joining());
    }

    private static Stream<String> texts(Passage passage) {
        return passage instanceof Passage.Plain(String text)
                ? Stream.of(text)
                : passage.messages().stream().map(Message::content);
    }

}
