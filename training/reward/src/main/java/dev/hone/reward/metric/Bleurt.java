package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.BatchReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;

/**
 * BLEURT (Sellam et al. 2020, arXiv 2004.04696): a text encoder reads a reference and an answer, and predicts a rating.
 * With several references, the highest rating counts.
 */
public final class Bleurt implements BatchReward, AutoCloseable {
    private final TextPairs model;
    private final String fact;

    /** BLEURT as a reward. */
    @SettingGroup("bleurt")
    public record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "BLEURT checkpoint in the format of"
                    + " transformers: a text encoder with one output.")
            Path path,
            @Setting(value = "answer", doc = "Column with the reference, or a JSON list of references.")
            String fact,
            @Setting(value = "auto", doc = "auto, cpu, cuda or cuda:N.")
            String device) implements RewardSpec {
        @Override public Bleurt open() { return new Bleurt(this); }
    }

    private Bleurt(Settings settings) {
        this.fact = settings.fact();
        this.model = TextPairs.open(settings.path(), settings.device(), labels -> labels.size() == 1,
                "a text encoder with one output", "Choose a BLEURT checkpoint in the format of transformers.");
    }

    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        List<List<List<String>>> pairs = inputs.stream().map(input -> References.of(input, fact).stream()
                .map(reference -> List.of(reference, input.answer())).toList()).toList();
        List<double[]> ratings = model.logits(pairs.stream().flatMap(List::stream).toList());
        List<Score> scores = new ArrayList<>();
        int first = 0;
        for (List<List<String>> answerPairs : pairs) {
            OptionalDouble best = ratings.subList(first, first + answerPairs.size()).stream()
                    .mapToDouble(each -> each[0])
                    .max();
            scores.add(best.isPresent() ? Score.of(best.getAsDouble()) : References.missing(fact));
            first += answerPairs.size();
        }
        return scores;
    }

    @Override public void close() { model.close(); }
}
