package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Architecture;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.RelativePositions;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.KeysValues;
import dev.hone.tensor.kernel.KvCache;

/**
 * The layers of an encoder and a decoder (T5, arXiv 1910.10683), for the same packed rows as any decoder. In each
 * sequence, the encoder reads the tokens before the decoder's start token. The start token and all later tokens belong
 * to the decoder. A layer changes only the rows of its side.
 *
 * <p>A cache holds keys and values for cross-attention at the encoder's tokens, and for self-attention at the decoder's
 * tokens.
 */
final class EncoderDecoderStack implements LayerStack {
    private final ModelSpec spec;
    private final Architecture.EncoderDecoder sides;
    private final List<Side> layers;
    private final DType dtype;
    private final Device device;

    /**
     * One layer of the encoder or the decoder.
     *
     * @param crossAttention the cross-attention of a decoder layer
     * @param positionBias learned biases for each distance bucket and head, [buckets, H]. The first layer of each side
     *     holds them for all layers of that side
     * @param end the norm after the encoder's last layer
     */
    private record Side(ResidualLayer layer, Optional<CrossAttention> crossAttention,
            Optional<Parameter> positionBias, Optional<NormLayer> end) implements Layer {
        @Override public TokenCost cost(boolean residualDropout) { return layer.cost(residualDropout); }

        @Override public Stream<Linear> linears() {
            return Stream.concat(layer.linears(), crossAttention.stream().flatMap(CrossAttention::linears));
        }

        @Override public Stream<NormLayer> norms() {
            return Stream.of(layer.norms(), crossAttention.stream().flatMap(each -> each.norms().all()), end.stream())
                    .flatMap(stream -> stream);
        }

        @Override public Stream<Parameter> parameters() {
            return Stream.of(positionBias.stream(), layer.parameters(),
                    crossAttention.stream().flatMap(CrossAttention::parameters),
                    end.stream().flatMap(NormLayer::parameters))
                    .flatMap(stream -> stream);
        }

        @Override
        public Stream<Parameter> current() { return Stream.concat(positionBias.stream(), Layer.super.current()); }
    }

    EncoderDecoderStack(ModelSpec spec, Architecture.EncoderDecoder sides, TensorNames names, ParameterSource source,
            DType dtype, Device device) {
        this.spec = spec;
        this.sides = sides;
        this.dtype = dtype;
        this.device = device;
        this.layers = IntStream.range(0, spec.size().layers()).mapToObj(index -> side(index, names, source)).toList();
    }

    private Side side(int index, TensorNames names, ParameterSource source) {
        TensorNames.Encoder encoder = names.encoder().orElseThrow();
        boolean encodes = index < sides.encoderLayers();
        int sideIndex = encodes ? index : index - sides.encoderLayers();
        TensorNames side = encodes ? names.with(encoder.layer()) : names;
        String prefix = side.layer().prefix().formatted(sideIndex);
        ResidualLayer layer = ResidualLayer.make(sideIndex, spec, side, source);
        Optional<CrossAttention> crossAttention = encodes
                ? Optional.empty()
                : Optional.of(CrossAttention.make(prefix, spec, encoder.reading(), source));
        ParameterSource.Part table = new ParameterSource.Part(prefix + encoder.distances(), sides.buckets(),
                spec.attention().heads());
        Optional<Parameter> positionBias = sideIndex > 0
                ? Optional.empty()
                : Optional.of(source.make(List.of(table), Start.normal(spec.initialDeviation())));
        Optional<NormLayer> end = index == sides.encoderLayers() - 1
                ? Optional.of(NormLayer.make(source, encoder.norm(), spec.size().hidden(), spec.norm()))
                : Optional.empty();
        return new Side(layer, crossAttention, positionBias, end);
    }

    @Override public List<? extends Layer> layers() { return layers; }

    private Parameter positionBias(boolean encoder) {
        return layers.get(encoder ? 0 : sides.encoderLayers()).positionBias.orElseThrow();
    }

