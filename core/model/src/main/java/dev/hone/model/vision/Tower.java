package dev.hone.model.vision;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.RowOps;
import dev.hone.model.vision.VisionSpec.Patches;
import dev.hone.model.vision.VisionSpec.Positions;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.Pixels;
import dev.hone.text.image.ImageProcessor;

/** A vision transformer. It has only the layers that its outputs need. */
public final class Tower {
    private final Patches patches;
    private final VisionSpec.Layers spec;
    private final DType dtype;
    private final Device device;
    private final Modules modules;
    /** Maps the {@link #input} to [P, W]. */
    private final Tape.Piece projection;
    private final Optional<Parameter> classRow;
    private final Optional<Parameter> positions;
    private final Optional<NormLayer> firstNorm;
    private final List<TowerLayer> layers;
    private final Optional<NormLayer> lastNorm;

    public Tower(VisionSpec vision, ParameterSource source, Modules.Buffers buffers, DType dtype, Device device) {
        this.patches = vision.patches();
        this.spec = vision.layers();
        this.dtype = dtype;
        this.device = device;
        this.modules = new Modules(source, buffers);
        long width = spec.size().width();
        this.projection = patches.flat().isPresent() ? linear(patches.flat().get()) : convolution();
        this.classRow = patches.classRow().map(name -> modules.parameter(name, width));
        this.positions = patches.positions()
                .map(table -> modules.parameter(table.name(), switch (table.kind()) {
                    case FIXED, INTERPOLATED -> new long[]{(long) table.side() * table.side() + before(), width};
                    case AXES_FIRST -> new long[]{2, table.side(), width};
                    case AXES_SECOND -> new long[]{table.side(), 2, width};
                }));
        this.firstNorm = patches.norm().map(name -> modules.norm(name, width, spec.norm()));
        this.layers = IntStream.range(0, Collections.max(spec.outputs()))
                .mapToObj(i -> new TowerLayer(spec, modules, i)).toList();
        this.lastNorm = spec.lastNorm().map(name -> modules.norm(name, width, spec.norm()));
    }

    private Tape.Piece convolution() {
        long width = spec.size().width();
        List<Parameter> weights = new ArrayList<>();
        weights.add(modules.parameter(patches.name() + ".weight",
                LongStream.of(width, Pixels.CHANNELS, patches.frames(), patches.size(), patches.size())
                        .filter(size -> size > 0).toArray()));
        if (patches.bias()) { weights.add(modules.parameter(patches.name() + ".bias", width)); }
        return (tape, input) -> Ops.recomputed(tape, List.of(), weights, values -> {
            Tensor matrix = values.getFirst().reshape(width, -1).t();
            return patches.bias() ? values.getLast().addMatmul(input, matrix) : input.matmul(matrix);
        });
    }

    private Tape.Piece linear(VisionSpec.Flat flat) {
        long inputs = (long) Pixels.CHANNELS * patches.size() * patches.size();
        List<Tape.Piece> steps = new ArrayList<>();
        steps.add(modules.linear(List.of(patches.name()), inputs, patches.bias(), spec.size().width())::apply);
        if (!flat.norms().isEmpty()) {
            NormLayer first = modules.norm(flat.norms().getFirst(), inputs, spec.norm());
            // a shift does not change a layer norm; without it, the norm of a plain patch amplifies the rounding of its mean
            steps.addFirst((tape, x) -> first.apply(tape, x.sub(x.narrow(1, 0, 1))));
            steps.add(modules.norm(flat.norms().getLast(), spec.size().width(), spec.norm())::apply);
        }
        return (tape, input) -> {
            Tensor x = input.reshape(input.size(0), Pixels.CHANNELS, -1).transpose(1, 2).reshape(-1, inputs);
            if (flat.centred()) { x = x.mul(2).add(-1); }
            for (Tape.Piece step : steps) { x = step.run(tape, x); }
            return x;
        };
    }

    public Modules modules() { return modules; }

    /** The number of rows before the patches. */
    private int before() { return patches.classRow().isPresent() ? 1 : 0; }

    /**
     * Encodes a tile. A recording tape keeps only the input of each layer and computes the layer again in backward.
     *
     * @return [P, outputs · W], the outputs side by side
     * @throws ModelException if the tower cannot read a tile of this size
     */
    public Tensor encode(Tape tape, Pixels tile, ImageProcessor processor) {
        PatchGrid grid = grid(tile);
        TowerAttention attention = new TowerAttention(spec, grid, dtype, device);
        List<Tensor> states = new ArrayList<>(List.of(embed(tape, tile, grid, processor)));
        for (int i = 0; i < layers.size(); i++) {
            TowerLayer layer = layers.get(i);
            states.add(tape.checkpoint(states.getLast(), (inner, x) -> layer.forward(inner, x, attention)));
            if (!tape.isRecording() && !spec.outputs().contains(i)) { states.get(i).close(); }
        }
        Tensor all = RowOps.join(tape, spec.outputs().stream().map(states::get)
                .map(x -> lastNorm.map(norm -> norm.apply(tape, x)).orElse(x)).toList());
        return before() == 0 || spec.keepsClassRow()
                ? all
                : Ops.rows(tape, all, Tensors.range(1, all.size(0), 1, device));
    }

