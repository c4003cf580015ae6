package dev.hone.model.hub;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.TrainingRecord;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.Device;

/** The format of the layers' matrices in a model that only answers. */
public enum WeightFormat {
    /** The base of a QLoRA adapter is quantised as in its training, and a GGUF file stays quantised on a CPU. */
    AUTO,
    /** No quantisation is added, and a GGUF file becomes dense. */
    NONE,
    /** 4-bit NormalFloat. */
    NF4,
    /** 8 bits, with a scale for each row. */
    INT8,
    /** The blocks of a GGUF file. */
    STORED;

    /** The quantisation with which a model or an adapter opens on a device. */
    public Quantisation of(Path folder, Device device) {
        Quantisation trained = trained(folder);
        return switch (this) {
            case AUTO -> trained.equals(Quantisation.NONE) && device.isCpu()
                    && GgufFolder.weights(AdapterFolder.weights(folder)).isPresent() ? Quantisation.STORED : trained;
            case NONE -> Quantisation.NONE;
            case NF4 -> trained.kind() == Quantisation.Kind.NF4 ? trained : Quantisation.NF4;
            case INT8 -> Quantisation.INT8;
            case STORED -> Quantisation.STORED;
        };
    }

    /** The quantisation of an adapter's base in its training; {@link Quantisation#NONE} for all other folders. */
    public static Quantisation trained(Path folder) {
        if (!AdapterFolder.isAdapter(folder)) { return Quantisation.NONE; }
        TrainingRecord training = TrainingRecord.read(folder);
        if (!training.isQlora()) { return Quantisation.NONE; }
        HubConfig settings = training.settings();
        String name = settings.text("quantisation").orElse("nf4");
        return switch (name) {
            case "nf4" ->
                new Quantisation(Quantisation.Kind.NF4, settings.count("quant_block_size", Quantisation.NF4.block()),
                        settings.flag("double_quant", true));
            case "int8" -> Quantisation.INT8;
            case "stored" -> Quantisation.STORED;
            default -> throw settings.wrong("quantisation", name, "nf4, int8 or stored");
        };
    }

    /** Whether two quantisations give the same values. Stored blocks have the values of their dense form. */
    public static boolean agree(Quantisation one, Quantisation other) {
        List<Quantisation> exact = List.of(Quantisation.NONE, Quantisation.STORED);
        return one.equals(other) || exact.contains(one) && exact.contains(other);
    }
}