    static int bucket(int back, boolean encoder, Architecture.EncoderDecoder sides) {
        return RelativePositions.bucket(back, encoder, sides.buckets(), sides.farthest());
    }

    /** The rows of one side in a pass: their indices among all rows, and their self-attention. */
    private record Rows(Tensor index, PaddedAttention attention, Tensor buckets) {}

    private Rows rows(int[] rows, PaddedAttention.Texts texts, boolean encoder, double dropout) {
        int longest = texts.longest();
        int[] buckets = IntStream.range(0, longest * longest)
                .map(i -> bucket(i / longest - i % longest, encoder, sides)).toArray();
        return new Rows(TokenBatch.index(rows, device),
                PaddedAttention.of(texts, texts, !encoder, spec.attention(), dtype, dropout),
                TokenBatch.index(buckets, device));
    }

    @Override public Pass packed(Tape tape, TokenBatch batch, Optional<Filled> filled) {
        batch.requireSeparate("an encoder's attention is bidirectional");
        int[] starts = batch.starts();
        int[] first = new int[batch.given()]; // the first decoder row of each sequence
        for (int n = 0; n < first.length; n++) { first[n] = decoderStart(batch, n); }
        double dropout = tape.drops() ? spec.dropout().attention() : 0;
        PaddedAttention.Texts readTexts = texts(first.length, n -> first[n] - starts[n]);
        PaddedAttention.Texts writtenTexts = texts(first.length, n -> starts[n + 1] - first[n]);
        Rows read = rows(concat(first.length, n -> IntStream.range(starts[n], first[n])), readTexts, true, dropout);
        Rows written = rows(concat(first.length, n -> IntStream.range(first[n], starts[n + 1])), writtenTexts, false,
                dropout);
        PaddedAttention between = PaddedAttention.of(writtenTexts, readTexts, false, spec.attention(), dtype, dropout);
        Optional<Places> places = filled.map(slots -> new Places(LayerStack.cast(KvCache.class, slots.cache()),
                places(slots, n -> IntStream.range(0, first[n] - starts[n])),
                places(slots, n -> IntStream.range(first[n] - starts[n], starts[n + 1] - starts[n]))));
        return new PackedPass(read, written, between, places);
    }

    /** A pass over packed sequences. Each layer changes the rows of its side. */
    private final class PackedPass implements Pass {
        private final Rows read;
        private final Rows written;
        private final PaddedAttention between;
        private final Optional<Places> places;

        PackedPass(Rows read, Rows written, PaddedAttention between, Optional<Places> places) {
            this.read = read;
            this.written = written;
            this.between = between;
            this.places = places;
        }

        @Override public Tensor layer(Tape tape, Tensor x, int index, ForwardOptions options) {
            Side side = layers.get(index);
            Rows sideRows = side.crossAttention.isPresent() ? written : read;
            Tensor changed = side.layer.forward(tape, Ops.rows(tape, x, sideRows.index),
                    qkv -> selfAttention(tape, qkv, side.layer.index(), sideRows),
                    middle -> crossAttention(tape, side, x, middle), options);
            if (side.end.isPresent()) {
                changed = Ops.dropout(tape, side.end.get().apply(tape, changed), spec.dropout().embedding());
            }
            return Ops.replaceRows(tape, x, sideRows.index, changed);
        }

        private Tensor selfAttention(Tape tape, Tensor qkv, int layer, Rows sideRows) {
            boolean encoder = sideRows == read;
            if (!encoder) { places.ifPresent(cache -> cache.fill(layer, cache.written, qkv, spec.attention())); }
            return sideRows.attention.attend(tape, List.of(qkv),
                    Optional.of(Ops.embedding(tape, positionBias(encoder), sideRows.buckets)));
        }