    private PatchGrid grid(Pixels tile) {
        PatchGrid grid = new PatchGrid(tile.height() / patches.size(), tile.width() / patches.size(), patches.block());
        Optional<Positions> fixed = patches.positions().filter(Positions::fixed);
        if (fixed.filter(table -> grid.rows() != table.side() || grid.columns() != table.side()).isPresent()
                || grid.rows() % grid.block() != 0 || grid.columns() % grid.block() != 0) {
            throw new ModelException("the image processor makes tiles of " + tile.width() + " × " + tile.height()
                    + " pixels, but the tower reads " + fixed.map(table -> "a side of " + table.side() * patches.size())
                            .orElse("multiples of " + patches.block() * patches.size())
                    + ": use the processor that belongs to this model");
        }
        return grid;
    }

    /** The normalised patches, [P, 3 · frames · size²]. */
    Tensor input(Pixels tile, PatchGrid grid, ImageProcessor processor) {
        return Scope.tidy(() -> grid.bytes(tile, patches.size(), device).to(dtype.wide())
                .sub(channels(processor.mean())).div(channels(processor.deviation())).to(dtype).unsqueeze(2)
                .expand(grid.count(), Pixels.CHANNELS, Math.max(1, patches.frames()),
                        (long) patches.size() * patches.size())
                .reshape(grid.count(), -1));
    }

    private Tensor channels(List<Double> values) {
        return Tensors.of(values).to(dtype.wide()).view(Pixels.CHANNELS, 1).to(device);
    }

    private Tensor embed(Tape tape, Pixels tile, PatchGrid grid, ImageProcessor processor) {
        Tensor x = projection.run(tape, input(tile, grid, processor));
        if (classRow.isPresent()) {
            x = Ops.recomputed(tape, List.of(x), List.of(classRow.get()),
                    given -> Tensors.cat(List.of(given.getLast().unsqueeze(0), given.getFirst()), 0));
        }
        if (positions.isPresent()) { x = tape.add(x, positions(tape, positions.get(), grid)); }
        return firstNorm.isPresent() ? firstNorm.get().apply(tape, x) : x;
    }

    private Tensor positions(Tape tape, Parameter table, PatchGrid grid) {
        Positions learned = patches.positions().orElseThrow();
        if (learned.fixed()) {
            return Ops.embedding(tape, table, Tensors.indices(IntStream.concat(IntStream.range(0, before()),
                    IntStream.range(0, grid.count()).map(i -> before() + grid.row(i) * learned.side() + grid.column(i)))
                    .toArray(), device));
        }
        if (learned.kind() != Positions.Kind.INTERPOLATED) { return alongAxes(tape, table, grid, learned); }
        return IntStream.range(0, 4).mapToObj(corner -> corner(tape, table, grid, corner / 2, corner % 2))
                .reduce(tape::add).orElseThrow();
    }

    private Tensor alongAxes(Tape tape, Parameter table, PatchGrid grid, Positions learned) {
        if (Math.max(grid.rows(), grid.columns()) > learned.side()) {
            throw new ModelException(
                    "an image has " + grid.columns() + " × " + grid.rows() + " patches, expected at most "
                            + learned.side() + " on a side: crop it");
        }
        int axis = learned.kind() == Positions.Kind.AXES_FIRST ? 0 : 1;
        Tensor columns = Tensors.indices(IntStream.range(0, grid.count()).map(grid::column).toArray(), device);
        Tensor rows = Tensors.indices(IntStream.range(0, grid.count()).map(grid::row).toArray(), device);
        return Ops.recomputed(tape, List.of(), List.of(table),
                values -> values.getFirst().select(axis, 0).indexSelect(0, columns)
                        .add(values.getFirst().select(axis, 1).indexSelect(0, rows)));
    }

    /** One of the four terms of a bilinear interpolation with aligned corners. */
    private Tensor corner(Tape tape, Parameter table, PatchGrid grid, int down, int right) {
        int side = patches.positions().orElseThrow().side();
        int[] rows = new int[grid.count()];
        float[] weights = new float[grid.count()];
        for (int i = 0; i < rows.length; i++) {
            double y = grid.row(i) * (side - 1.0) / Math.max(1, grid.rows() - 1);
            double x = grid.column(i) * (side - 1.0) / Math.max(1, grid.columns() - 1);
            rows[i] = Math.min(side - 1, (int) y + down) * side + Math.min(side - 1, (int) x + right);
            weights[i] = (float) ((down == 0 ? 1 - y % 1 : y % 1) * (right == 0 ? 1 - x % 1 : x % 1));
        }
        return RowOps.scale(tape, Ops.embedding(tape, table, Tensors.indices(rows, device)),
                Tensors.of(weights, rows.length, 1).to(dtype).to(device));
    }
}
