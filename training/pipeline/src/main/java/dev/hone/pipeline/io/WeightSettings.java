package dev.hone.pipeline.io;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.train.settings.ModelSettings;

/** The format of the weights of a model for inference, and that of its images. */
@SettingGroup("Weights")
public record WeightSettings(
        @Setting(value = "auto", doc = "Format of the layers' weights: none = not quantised, nf4 (4 bits), int8, or"
                + " stored (the blocks of a GGUF file; CPU only). auto = as in training for a QLoRA adapter, stored for"
                + " a GGUF file.")
        WeightFormat quantisation,
        @Setting(min = 0, doc = "Layers that stay on the GPU. The others stay in main memory and are copied to the GPU"
                + " in each pass, which is slow. Default: all.")
        Optional<Integer> gpuLayers,
        @Setting(doc = "Other values for the image processor of a model that sees, such as do_image_splitting=false or"
                + " max_pixels=200704.")
        Map<String, String> imageProcessor) {
    public WeightSettings {
        new Checks()
                .require(gpuLayers.isEmpty() || quantisation == WeightFormat.NONE || quantisation == WeightFormat.AUTO,
                        "gpu_layers", gpuLayers.orElse(0),
                        "no value together with quantisation", "Only dense layers are streamed.")
                .done();
    }

    /** Reads the weights of a language model. */
    Decoder open(ModelSettings files) {
        if (gpuLayers.isEmpty()) {
            return Models.decoder(files.model(), files.computed(), files.place(), quantisation);
        }
        new Checks().require(!files.place().isCpu(), "gpu_layers", gpuLayers.get(), "no value on the CPU",
                "Remove it, or set device cuda.").done();
        return Models.streamed(files.model(), files.computed(), files.place(), gpuLayers.get());
    }
}