        /** @param x all rows, of which the encoder's are final */
        private Tensor crossAttention(Tape tape, Side side, Tensor x, Tensor middle) {
            if (side.crossAttention.isEmpty()) { return middle; }
            CrossAttention cross = side.crossAttention.get();
            Tensor keysValues = cross.keysValues().apply(tape, Ops.rows(tape, x, read.index));
            places.ifPresent(cache -> cache.fill(side.layer.index(), cache.read, keysValues, spec.attention()));
            return cross.forward(tape, middle,
                    queries -> between.attend(tape, List.of(queries, keysValues), Optional.empty()));
        }
    }

    /**
     * Returns the first decoder row: the last start token before the first token with a loss. Earlier start tokens
     * belong to the prompt. Without a loss, the last start token in the sequence counts.
     */
    private int decoderStart(TokenBatch batch, int sequence) {
        int from = batch.starts()[sequence];
        int to = batch.starts()[sequence + 1];
        int[] ids = batch.packed().ids();
        float[] weight = batch.packed().weight();
        int learned = IntStream.range(from, to).filter(row -> weight[row] != 0).findFirst().orElse(to);
        int start = IntStream.range(from, learned).filter(row -> ids[row] == sides.start()).reduce((a, b) -> b)
                .orElse(to);
        if (start == to && IntStream.range(from, to).anyMatch(row -> ids[row] == sides.start())) {
            throw new ModelException(
                    "the row has a loss on input tokens of the encoder: expected a loss only on the answer"
                            + " (completion_only_loss: true)");
        }
        if (start == from || start == to) {
            throw new ModelException("a row " + (start == to ? "without an answer" : "without a prompt") + " ("
                    + (to - from)
                    + " tokens): an encoder-decoder needs a prompt and an answer, separated by token "
                    + sides.start() + " (decoder_start_token_id), as in the chat template t5. Give rows with a"
                    + " prompt and a completion instead of plain texts, and turn off packing");
        }
        return start;
    }

    private PaddedAttention.Texts texts(int count, IntUnaryOperator length) {
        return PaddedAttention.Texts.of(IntStream.range(0, count).map(length).toArray(), device);
    }

    private static int[] concat(int count, IntFunction<IntStream> each) {
        return IntStream.range(0, count).mapToObj(each).flatMapToInt(rows -> rows).toArray();
    }

    /** The cache positions for keys and values of each side. */
    private record Places(KvCache cache, Tensor read, Tensor written) {
        /** @param projected its last columns are the keys and the values */
        void fill(int layer, Tensor places, Tensor projected, ModelSpec.Attention spec) {
            List<Tensor> all = PaddedAttention.columns(List.of(projected), (long) spec.heads() * spec.headSize());
            cache.write(layer, places, all.get(all.size() - 2), all.getLast());
        }
    }

    private static Tensor places(Filled slots, IntFunction<IntStream> positions) {
        return LayerStack.cast(KvCache.class, slots.cache()).places(
                concat(slots.count(), n -> positions.apply(n).map(any -> slots.first() + n)),
                concat(slots.count(), positions));
    }

    /** Always false: more tokens would belong to the encoder, which reads all its tokens together. */
    @Override public boolean lengthens() { return false; }

    @Override public Pass extend(Tape tape, TokenBatch rows, DecodeCache cache, int slot, int past) {
        throw new IllegalStateException("an encoder's input cannot be extended: read the whole sequence again");
    }

