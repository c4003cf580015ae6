package dev.hone.model.vision;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.RowOps;
import dev.hone.model.vision.VisionSpec.Names;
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
    /** The weight and the bias of the patches' convolution. */
    private final List<Parameter> convolution = new ArrayList<>();
    private final Optional<Parameter> classRow;
    private final Optional<Parameter> positions;
    private final Optional<NormLayer> firstNorm;
    private final List<Layer> layers;
    private final Optional<NormLayer> lastNorm;

    private record Layer(NormLayer first, Linear qkv, Linear output, NormLayer second, Linear in, Linear out) {}

    public Tower(VisionSpec vision, ParameterSource source, DType dtype, Device device) {
        this.patches = vision.patches();
        this.spec = vision.layers();
        this.dtype = dtype;
        this.device = device;
        this.modules = new Modules(source);
        long width = spec.size().width();
        convolution.add(modules.parameter(patches.name() + ".weight",
                LongStream.of(width, Pixels.CHANNELS, patches.frames(), patches.size(), patches.size())
                        .filter(size -> size > 0).toArray()));
        if (patches.bias()) { convolution.add(modules.parameter(patches.name() + ".bias", width)); }
        this.classRow = patches.classRow().map(name -> modules.parameter(name, width));
        this.positions = patches.positions()
                .map(table -> modules.parameter(table.name(), (long) table.side() * table.side() + before(), width));
        this.firstNorm = patches.norm().map(name -> modules.norm(name, width, spec.norm()));
        this.layers = IntStream.range(0, Collections.max(spec.outputs())).mapToObj(this::layer).toList();
        this.lastNorm = spec.lastNorm().map(name -> modules.norm(name, width, spec.norm()));
    }

    private Layer layer(int index) {
        Names names = spec.names();
        String prefix = names.prefix().formatted(index);
        long width = spec.size().width();
        return new Layer(modules.norm(prefix + names.norms().getFirst(), width, spec.norm()),
                modules.linear(names.qkv().stream().map(prefix::concat).toList(), 3 * width / names.qkv().size(), width,
                        true),
                modules.linear(List.of(prefix + names.output()), width, width, true),
                modules.norm(prefix + names.norms().getLast(), width, spec.norm()),
                modules.linear(names.in().stream().map(prefix::concat).toList(), spec.size().inner(), width, true),
                modules.linear(List.of(prefix + names.out()), width, spec.size().inner(), true));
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
            int index = i;
            states.add(tape.checkpoint(states.getLast(), (inner, x) -> forward(inner, x, index, attention)));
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
        Optional<Positions> fixed = patches.positions().filter(table -> !table.interpolated());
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
        Tensor input = input(tile, grid, processor);
        Tensor x = Ops.recomputed(tape, List.of(), convolution, given -> {
            Tensor matrix = given.getFirst().reshape(spec.size().width(), -1).t();
            return patches.bias() ? given.getLast().addMatmul(input, matrix) : input.matmul(matrix);
        });
        if (classRow.isPresent()) {
            x = Ops.recomputed(tape, List.of(x), List.of(classRow.get()),
                    given -> Tensors.cat(List.of(given.getLast().unsqueeze(0), given.getFirst()), 0));
        }
        if (positions.isPresent()) { x = tape.add(x, positions(tape, positions.get(), grid)); }
        return firstNorm.isPresent() ? firstNorm.get().apply(tape, x) : x;
    }

    private Tensor positions(Tape tape, Parameter table, PatchGrid grid) {
        Positions learned = patches.positions().orElseThrow();
        if (!learned.interpolated()) {
            return Ops.embedding(tape, table, Tensors.indices(IntStream.concat(IntStream.range(0, before()),
                    IntStream.range(0, grid.count()).map(i -> before() + grid.row(i) * learned.side() + grid.column(i)))
                    .toArray(), device));
        }
        return IntStream.range(0, 4).mapToObj(corner -> corner(tape, table, grid, corner / 2, corner % 2))
                .reduce(tape::add).orElseThrow();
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

    private Tensor forward(Tape tape, Tensor x, int index, TowerAttention attention) {
        Layer layer = layers.get(index);
        Tensor heads = Ops.composed(tape, List.of(layer.qkv.apply(tape, layer.first.apply(tape, x))),
                given -> attention.attend(given.getFirst(), index));
        Tensor middle = tape.add(x, layer.output.apply(tape, heads));
        Tensor inner = layer.in.apply(tape, layer.second.apply(tape, middle));
        return tape.add(middle, layer.out.apply(tape, spec.names().in().size() > 1
                ? spec.activation().gated(tape, inner)
                : spec.activation().apply(tape, inner)));
    }
}
