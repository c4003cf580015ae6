package dev.hone.train.loop;

import dev.hone.model.backbone.ForwardOptions;
import dev.hone.train.checkpoint.FolderDigests;
import dev.hone.train.data.DataPosition;
import dev.hone.train.data.Microbatches;

/**
 * Micro-batches and range of a run's steps.
 *
 * @param options options of the forward pass in training
 * @param from first step, counted from 0
 * @param to end of the run (exclusive)
 * @param weights digests of model folders
 * @param start in rows from files, from which the steps have their current size
 * @param plannedTokens of the largest micro-batch in the memory plan
 */
public record StepPlan(Microbatches microbatches, ForwardOptions options, long from, long to, FolderDigests weights,
        DataPosition start, int plannedTokens) {}