    @Override public Step step(DecodeCache cache, Tensor ids, Tensor positions, Tensor rotary) {
        KvCache keysValues = LayerStack.cast(KvCache.class, cache);
        int rows = cache.batch();
        int room = keysValues.room();
        int heads = spec.attention().heads();
        int[] newest = cache.newest();
        float[] written = new float[rows * room];
        float[] read = new float[rows * room];
        int[] buckets = new int[rows * room];
        for (int i = 0; i < written.length; i++) {
            int row = i / room;
            int at = i % room;
            int start = Math.max(0, cache.prompt(row) - 1);
            written[i] = at >= start && at <= newest[row] ? 0 : Float.NEGATIVE_INFINITY;
            read[i] = at < Math.max(1, start) ? 0 : Float.NEGATIVE_INFINITY; // an idle row needs a key, too
            buckets[i] = bucket(newest[row] - at, false, sides);
        }
        Tensor places = keysValues.places(IntStream.range(0, rows).toArray(), newest);
        Tensor ofWritten = mask(written, rows, room).add(Ops.embedding(Tape.inference(), positionBias(false),
                TokenBatch.index(buckets, device)).view(rows, room, heads).transpose(1, 2).unsqueeze(2));
        Tensor ofRead = mask(read, rows, room);
        Pass pass = new StepPass(layers, keysValues, places, ofWritten, ofRead);
        return (first, count) -> pass;
    }

    /** A pass over one new token of every row, with the masks of self-attention and cross-attention. */
    private record StepPass(List<Side> layers, KvCache cache, Tensor places, Tensor ofWritten,
            Tensor ofRead) implements Pass {
        @Override public Tensor layer(Tape tape, Tensor x, int index, ForwardOptions options) {
            Side side = layers.get(index);
            if (side.crossAttention.isEmpty()) { return x; }
            return side.layer.forward(tape, x, qkv -> selfAttention(qkv, side.layer.index()),
                    middle -> crossAttention(tape, side, middle), options);
        }

        private Tensor selfAttention(Tensor qkv, int layer) {
            List<Tensor> all = PaddedAttention.columns(List.of(qkv), qkv.size(1) / 3);
            cache.write(layer, places, all.get(1), all.get(2));
            return attend(all.getFirst(), cache.heads(layer, 0, cache.batch()), ofWritten);
        }

        private Tensor crossAttention(Tape tape, Side side, Tensor middle) {
            KeysValues kept = cache.heads(side.layer.index(), 0, cache.batch());
            return side.crossAttention.orElseThrow().forward(tape, middle, queries -> attend(queries, kept, ofRead));
        }
    }

    /** [rows, 1, 1, room]. */
    private Tensor mask(float[] values, int rows, int room) {
        return Tensors.of(values).view(rows, 1, 1, room).to(device).to(dtype);
    }

    /** Attention from one query per row to all cached positions. */
    private static Tensor attend(Tensor queries, KeysValues kept, Tensor mask) {
        long rows = queries.size(0);
        long heads = kept.keys().size(0) / rows;
        Tensor scores = queries.reshape(rows * heads, 1, -1).bmm(kept.keys().transpose(1, 2)); // [rows·H, 1, room]
        Tensor weights = scores.view(rows, heads, 1, -1).add(mask).softmax(-1);
        return weights.reshape(scores.shape()).bmm(kept.values()).reshape(rows, -1);
    }

    private AttentionShape cached() {
        return new AttentionShape(spec.attention().heads(), spec.attention().heads(), spec.attention().headSize(),
                Collections.nCopies(spec.size().layers() - sides.encoderLayers(), 0));
    }

    @Override public KvCache cache(int slots, int capacity, int before) {
        return KvCache.plain(cached(), slots, capacity, before, dtype, device);
    }

    @Override public long cacheBytes(int tokens) { return KvCache.slotBytes(cached(), tokens, dtype); }

    @Override
    public long cachedPerToken() { return 2L * cached().windows().size() * cached().keyHeads() * cached().size(); }

    @Override public String splitLimit() { return "The layers have cross-attention, which cannot be split."; }

    @Override public boolean sharesPrefixes() { return false; }

    @Override public void virtual(Optional<TokenPrefix> tokens) {
        if (tokens.isPresent()) {
            throw new ModelException(
                    "an encoder-decoder supports neither prompt nor prefix tuning: expected LoRA (train_mode:"
                            + " lora) or a model without an encoder");
        }
    }
}
