package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.BatchReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;

/**
 * COMET (Rei et al. 2020, arXiv 2009.09025): a trained model predicts the quality of a translation from its source and
 * a reference. Reference-free checkpoints read only the source. With several references, the highest score counts.
 */
public final class Comet implements BatchReward, AutoCloseable {
    private final CometModel model;
    private final String source;
    private final String fact;

    /** COMET as a reward. */
    @SettingGroup("comet")
    public record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Folder of a COMET regression model, with"
                    + " hparams.yaml and checkpoints/model.ckpt.")
            Path path,
            @Setting(value = "source", doc = "Column with the text that was translated; empty = the prompt.")
            String source,
            @Setting(doc = "Column with the reference, or a JSON list of references. Default: answer, or none for a"
                    + " reference-free model.")
            Optional<String> fact,
            @Setting(names = Setting.Names.TOKENIZER, doc = "Model with the configuration and tokenizer of the encoder;"
                    + " its weights are not read. Default: pretrained_model in hparams.yaml.")
            Optional<Path> encoder,
            @Setting(value = "auto", doc = "auto, cpu, cuda or cuda:N.")
            String device) implements RewardSpec {
        @Override public Comet open() { return new Comet(this); }
    }

    private Comet(Settings settings) {
        this.source = settings.source();
        this.fact = settings.fact().orElse("answer");
        try (CometCheckpoint checkpoint = CometCheckpoint.open(settings.path())) {
            new Checks().require(checkpoint.readsReference() || settings.fact().isEmpty(), "fact", fact,
                    "no value for " + settings.path(), "This model is reference-free: remove fact.").done();
            checkpoint.choice("encoder_model", "XLM-RoBERTa");
            checkpoint.choice("pool", "avg");
            this.model = new CometModel(checkpoint, settings.encoder().orElseGet(checkpoint::encoder),
                    settings.device());
        }
    }

    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        List<List<List<String>>> samples = inputs.stream().map(this::samples).toList();
        double[] predicted = model.scores(samples.stream().flatMap(List::stream).toList());
        List<Score> scores = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < inputs.size(); i++) {
            OptionalDouble best = Arrays.stream(predicted, first, first + samples.get(i).size()).max();
            scores.add(best.isPresent() ? Score.of(best.getAsDouble()) : missing(inputs.get(i)));
            first += samples.get(i).size();
        }
        return scores;
    }

    private Optional<String> source(RewardInput input) {
        return source.isEmpty() ? Optional.of(input.prompt()) : References.text(input, source);
    }

    /** Returns the model's inputs for a row: one for each reference, and none if a column is missing. */
    private List<List<String>> samples(RewardInput input) {
        return source(input).map(text -> model.readsReference()
                ? References.of(input, fact).stream().map(reference -> List.of(input.answer(), text, reference))
                        .toList()
                : List.of(List.of(input.answer(), text))).orElse(List.of());
    }

    private Score missing(RewardInput input) {
        return source(input).isPresent()
                ? References.missing(fact)
                : Score.unusable("the row has no column " + source + ", expected the text that was translated: name"
                        + " its column with comet(source=COLUMN)");
    }

    @Override public void close() { model.close(); }
}
