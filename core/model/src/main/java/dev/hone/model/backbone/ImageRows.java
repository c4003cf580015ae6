package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.layer.RowOps;
import dev.hone.model.vision.VisionSpec;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.image.ImageProcessor.Grid;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.image.ImageTokens.Run;
import dev.hone.text.image.Prompt;

/** The images in one pass of a decoder: their rows, their positions and their attention. */
final class ImageRows {
    private final List<Run> runs;
    private final TokenBatch rows;
    /** [R] int64, the indices of the image tokens; empty without images. */
    private final Optional<Tensor> index;
    /** [R, D] each: the embeddings, then the rows to add after the first layers. */
    private final List<Tensor> features;
    /** [T] the rotary position of a text token after each token, minus its ordinary position. */
    private final int[] shifts;

    /**
     * Computes the features of the images in a batch.
     *
     * @param shift of the rotary positions by images before these tokens
     */
    ImageRows(Tape tape, Decoder model, TokenBatch batch, int shift) {
        this.runs = Prompt.of(batch.packed().ids(), batch.tiles()).images();
        if (runs.isEmpty() && shift == 0) {
            this.rows = batch;
            this.index = Optional.empty();
            this.features = List.of();
            this.shifts = new int[0];
            return;
        }
        VisionSpec spec = model.vision().spec();
        this.shifts = new int[spec.axes().isEmpty() ? 0 : batch.tokens()];
        this.rows = batch.with(new TokenBatch.ImageLayout(spec.bidirectional() ? ahead(batch.tokens()) : new int[0],
                spec.axes().isEmpty() ? new int[0] : positions(batch, shift), spec.axes()));
        this.index = runs.isEmpty()
                ? Optional.empty()
                : Optional.of(TokenBatch.index(
                        runs.stream().flatMapToInt(run -> IntStream.range(run.start(), run.end())).toArray(),
                        model.device()));
        this.features = runs.isEmpty()
                ? List.of()
                : RowOps.split(tape,
                        stacked(tape, model.vision().features(tape, runs.stream().map(Run::tile).toList())),
                        spec.projectors().stream().mapToLong(projector -> model.width()).toArray());
    }

    private int[] ahead(int tokens) {
        int[] ahead = new int[tokens];
        for (Run run : runs) {
            for (int row = run.start(); row < run.end(); row++) { ahead[row] = run.end() - 1 - row; }
        }
        return ahead;
    }

    /** The tokens of a tile that starts at p have (p, p + row, p + column). Text continues after the largest. */
    private int[] positions(TokenBatch batch, int shift) {
        int[] before = batch.packed().predecessors();
        int[] ordinary = new int[before.length];
        int[] positions = new int[3 * before.length];
        Map<Integer, Grid> tiles = runs.stream().collect(Collectors.toMap(Run::start, run -> run.tile().grid()));
        int at = 0;
        while (at < before.length) {
            int first = before[at] < 0 ? batch.before() : ordinary[before[at]] + 1;
            int earlier = before[at] < 0 ? shift : shifts[before[at]];
            Grid grid = tiles.getOrDefault(at, new Grid(1, 1));
            for (int i = 0; i < grid.tokens(); i++, at++) {
                ordinary[at] = first + i;
                shifts[at] = earlier + Math.max(grid.rows(), grid.columns()) - grid.tokens();
                positions[3 * at] = first + earlier;
                positions[3 * at + 1] = first + earlier + i / grid.columns();
                positions[3 * at + 2] = first + earlier + i % grid.columns();
            }
        }
        return positions;
    }

    /** Joins rows. A part can occur several times. */
    private static Tensor stacked(Tape tape, List<Tensor> parts) {
        Tensor all = Tensors.cat(parts, 0);
        long[] counts = parts.stream().mapToLong(part -> part.size(0)).toArray();
        return tape.record(all, parts.getFirst(), gradient -> {
            long first = 0;
            for (int i = 0; i < counts.length; i++) {
                tape.addGradient(parts.get(i), gradient.narrow(0, first, counts[i]).copy());
                first += counts[i];
            }
        });
    }

    /** The batch with the layout of its images. */
    TokenBatch rows() { return rows; }

    /** [T] int64, the ids for further embeddings of each token. Image tokens count as the model's padding token. */
    Tensor ids(Decoder model) {
        if (index.isEmpty()) { return rows.ids(); }
        int padding = model.config().wholeNumber("pad_token_id", 0);
        return TokenBatch.index(
                IntStream.of(rows.packed().ids()).map(id -> ImageTokens.isImage(id) ? padding : id).toArray(),
                model.device());
    }

    /** Replaces the embeddings of the image tokens, [T, D]. */
    Tensor place(Tape tape, Tensor embedded) {
        return index.map(places -> Ops.replaceRows(tape, embedded, places, features.getFirst())).orElse(embedded);
    }

    /** A pass that adds further rows to the image tokens after the first layers. */
    LayerStack.Pass adding(LayerStack.Pass pass, ContextParallel context) {
        if (features.size() < 2) { return pass; }
        return new LayerStack.Pass() {
            @Override public Tensor layer(Tape tape, Tensor x, int layer, ForwardOptions options) {
                return pass.layer(tape, x, layer, options);
            }

            @Override public Tensor after(Tape tape, Tensor x, int layer) {
                if (layer + 1 >= features.size()) { return x; }
                Tensor zeros = Tensors.zeros(x.dtype(), x.device(), rows.tokens(), x.size(1));
                return tape.add(x,
                        context.local(tape,
                                Ops.replaceRows(tape, zeros, index.orElseThrow(), features.get(layer + 1))));
            }
        };
    }

    /**
     * Reports how the images of a sequence shift the rotary positions after them.
     *
     * @param receiver gets the length of the sequence at the end of each tile, and the shift from there on
     */
    void eachShift(int sequence, BiConsumer<Integer, Integer> receiver) {
        int start = rows.starts()[sequence];
        for (Run run : shifts.length == 0 ? List.<Run>of() : runs) {
            if (run.start() >= start && run.start() < rows.starts()[sequence + 1]) {
                receiver.accept(rows.before() + run.end() - start, shifts[run.end() - 1]);
            }
        }
    }
}
