package dev.hone.environment;

import dev.hone.rollout.RolloutEngine;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;

/** The model that plays, with its tokenizer and chat template. */
public record Policy(RolloutEngine engine, Tokenizer tokenizer, ChatTemplate template) {}
