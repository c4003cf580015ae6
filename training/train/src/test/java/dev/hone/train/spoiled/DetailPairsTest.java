package dev.hone.train.spoiled;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.train.spoiled.SpoiledAnswers.Answer;
import org.junit.jupiter.api.Test;

class DetailPairsTest {
    private static Set<String> changed(String prompt, String... similar) {
        return IntStream.range(0, 200)
                .mapToObj(seed -> ChangedDetail.of(prompt, List.of(similar), new SplittableRandom(seed)))
                .flatMap(Optional::stream).collect(Collectors.toSet());
    }

    @Test
    void eachResultDiffersInOneDetail() {
        assertThat(changed("food: Thai; pets: no; area: north\n", "food: Greek; pets: yes; area: north\n"))
                .containsExactlyInAnyOrder("food: Greek; pets: no; area: north\n",
                        "food: Thai; pets: yes; area: north\n");
    }

    @Test
    void aDetailCanBeAddedOrRemovedAtAnyPlace() {
        assertThat(changed("Name a red fruit", "Name a fruit", "Name a red fruit quickly")).containsExactlyInAnyOrder(
                "Name a fruit", "Name a red fruit quickly");
    }

    @Test
    void aScriptWithoutBlanksHasDetailsToo() {
        assertThat(changed("请写一句关于猫的话。", "请写一句关于狗的话。")).containsExactly("请写一句关于狗的话。");
    }

    @Test
    void unrelatedOrLongPromptsAndOtherSignsGiveNoChange() {
        assertThat(changed("Why is the sky blue?", "How long do I boil the eggs?", "")).isEmpty();
        assertThat(changed("Why is the sky blue?", "why is the sky blue!")).isEmpty();
        assertThat(changed("word ".repeat(300) + "one", "word ".repeat(300) + "two")).isEmpty();
    }

    private static Set<String> losers(BiFunction<Answer, RandomGenerator, Optional<String>> kind, String prompt,
            String answer) {
        return IntStream.range(0, 50)
                .mapToObj(seed -> kind.apply(new Answer(prompt, answer), new SplittableRandom(seed)))
                .flatMap(Optional::stream).collect(Collectors.toSet());
    }

    @Test
    void onlyALaterSentenceWithItsOwnWordOfThePromptIsOmitted() {
        assertThat(losers(DetailPairs::omitted, "name: Ruby; petsAllowed: yes; area: north",
                "Ruby is a cafe. Pets are welcome. Ruby is nice! It is in the north.")).containsExactlyInAnyOrder(
                        "Ruby is a cafe. Ruby is nice! It is in the north.",
                        "Ruby is a cafe. Pets are welcome. Ruby is nice!");
        assertThat(losers(DetailPairs::omitted, "name: Ruby", "Ruby is a cafe.")).isEmpty();
    }

    @Test
    void anEchoReplacesTheFirstWordsUnlessTheAnswerHasItToo() {
        assertThat(losers(DetailPairs::echoed, "Use: dog, ball, run.", "A dog runs after balls."))
                .containsExactlyInAnyOrder("dog, ball, run after balls.", "Use: dog, ball, run balls.");
        assertThat(losers(DetailPairs::echoed, "Dog, ball, run.", "I say dog, ball, run now.")).isEmpty();
        assertThat(losers(DetailPairs::echoed, "Use: dog, ball, run.", "Yes.")).isEmpty();
    }

    @Test
    void theKeywordOfThePromptReplacesAShortAnswerThatLacksIt() {
        List<Sample> rows = Stream
                .of("A big dog. Another word for big:|large", "We ran home. Another word for ran:|rushed",
                        "A cold day. Another word for cold:|ice cold", "A red car. Another word for red:|")
                .map(row -> row.split("\\|", -1))
                .map(row -> Sample.pair(new Passage.Plain(row[0]), new Passage.Plain(row[1]), new Passage.Plain("no")))
                .toList();
        SimilarPrompts prompts = new SimilarPrompts(rows.stream().map(Answer::of).toList(), 1, _ -> false);

        assertThat(IntStream.range(0, 4).mapToObj(row -> new DetailPairs(rows, prompts, 1, true).loser(row, 1)
                .map(loser -> loser.answer().text()).orElse("none"))).containsExactly("big", "ran", "none", "none");
        assertThat(new DetailPairs(rows, prompts, 1, false).loser(0, 1)).isEmpty();
    }
}
