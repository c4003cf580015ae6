package dev.hone.train.run;

import module java.base;
import dev.hone.model.backbone.Model;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.ResultCache;
import dev.hone.train.loop.Checkpointing;
import dev.hone.train.loop.Trainer;
import dev.hone.train.loop.Training;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.optim.Shards;
import dev.hone.train.report.RunManifest;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.verdict.RunCheck;

/**
 * The third phase of a run: all is ready for the first step, and the initial model has been measured.
 *
 * @param resumed the checkpoint whose weights are in memory
 * @param total steps of the whole run
 */
record PreparedRun(OpenedRun<?> opened, RunManifest manifest, ModelFiles files, Optimizer optimizer, Shards shards,
        Training training, Trainer trainer, Checkpointing checkpointing, Optional<CheckpointState> resumed, long total,
        RunCheck check, UpdateShare share, Optional<CollapseStop> collapseStop, ResultCache results) {
    JobSettings settings() { return opened.settings(); }

    Model policy() { return opened.policy(); }
}
