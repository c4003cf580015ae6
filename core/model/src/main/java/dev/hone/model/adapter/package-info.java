/** LoRA, DoRA, PiSSA, prompt and prefix tuning. */
@NullMarked
package dev.hone.model.adapter;

import org.jspecify.annotations.NullMarked;
