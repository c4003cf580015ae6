package dev.hone.model.adapter;

import module java.base;

/**
 * State tuning of RWKV 5, 6 and 7: the state of each layer before every sequence is learned. It starts at zero, so a
 * new adapter does not change the model's output. PEFT has no such adapter.
 */
public record StateSpec(List<String> modulesToSave) implements AdapterSpec {
    public StateSpec { modulesToSave = List.copyOf(modulesToSave); }
}
