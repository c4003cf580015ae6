package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.TokenPrefix;
import dev.hone.model.backbone.VirtualRows;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Prompt tuning (arXiv 2104.08691): learned embeddings before the token embeddings of every sequence.
 *
 * @param table [n, D] float32 or wider; this record owns it
 */
record PromptRows(Decoder decoder, Parameter table) implements AdapterPart, TokenPrefix.Embedded {
    static PromptRows make(Decoder decoder, PromptSpec spec, AdapterBuilder builder) {
        int count = spec.virtualTokens();
        Parameter table = builder.makeWide(PrefixKeys.STORED, Start.normal(1), count, decoder.width());
        if (builder.seed().isPresent()) {
            Optional<int[]> ids = switch (spec.start()) {
                case PromptSpec.Random() -> Optional.empty();
                case PromptSpec.SampledVocabulary() -> Optional
                        .of(sampled(count, decoder.vocabulary(), builder.seed().getAsLong()));
                case PromptSpec.Text(String text, String tokenizer) -> Optional
                        .of(repeated(text, tokenizer, count, decoder.vocabulary()));
            };
            ids.ifPresent(rows -> table.value().copyFrom(decoder.embedded(Tensors.indices(rows).to(decoder.device()))));
        }
        return new PromptRows(decoder, table);
    }

    private static int[] sampled(int count, int vocabulary, long seed) {
        float[] shares = RandomKey.of(seed, PrefixKeys.STORED.hashCode())
                .uniform(0, 1, DType.FLOAT32, Device.CPU, count).toFloats();
        return IntStream.range(0, count)
                .map(i -> Math.min((int) (shares[i] * (double) vocabulary), vocabulary - 1)).toArray();
    }

    private static int[] repeated(String text, String tokenizer, int count, int vocabulary) {
        int[] ids = Tokenizer.load(Path.of(tokenizer)).encodeWithSpecialTokens(text);
        if (ids.length == 0) {
            throw new ModelException("prompt_tuning_init_text \"" + text + "\" has no tokens: expected a text");
        }
        IntStream.of(ids).filter(id -> id >= vocabulary).findFirst().ifPresent(id -> {
            throw new ModelException("token id " + id + " of prompt_tuning_init_text: expected 0 to " + (vocabulary - 1)
                    + ", the model's vocabulary. Use the tokenizer that belongs to this model");
        });
        return IntStream.range(0, count).map(i -> ids[i % ids.length]).toArray();
    }

    @Override public int count() { return (int) table.value().size(0); }

    @Override public Tensor before(Tape tape, Tensor tokens, VirtualRows wide) {
        Tensor both = Tensors.cat(List.of(tokens, table.value().to(tokens.dtype())), 0);
        return tape.record(both.indexSelect(0, wide.sources()), gradient -> {
            if (table.trainable()) { table.accumulateRows(wide.numbers(), gradient.indexSelect(0, wide.learned())); }
            if (tape.requiresGrad(tokens)) { tape.addGradient(tokens, gradient.indexSelect(0, wide.given())); }
        });
    }

    @Override public void turn(boolean on) { decoder.virtual(on ? Optional.of(this) : Optional.empty()); }

    @Override public Stream<Parameter> parameters() { return Stream.of(table); }
}
