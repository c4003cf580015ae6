package dev.hone.train.report;

/**
 * Completions of one prompt before and after training.
 *
 * @param before completion of the untrained model
 * @param after completion of the trained model
 */
public record BeforeAfter(String prompt, String before, String after) {}
