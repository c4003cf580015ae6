package dev.hone.model.adapter;

import module java.base;

/** The specification of an adapter, with PEFT's terms. */
public sealed interface AdapterSpec permits LoraSpec, PromptSpec, PrefixSpec, StateSpec {
    /** Modules to train in full, given by the end of their names. */
    List<String> modulesToSave();

    /** Number of learned virtual tokens before every sequence; 0 for LoRA. */
    default int virtualTokens() { return 0; }
}
