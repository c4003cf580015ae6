package dev.hone.pipeline.result;

import module java.base;

import dev.hone.config.io.Activity;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Log;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubFolder;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.ChosenSettings;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.plan.StageNeed;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.settings.RunSettings;
import tools.jackson.databind.node.ObjectNode;

/** Puts the model of a pipeline's result into the pipeline's folder. */
public final class ResultModel {
    private static final String MODEL = "model";
    private static final String ADAPTER = MODEL + RunFolder.ADAPTER;
    private static final Pattern WEIGHTS = Pattern
            .compile(".*\\.(safetensors|gguf|pth|onnx|h5|msgpack)|.*model.*\\.bin");

    private ResultModel() {}

    /**
     * A merged model has its adapter next to it, as in the folder of a run.
     *
     * @param model that of the stage, or the same with another length of its update
     */
    static void save(PipelineStage stage, Path model, Path out) {
        if (!AdapterFolder.isAdapter(model)
                || !ChosenSettings.merges(stage) && AdapterFolder.isAdapter(stage.model())) {
            link(model, out);
            return;
        }
        new RunFolder(out).clearLeftovers(Log.NOTICES); // a killed merge leaves up to a whole model
        if (!hasSameWeights(model, out.resolve(ADAPTER)) || !GpuWeights.isWhole(out.resolve(MODEL))) {
            remove(out, ADAPTER); // also after a crash, an adapter must belong to the model next to it
            merge(stage, model, out);
        }
        link(model, out, ADAPTER);
    }

    private static void merge(PipelineStage stage, Path model, Path out) {
        RunSettings run = stage.config().get(RunSettings.class);
        ModelFolder.Format format = new ModelFolder.Format(run.saveDtype().dtype(), (long) (run.maxShardSize() * 1e9));
        Activity.during(StageNeed.MERGING, () -> {
            new RunFolder(out).put(MODEL,
                    place -> Models.merge(model, AdapterFolder.baseFolder(model), place, format));
            return out;
        });
    }

    private static boolean hasSameWeights(Path adapter, Path other) {
        Path weights = other.resolve(AdapterFolder.WEIGHTS);
        try {
            return Files.exists(weights) && Files.mismatch(adapter.resolve(AdapterFolder.WEIGHTS), weights) < 0;
        } catch (IOException e) {
            throw AtomicFiles.unreadable(weights, e);
        }
    }

    /** Delivers a model as it is. Its weights are links, if the file system has them. */
    static void link(Path model, Path out) {
        new RunFolder(out).clearLeftovers(Log.NOTICES);
        remove(out, ADAPTER);
        link(model, out, MODEL);
    }

    private static void link(Path model, Path out, String name) {
        new RunFolder(out).put(name, place -> AtomicFiles.names(model).stream().map(model::resolve)
                .filter(Files::isRegularFile).forEach(file -> linkFile(file, place.resolve(file.getFileName()))));
        Path linked = out.resolve(name);
        if (!AdapterFolder.isAdapter(linked)) { return; }
        AdapterFolder.base(linked).flatMap(base -> AdapterFolder.movedBase(linked, base)).ifPresent(base -> {
            Path config = linked.resolve(AdapterFolder.CONFIG); // PEFT cannot find a moved base
            Results.replace(config, Results.read(config, ObjectNode.class).orElseThrow()
                    .put("base_model_name_or_path", base.toString()));
        });
    }

    /** The user's files in the folder stay. */
    private static void remove(Path out, String name) {
        if (!Files.isDirectory(out.resolve(name))) { return; }
        new RunFolder(out).put(name, _ -> {});
        if (AtomicFiles.names(out.resolve(name)).isEmpty()) { HubFolder.remove(out.resolve(name)); }
    }

    /**
     * Only weights are linked, because editors and transformers write into the other files. The files in the hub's
     * cache are relative symbolic links, which would break in another folder.
     */
    private static void linkFile(Path file, Path target) {
        String name = String.valueOf(file.getFileName());
        if (!WEIGHTS.matcher(name).matches()) {
            HubFolder.copy(AtomicFiles.folderOf(file), AtomicFiles.folderOf(target), name);
            return;
        }
        AtomicFiles.writing(target, () -> AtomicFiles.linkOrCopy(file.toRealPath(), target));
    }
}
